using Ham4Db.Agents;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Fleet;

/// <summary>What a failover may conclude from the agent of a primary that does not answer.</summary>
public sealed class AgentTestimony(
    AgentDirectory agents,
    AgentClient client,
    LeaseRequests requests,
    FleetStore store,
    Ham4DbOptions options,
    TimeProvider time
)
{
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SilenceTimeout = TimeSpan.FromSeconds(3);

    // How late a heartbeat can be on a busy host.
    private static readonly TimeSpan HeartbeatDelay = TimeSpan.FromSeconds(3);

    /// <summary>The latest heartbeat of a server's agent; null if it has none.</summary>
    public AgentReport? ReportOf(InstanceKey key) => agents.Beside(key) is [var agent, ..] ? agent.Report : null;

    /// <summary>The replicas that can renew a primary's write lease.</summary>
    public string[] WitnessesOf(InstanceKey key) =>
        ReportOf(key)?.LeaseWitnesses?.Split(' ', StringSplitOptions.RemoveEmptyEntries) ?? [];

    /// <summary>Whether the agent says now that the server's process is gone.</summary>
    public async Task<bool> ConfirmsDownAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        if (agents.Find(key) is not { } agent)
        {
            return false;
        }

        try
        {
            var instance = await client.DescribeAsync(agent, Patience, Timeout, cancellationToken);
            return instance is { Process.Alive: false, Answers: false } && instance.Port == key.Port;
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            return false;
        }
    }

    /// <summary>Whether the agent sent heartbeats until its server's outage began. One that died earlier fences nothing.</summary>
    public bool WasRunning(InstanceKey key, TimeSpan outage)
    {
        if (agents.Beside(key) is not [var agent, ..])
        {
            return false;
        }

        var report = agent.Report;

        // An agent renews its lease five times per term, whatever its configured interval is.
        var gap = report.LeaseWitnesses is null ? 2 * report.IntervalSeconds : report.SelfFencingSeconds / 5;
        var isExact = agents.IsHeardHere(report.Id) && (report.Managers > 1 || !options.SharesStorage());
        var allowed =
            TimeSpan.FromSeconds(gap) + HeartbeatDelay + (isExact ? TimeSpan.Zero : AgentFreshness.WriteEvery);
        return (time.GetUtcNow() - agent.SeenAt).Duration() <= outage + allowed;
    }

    /// <summary>Whether a running agent fences its primary in time once these replicas have stopped following it.</summary>
    public bool FencesWithout(InstanceKey key, IEnumerable<InstanceKey> stopped)
    {
        if (ReportOf(key) is not { SelfFencingSeconds: > 0 } report)
        {
            return false;
        }
        if (report.LeaseWitnesses is null)
        {
            return report.SelfFencingSeconds < options.PromoteUnreachedAfterSeconds;
        }

        // Behind one address, a manager that still has the store would renew the lease in this manager's name.
        var canWithhold = store.DetachedSince is null || report.Managers > 1;
        var witnesses = WitnessesOf(key);
        return canWithhold
            && witnesses.Intersect(stopped.Select(replica => replica.ToString())).Count() * 2 > witnesses.Length;
    }

    /// <summary>For how long a primary's write lease has provably not been renewed; zero without such a proof.</summary>
    /// <remarks>
    /// A renewal needs a manager or half of the witnesses. Each witness's agent answers for itself and for all managers,
    /// so the answers of more than half rule out both.
    /// </remarks>
    /// <param name="key">The primary.</param>
    /// <param name="stopped">The replicas whose receivers have stopped, so that they cannot renew it after their answer.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public async Task<TimeSpan> FindLeaseSilenceAsync(
        InstanceKey key,
        IEnumerable<InstanceKey> stopped,
        CancellationToken cancellationToken
    )
    {
        // Managers with separate stores do not know of each other, so nothing shows that all of them were asked.
        if (ReportOf(key) is not { } report || (report.Managers > 1 && !options.SharesStorage()))
        {
            return TimeSpan.Zero;
        }

        var witnesses = WitnessesOf(key);
        var answers = await Task.WhenAll(
            stopped
                .Where(replica => witnesses.Contains(replica.ToString()))
                .Select(replica => AskSilenceAsync(replica, key, report.Managers, cancellationToken))
        );
        var ofMajority = answers.OrderDescending().ElementAtOrDefault(witnesses.Length / 2);
        var own = requests.SilenceOf(key.ToString());
        return own < ofMajority ? own : ofMajority;
    }

    /// <summary>Asks a primary's own agent to end the write lease, and tells whether it has suspended the server.</summary>
    public async Task<bool> TryRevokeLeaseAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        try
        {
            return agents.Find(key) is { } agent
                && (await client.RevokeLeaseAsync(agent, Timeout, cancellationToken)).Suspended;
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            // The agent is cut off with its server, or is of an earlier release.
            return false;
        }
    }

    private async Task<TimeSpan> AskSilenceAsync(
        InstanceKey witness,
        InstanceKey primary,
        int managers,
        CancellationToken cancellationToken
    )
    {
        if (agents.Find(witness) is not { } agent)
        {
            return TimeSpan.Zero;
        }

        try
        {
            var answer = await client.ReadLeaseSilenceAsync(agent, primary, SilenceTimeout, cancellationToken);
            var coversAll = answer.Managers > 0 && answer.Managers >= managers;
            return coversAll ? TimeSpan.FromMilliseconds(Math.Min(answer.SilentMs, int.MaxValue)) : TimeSpan.Zero;
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            // An agent of an earlier release does not know the call.
            return TimeSpan.Zero;
        }
    }
}
