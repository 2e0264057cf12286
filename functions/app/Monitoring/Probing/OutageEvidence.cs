using Ham4Db.Core.Planning;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Monitoring;

/// <summary>Collects what the <see cref="PromotionGate"/> needs to know about a primary that does not answer.</summary>
public sealed class OutageEvidence(
    MonitoredCluster cluster,
    PrimarySuspicions suspicions,
    ManagerHeartbeats managers,
    AgentTestimony agents,
    FleetStore store,
    Ham4DbOptions options,
    TimeProvider time
)
{
    private const int FailuresOfAnOutage = 2;

    // Primaries that go silent within this time of each other are taken for victims of one event.
    private static readonly TimeSpan SameEvent = TimeSpan.FromSeconds(10);

    // How late a probe can be on a busy manager.
    private static readonly TimeSpan ProbeDelay = TimeSpan.FromSeconds(5);

    // A manager that starts has pinged all of its primaries within this time.
    private static readonly TimeSpan FirstPings = TimeSpan.FromSeconds(10);

    /// <summary>Tells the other clusters' monitors and the other managers whether an instance is a silent primary.</summary>
    public void Publish(InstanceProbeState instance)
    {
        var outage = instance.Outage;
        outage?.WasPrimary |= IsReplaceable(instance.Key);
        NoteMembers(instance);
        if (outage is { IsProcessDown: false, WasPrimary: true })
        {
            suspicions.Suspect(instance.Key, outage.Since);
        }
        else
        {
            suspicions.Clear(instance.Key);
        }
    }

    /// <summary>The outage of an instance as of now; null while it answers pings.</summary>
    public PrimaryOutage? Describe(InstanceProbeState instance)
    {
        // An instance that its agent has fenced is down, and is not pinged.
        if (instance.Member.IsKeptDown())
        {
            return new PrimaryOutage { IsProcessDown = true, IsConfirmedDown = true };
        }

        if (instance.Outage is not { } outage)
        {
            return null;
        }

        NoteMembers(instance);
        var key = instance.Key;
        var duration = time.GetSteadyNow() - outage.Since;
        var others = managers.Living.Where(manager => manager.Name != managers.Name).ToList();
        var silentTogether = others
            .SelectMany(manager => manager.Suspects)
            .Concat(suspicions.Own)
            .Where(suspect => suspect.Key != key && (suspect.SilentFor - duration).Duration() < SameEvent)
            .DistinctBy(suspect => suspect.Key);
        var silentPrimaries = 1 + silentTogether.Count();
        outage.NoteSilentPrimaries(silentPrimaries, time.GetSteadyNow());

        // Losing the store does not lift a veto.
        if (managers.IsInTouch && store.DetachedSince is null)
        {
            outage.ReachedBy =
            [
                .. others.Where(manager => manager.Reaches.Contains(key)).Select(manager => manager.Name),
            ];
        }

        var wasSeen = instance.AnsweredAt is not null || instance.WasProbed;
        var beganUnseen = !wasSeen && outage.Since - suspicions.WatchingSince < FirstPings;
        var isUnanswered = others.Exists(manager => !manager.Reaches.Contains(key) && !manager.Misses.Contains(key));

        // A manager that has just taken the cluster over noticed the outage late.
        var unnoticed = instance.AnsweredAt is null ? FirstPings : TimeSpan.Zero;
        var answering = cluster.Topology.ReplicasOf(key).Where(r => r.IsLastCheckValid).Select(r => r.Key);
        return new PrimaryOutage
        {
            Duration = time.GetSteadyNow() - outage.QuietSince,
            IsProcessDown = outage.IsProcessDown,
            Silence = outage.MeasureSilence(time.GetSteadyNow()),
            IsRestarting = outage.IsRestarting || outage.WasTotal,
            // Only the manager that had the cluster knows whether this is a restart. Without the store, all take it.
            BeganUnseen =
                beganUnseen
                || (
                    !instance.IsWatched
                    && (cluster.State.Term is { IsProtected: true } || store.DetachedSince is not null)
                ),
            RanUnseen =
                outage.RanUnseen
                || beganUnseen
                || instance.Restart.IsSuspected
                || !WasProbedUntil(instance, outage.Since),
            LeaseWitnesses = agents.WasRunning(key, duration + unnoticed) ? agents.WitnessesOf(key) : [],
            FencesItself = agents.WasRunning(key, duration + unnoticed) && agents.FencesWithout(key, answering),
            IsConfirmedDown = outage.IsConfirmedDown && IsOnlyDecider(key, duration, others.Count),
            SilentPrimaries = silentPrimaries,
            WasShared = outage.WasShared,
            ReachedBy = outage.ReachedBy,
            AwaitsManagers = isUnanswered && duration < FailoverTimeouts.ManagerOpinions,
        };
    }

    /// <summary>Asks the agent of a primary that refuses connections whether it is down, if replicas cannot say so.</summary>
    public async Task AskAgentAsync(
        InstanceProbeState instance,
        IEnumerable<InstanceProbeState> replicas,
        CancellationToken cancellationToken
    )
    {
        if (instance.Outage is { } outage)
        {
            var isNeeded = outage.IsProcessDown && replicas.Any(replica => !replica.Member.IsLastCheckValid);
            outage.IsConfirmedDown = isNeeded && await agents.ConfirmsDownAsync(instance.Key, cancellationToken);
        }
    }

    /// <summary>The monotonic time at which the tolerance for an instance ends, unless it turns out to be killed.</summary>
    public DateTimeOffset ToleranceEnd(InstanceProbeState instance)
    {
        var outage = Describe(instance) ?? new PrimaryOutage();
        var policy = Policies.ForGate(options, cluster.Topology, isWithoutStore: false);
        var tolerance = policy.ToleranceFor(outage with { IsProcessDown = false });
        return (instance.Outage?.QuietSince ?? time.GetSteadyNow()) + tolerance;
    }

    // A manager on the other side of a partition could promote with the majority, so the agent's word replaces that
    // majority only if all managers have been seen on this store since the failure.
    private bool IsOnlyDecider(InstanceKey key, TimeSpan duration, int otherManagers)
    {
        var expected = agents.ReportOf(key)?.Managers ?? 0;
        return managers.IsShared
            ? expected > 1
                && otherManagers + 1 >= expected
                && managers.IsInTouch
                && duration > ManagerHeartbeats.Silence * 2
            : expected == 1;
    }

    // A primary's settings are known only if full probes succeeded until its outage began. One probe may be missing.
    private bool WasProbedUntil(InstanceProbeState instance, DateTimeOffset outageBegan) =>
        outageBegan - instance.ConfirmedAt <= TimeSpan.FromSeconds(2 * options.InstancePollSeconds) + ProbeDelay;

    // A probe that merely timed out on a busy manager is no outage.
    private void NoteMembers(InstanceProbeState instance) =>
        instance.Outage?.NoteMembers(
            cluster.Instances.Values.Any(other => other != instance && other.Failures < FailuresOfAnOutage),
            time.GetSteadyNow()
        );

    private bool IsReplaceable(InstanceKey key)
    {
        var topology = cluster.Topology;
        return topology.Primary is { IsDemoted: false } primary
            && primary.Key == key
            && topology.ReplicasOf(key).Count > 0;
    }
}
