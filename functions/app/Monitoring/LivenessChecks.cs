using Ham4Db.Core.Ports;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Monitoring;

/// <summary>Pings primaries, intermediates and demoted primaries: at each poll, and at once when one closes its connection.</summary>
public sealed class LivenessChecks(
    MonitoredCluster cluster,
    FullProbes probes,
    QuietRounds quiet,
    FailureConfirmation confirmation,
    ClusterEvaluation evaluation,
    UnfencedPrimaryWatch unfenced,
    OutageEvidence outages,
    EngineRegistry engines,
    ServiceMetrics metrics,
    PingInterval interval,
    RoundLimit rounds,
    OwnDelay delay,
    TimeProvider time
)
{
    private static readonly TimeSpan TickJitter = TimeSpan.FromMilliseconds(50);

    /// <summary>Pings them at least once, and on until <paramref name="end"/>.</summary>
    public Task RunAsync(DurableTaskClient client, DateTimeOffset end, CancellationToken cancellationToken)
    {
        var topology = quiet.Topology;
        var targets = cluster.Instances.Values.Where(i => IsPinged(topology, i)).ToList();
        return Task.WhenAll(
            targets.Select(target => PingAsync(target, PollOf(topology, target), client, end, cancellationToken))
        );
    }

    /// <summary>Whether the primary closes its connection within a poll.</summary>
    public async Task<bool> PrimaryDisconnectsAsync(CancellationToken cancellationToken) =>
        quiet.Topology.Primary is { } primary
        && await DisconnectsAsync(primary.Key, interval.Current + TickJitter, cancellationToken);

    private async Task<bool> DisconnectsAsync(InstanceKey key, TimeSpan within, CancellationToken cancellationToken)
    {
        var disconnected = engines.For(key).WhenDisconnected(key);
        await await Task.WhenAny(Task.Delay(within, time, cancellationToken), disconnected);
        return disconnected.IsCompleted;
    }

    // What was fenced is down for good, and its agent sees to that.
    private bool IsPinged(ClusterTopology topology, InstanceProbeState instance) =>
        !instance.Member.IsKeptDown() && IsInCharge(topology, instance);

    // In a quiet cluster, the pings of an intermediate primary begin when a probe shows a change.
    private bool IsInCharge(ClusterTopology topology, InstanceProbeState instance) =>
        (topology.ReplicasOf(instance.Key).Count > 0 && !quiet.IsQuiet)
        || topology.IsPrimary(instance.Key)
        || cluster.IsDemoted(instance.Member.Snapshot);

    // A dead intermediate primary makes reads stale, a dead primary stops writes, and a demoted one may return writable at any moment.
    private TimeSpan PollOf(ClusterTopology topology, InstanceProbeState instance) =>
        instance.MissedAnswers > 0 || cluster.IsDemoted(instance.Member.Snapshot) ? interval.Configured
        : topology.IsPrimary(instance.Key) ? interval.Current
        : PingInterval.Longest;

    private async Task PingAsync(
        InstanceProbeState instance,
        TimeSpan poll,
        DurableTaskClient client,
        DateTimeOffset end,
        CancellationToken cancellationToken
    )
    {
        var engine = engines.For(instance.Key);
        var wasWoken = false;
        while (true)
        {
            var (asked, since) = (time.GetSteadyNow(), time.GetUtcNow());
            var timeout = delay.Allow(instance.Member.Allow(FailureConfirmation.PingTimeout));

            // An engine that waits longer than it was asked to must not look like a stall of this process.
            timeout = timeout > engine.ShortestTimeout ? timeout : engine.ShortestTimeout;
            var answer = await engine.PingAsync(instance.Key, timeout, cancellationToken);
            var took = time.GetSteadyNow() - asked;
            metrics.Asked(answer.IsAlive, took);
            if (
                answer.Failure is { Kind: ProbeFailureKind.Timeout }
                && (delay.Outgrows(timeout) || instance.IsLocalStall(took, timeout))
            )
            {
                continue;
            }
            instance.NotePing(answer, asked);
            outages.Publish(instance);
            await unfenced.FenceIfDemotedAsync(instance.Member.Snapshot, answer, client, cancellationToken);
            if (answer.IsAlive && answer.Failure is null)
            {
                var isBack = instance.MissedAnswers > 0;
                if (isBack || !instance.Member.IsLastCheckValid)
                {
                    instance.ProbeSoon();
                }
                instance.Answered(time.GetSteadyNow());
                if (isBack)
                {
                    await LookAtReturnedAsync(instance, client, cancellationToken);
                }
            }
            else if (instance.Miss(since, time.GetSteadyNow()))
            {
                if (instance.MissedAnswers == 1)
                {
                    rounds.GiveWay();
                }
                await confirmation.RunAsync(instance, answer, client, cancellationToken);
            }

            var wait = poll - (time.GetSteadyNow() - asked);
            if (time.GetSteadyNow() + (wait > TimeSpan.Zero ? wait : TimeSpan.Zero) >= end)
            {
                return;
            }
            if (wait <= TimeSpan.Zero)
            {
                continue;
            }
            // Not twice in a row: a proxy may close every connection at once.
            if (wasWoken)
            {
                await Task.Delay(wait, time, cancellationToken);
            }
            wasWoken = !wasWoken && await DisconnectsAsync(instance.Key, wait, cancellationToken);
        }
    }

    // A primary may come back with an older state, and then each moment counts; others have time until the next tick.
    private async Task LookAtReturnedAsync(
        InstanceProbeState instance,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        if (!cluster.Topology.IsPrimary(instance.Key))
        {
            return;
        }
        await probes.ProbeAsync([instance], cancellationToken);
        await evaluation.RunAsync(client, cancellationToken);
    }
}
