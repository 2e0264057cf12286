using Ham4Db.Core.Gtid;
using Ham4Db.Core.Model;

namespace Ham4Db.Core.Planning;

/// <summary>
/// The one gate before every automatic change of the server that accepts writes, whichever detector asked for it. Pure.
/// </summary>
/// <remarks>
/// Replacing a primary takes more than half of its replicas, and confirming it in its role takes at least half. Any two
/// such sets share a replica, so the two sides of a partition cannot both pass. An operator's command skips the gate.
/// </remarks>
public static class PromotionGate
{
    /// <summary>Why a primary that does not answer must not be replaced yet; null if it may be.</summary>
    /// <param name="topology">The cluster.</param>
    /// <param name="primary">The primary that does not answer.</param>
    /// <param name="outage">What this manager has observed.</param>
    /// <param name="policy">The cluster's settings.</param>
    public static PlanBlocker? CheckFailover(
        ClusterTopology topology,
        ClusterMember primary,
        PrimaryOutage outage,
        GatePolicy policy
    ) =>
        CheckTerm(primary)
        ?? CheckWitnesses(topology, primary, outage, policy)
        ?? CheckWriters(topology, primary)
        ?? CheckStore(topology, primary, policy)
        ?? CheckFleet(primary, outage, policy)
        ?? CheckTolerance(primary, outage, policy)
        ?? CheckManagers(primary, outage, policy)
        ?? CheckFence(primary, outage, policy)
        ?? CheckLoss(primary, outage, policy);

    /// <summary>Why the agents must not elect a successor yet; null if they may. They decide whether that is safe.</summary>
    public static PlanBlocker? CheckPatience(ClusterMember primary, PrimaryOutage outage, GatePolicy policy) =>
        CheckFleet(primary, outage, policy)
        ?? CheckTolerance(primary, outage, policy)
        ?? CheckManagers(primary, outage, policy);

    /// <summary>Why a primary would not be replaced if it were killed now; null if it would be.</summary>
    /// <param name="topology">The cluster.</param>
    /// <param name="primary">The primary.</param>
    /// <param name="policy">The cluster's settings.</param>
    public static PlanBlocker? Forecast(ClusterTopology topology, ClusterMember primary, GatePolicy policy)
    {
        var killed = new PrimaryOutage { IsProcessDown = true };

        // This runs after every round of probes, and in the usual case every replica would be a witness.
        if (topology.LocalReplicasOf(primary.Key).All(IsReceiving))
        {
            return CheckLoss(primary, killed, policy);
        }

        var members = topology.Members.Values.Select(member => IsReceiving(member) ? member.AsDisconnected() : member);
        return CheckFailover(new ClusterTopology(topology.ClusterId, members), primary, killed, policy);

        static bool IsReceiving(ClusterMember member) =>
            member is { IsLastCheckValid: true, Snapshot.Replication.IsConnected: true };
    }

    /// <summary>
    /// Why a primary that answers must not be made writable or replaced from here; null if it may be. Its replicas on
    /// the other side of a partition may have a new primary already.
    /// </summary>
    /// <param name="topology">The cluster.</param>
    /// <param name="primary">The primary.</param>
    /// <param name="policy">The cluster's settings.</param>
    public static PlanBlocker? CheckLivingPrimary(ClusterTopology topology, ClusterMember primary, GatePolicy policy)
    {
        var witnesses = Witnesses.OfRole(topology, primary);
        var missing = witnesses.Missing;

        // A manager without the store does not know which replicas the others count: any one may have been promoted.
        var mayHaveRival = missing.Count >= (policy.IsWithoutStore ? 1 : witnesses.Majority);
        if (policy.RequiresMajority && mayHaveRival)
        {
            return new(
                BlockerCode.NoQuorum,
                $"Too many replicas of {primary.Key} cannot be reached and may have another primary. "
                    + $"Missing witnesses: {string.Join(", ", missing)}. {Override(primary.Key)}"
            );
        }

        return CheckWriters(topology, primary) ?? CheckStore(topology, primary, policy);
    }

    /// <summary>
    /// Why a primary that restarted with stale data must only be fenced; null if it may also be replaced. If it has
    /// acknowledged new commits, either choice loses some, and <see cref="DataLossPolicy.Require"/> makes none.
    /// </summary>
    public static PlanBlocker? CheckOutdatedPrimary(ClusterMember primary, GatePolicy policy)
    {
        // The settings of a fenced primary no longer show whether its commits waited.
        var outage = new PrimaryOutage { RanUnseen = primary.Snapshot.IsReadOnly };
        return primary.RestartedReadOnly ? null : CheckLoss(primary, outage, policy);
    }

    /// <summary>Why a primary that responds to pings but not to probes must not be replaced yet; null if it may be.</summary>
    public static PlanBlocker? CheckStuckPrimary(ClusterMember primary, GatePolicy policy) =>
        CheckTolerance(primary, new PrimaryOutage { Duration = primary.StuckFor }, policy);

    /// <summary>Whether a primary that has lost its replicas acknowledges no commit.</summary>
    public static bool NeedsReplicasToCommit(ClusterMember primary, PrimaryOutage outage) =>
        primary.Snapshot.SemiSync.TimeoutMilliseconds is 0 or >= LossEstimate.ShortestSafeTimeout
        && AlwaysWaited(primary, outage);

    // A successor that is restored from an older backup follows its predecessor again, but lacks its own commits.
    private static PlanBlocker? CheckTerm(ClusterMember primary) =>
        primary.PredatesTerm
            ? new(
                BlockerCode.DataLoss,
                $"{primary.Key} has been replaced before, and its replicas may lack the commits of its successor. {Override(primary.Key)}"
            )
            : null;

    private static PlanBlocker? CheckWitnesses(
        ClusterTopology topology,
        ClusterMember primary,
        PrimaryOutage outage,
        GatePolicy policy
    )
    {
        // An earlier failover may have locked the standbys out, and its fence keeps the primary down.
        var isReportedDown = outage is { IsConfirmedDown: true, IsProcessDown: true };
        if (isReportedDown && primary.Snapshot.Condition?.State == ServerState.Fenced)
        {
            return null;
        }

        if (!topology.LocalReplicasOf(primary.Key).Any(Witnesses.CannotConnect))
        {
            return NoWitness(primary.Key);
        }

        var witnesses = Witnesses.OfFailure(topology, primary, outage.LeaseWitnesses);
        var isDown = primary.IsKnownDown || isReportedDown;
        if (!policy.RequiresMajority || isDown || witnesses.Confirming.Count >= witnesses.Majority)
        {
            return null;
        }

        return new(
            BlockerCode.NoQuorum,
            $"Only {witnesses.Confirming.Count} of {witnesses.Total} replicas confirm that {primary.Key} has failed. "
                + "This manager may be on the minority side of a partition. "
                + $"Missing witnesses: {string.Join(", ", witnesses.Missing)}. {Override(primary.Key)}"
        );
    }

    /// <summary>The refusal for a source that none of its replicas tries to reach.</summary>
    public static PlanBlocker NoWitness(InstanceKey source) =>
        new(
            BlockerCode.NoQuorum,
            $"{source} does not respond to this manager, but none of its replicas reports that it cannot reach it: their receivers are stopped, or they did not respond. "
                + $"Start replication on one of them. {Override(source)}"
        );

    // A hurried promotion by hand stops replication and clears read_only, and leaves the source configured. Where all
    // replicas are writable, that describes a backup too, so only transactions of its own tell then.
    private static PlanBlocker? CheckWriters(ClusterTopology topology, ClusterMember primary)
    {
        var replicas = topology
            .DescendantsOf(primary.Key)
            .Where(m => m is { IsLastCheckValid: true, IsDemoted: false, HasDeparted: false })
            .ToList();
        var areReadOnlyAsARule = replicas.Exists(m => m.Snapshot.IsReadOnly);
        var writer = replicas.Find(m =>
            m.Snapshot
                is {
                    IsReadOnly: false,
                    Replication: { Receiver: ReplicationThreadState.Stopped, Applier: ReplicationThreadState.Stopped }
                }
            && !topology.IsCoPrimary(m.Key)
            && (areReadOnlyAsARule || !string.IsNullOrEmpty(ErrantTransactions.Of(topology, m)))
        );
        return writer is null
            ? null
            : new(
                BlockerCode.SeveralPrimaries,
                $"{writer.Key} is writable and its replication is stopped, so an operator may have promoted it. "
                    + "Finish that promotion, or make it read-only."
            );
    }

    /// <summary>Why a manager without its store must not start a recovery of any kind; null if it may.</summary>
    public static PlanBlocker? CheckStore(ClusterTopology topology, ClusterMember primary, GatePolicy policy)
    {
        if (!policy.RequiresMajority || !policy.IsWithoutStore)
        {
            return null;
        }

        var members = topology.SiteOf(primary).ToList();
        var missing = members.Where(m => !m.IsLastCheckValid).Select(m => m.Key).ToList();
        if (missing.Count * 2 < members.Count)
        {
            return null;
        }

        return new(
            BlockerCode.NoQuorum,
            $"This manager cannot reach the shared store, so it needs a majority of all {members.Count} members. "
                + $"Missing witnesses: {string.Join(", ", missing)}. {Override(primary.Key)}"
        );
    }

    private static PlanBlocker? CheckFleet(ClusterMember primary, PrimaryOutage outage, GatePolicy policy)
    {
        var limit = policy.MaxSimultaneousFailovers;
        if (outage.IsKilled || limit == 0 || outage.SilentPrimaries <= limit)
        {
            return null;
        }

        return new(
            BlockerCode.FleetOutage,
            $"More than {limit} primaries are silent at the same time (MaxSimultaneousFailovers). "
                + $"That suggests a network failure. {Override(primary.Key)}"
        );
    }

    private static PlanBlocker? CheckTolerance(ClusterMember primary, PrimaryOutage outage, GatePolicy policy)
    {
        var tolerance = policy.ToleranceFor(outage);
        if (outage.Duration >= tolerance)
        {
            return null;
        }

        var seconds = tolerance.TotalSeconds;
        var state = outage switch
        {
            { IsRestarting: true } => $"{primary.Key} is restarting and has {seconds:0.#} s to return.",
            { IsProcessDown: true } =>
                $"{primary.Key} was already down when this manager began to monitor it, and has {seconds:0.#} s to return.",
            _ => $"{primary.Key} is silent and has {seconds:0.#} s to return.",
        };
        var fleet = outage.SilentPrimaries > 1 ? " Several primaries are silent." : "";
        return new(BlockerCode.WithinTolerance, $"{state}{fleet} {Override(primary.Key)}");
    }

    private static PlanBlocker? CheckManagers(ClusterMember primary, PrimaryOutage outage, GatePolicy policy)
    {
        if (!policy.RequiresMajority || outage.IsKilled)
        {
            return null;
        }

        if (outage.ReachedBy.Count > 0)
        {
            return new(
                BlockerCode.Vetoed,
                $"Manager {string.Join(", ", outage.ReachedBy)} still reaches {primary.Key}. {Override(primary.Key)}"
            );
        }

        return outage.AwaitsManagers
            ? new(BlockerCode.Vetoed, $"The other managers are checking whether they reach {primary.Key}.")
            : null;
    }

    // Without replicas, a primary acknowledges nothing only if its commits wait for them.
    private static PlanBlocker? CheckFence(ClusterMember primary, PrimaryOutage outage, GatePolicy policy)
    {
        if (policy.DataLoss != DataLossPolicy.Require || outage.IsProcessDown || outage.FencesItself)
        {
            return null;
        }

        if (NeedsReplicasToCommit(primary, outage))
        {
            return null;
        }

        return new(
            BlockerCode.MayBeWritable,
            $"{primary.Key} cannot be fenced and may still acknowledge writes without its replicas. "
                + $"DataLossPolicy is require. {Override(primary.Key)}"
        );
    }

    // Nothing proves that the replicas have the last commits of a primary that did not wait for them.
    private static PlanBlocker? CheckLoss(ClusterMember primary, PrimaryOutage outage, GatePolicy policy)
    {
        if (
            policy.DataLoss != DataLossPolicy.Require
            || policy.AcceptsAsynchronousLoss
            || AlwaysWaited(primary, outage)
        )
        {
            return null;
        }

        return new(
            BlockerCode.DataLoss,
            $"{primary.Key} may have acknowledged commits that no replica received. "
                + $"DataLossPolicy is require. {Override(primary.Key)}"
        );
    }

    private static bool AlwaysWaited(ClusterMember primary, PrimaryOutage outage)
    {
        var semiSync = primary.Snapshot.SemiSync;

        // Commits stop waiting during a silence that outlasts their timeout, even if the process ends afterward.
        var mayHaveTimedOut =
            semiSync.TimeoutMilliseconds > 0 && outage.Silence.TotalMilliseconds >= semiSync.TimeoutMilliseconds;
        return ClusterTopology.CommitsWait(primary.Snapshot)
            && !semiSync.GoesOnAlone
            && !outage.RanUnseen
            && !mayHaveTimedOut;
    }

    /// <summary>The sentence that names the command to accept a doubt about a primary.</summary>
    public static string Override(InstanceKey primary) => $"To proceed anyway, run 'ham4db recover {primary}'.";
}
