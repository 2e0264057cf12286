extern alias Agent;

using Agent::Ham4Db.Agent.Fencing;

namespace Ham4Db.Simulator.Agents;

/// <summary>The watchdog of systemd for one process of an agent.</summary>
internal sealed class SimWatchdog : IWatchdog
{
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(30);

    // The accuracy of the timers of systemd.
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(250);

    private readonly SimProcess _agent;
    private TimeSpan _firesAt = TimeSpan.MaxValue;

    public SimWatchdog(SimProcess agent, Action fire)
    {
        _agent = agent;
        var systemd = new SimProcess(agent.Scheduler, agent.Host, "systemd");
        agent.Exited += systemd.Kill;
        systemd.Every(Tick, Check);

        void Check()
        {
            if (agent.Scheduler.Now >= _firesAt)
            {
                fire();
            }
        }
    }

    public void Feed(TimeSpan? deadline) => _firesAt = _agent.Scheduler.Now + (deadline ?? IdleTimeout);
}
