using Ham4Db.Agent.Actions;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Instances;

namespace Ham4Db.Agent.Fencing;

/// <summary>Suspends the primary after systemd has killed an agent that hung. The next agent resumes it once it holds the lease.</summary>
/// <remarks>That agent would otherwise wait a whole lease for its first renewal, and a successor could be promoted meanwhile.</remarks>
internal static class HungAgentFence
{
    /// <summary>The unit's ExecStopPost.</summary>
    /// <returns>The exit code.</returns>
    public static int Run(AgentOptions options, ServerProcess process, TextWriter log)
    {
        try
        {
            var store = new StateStore(options.StateFolder);
            var lease = store.LoadLease();
            var server = process.Read().Process;
            if (options.Fencing.UsesLease && lease.Witnesses.Count > 0 && server.Alive && server.Pid == lease.WriterPid)
            {
                process.Suspend(server.Pid);
                log.WriteLine("The agent hung, so the primary is suspended until its write lease is renewed.");
                store.SaveLease(lease with { IsSuspended = true });
            }
            return 0;
        }
        catch (Exception e) when (e is IOException or InvalidDataException or UnauthorizedAccessException)
        {
            log.WriteLine($"The write lease cannot be read or stored: {e.Message}");
            return 1;
        }
    }
}
