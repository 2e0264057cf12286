using Ham4Db.Core.Gtid;
using Ham4Db.Core.Health;
using Ham4Db.Core.Planning;
using Ham4Db.Functions.Decisions;

namespace Ham4Db.Functions.Publishing;

/// <summary>Decides where traffic may go. Missing knowledge changes nothing. Pure.</summary>
internal static class TrafficRoles
{
    // A round of probes waits for the next tick, and then for members that time out.
    private const int RoundSeconds = 3;
    private const string Held = "An operator holds applications back.";

    /// <summary>The only writable primary, as seen since the last promotion; null if the probes prove none.</summary>
    public static InstanceKey? Observed(ClusterTopology topology, ClusterState state)
    {
        var writable = topology
            .Members.Values.Where(m =>
                m is { IsLastCheckValid: true, Snapshot.IsReadOnly: false, IsDemoted: false, HasDeparted: false }
            )
            .Where(m => topology.CanonicalKey(m.Key) == m.Key)
            .Where(m => topology.IsPrimary(m.Key) || topology.IsCoPrimary(m.Key))
            .ToList();
        if (state.ActiveRecovery is not null || writable is not [var primary] || topology.Primary?.Key != primary.Key)
        {
            return null;
        }

        var isCurrent =
            state.Term is not { } latest
            || latest.Key == primary.Key
            || (latest.Election is null && latest.Precedes(primary));
        return isCurrent ? primary.Key : null;
    }

    /// <summary>The primary: the old one until its demotion begins, the new one from its promotion.</summary>
    /// <param name="view">The cluster.</param>
    /// <param name="route">The last decision; null if none is stored.</param>
    /// <param name="areWritesStopped">The running switchover has begun its write stop and has not undone it.</param>
    public static RoleCheck Primary(ClusterView view, ClusterRoute? route, bool areWritesStopped)
    {
        if (ApplicationHold.Applies(view.Options, view.Topology))
        {
            return RoleCheck.No(Held);
        }

        // During a pause, a server that accepts writes may be a restore that its operator has yet to check.
        var observed = view.Options.Pauses.Find(view.Topology) is null ? Observed(view.Topology, view.State) : null;
        var decided = observed ?? route?.Primary ?? view.Topology.Primary?.Key;
        if (decided is not { } key || !view.Topology.Members.TryGetValue(key, out var member))
        {
            return RoleCheck.No("No primary is known.") with { IsGuess = true };
        }

        if (view.State.ActiveRecovery is { } active && active.Kind.ChangesPrimary())
        {
            var isDemoted = active.Kind == RecoveryKind.PlannedTakeover ? areWritesStopped : member.IsDemoted;
            return isDemoted && route?.RecoveryUid != active.Uid
                ? RoleCheck.No($"Recovery {active.Uid} is choosing the primary.")
                : RoleCheck.Yes(key);
        }

        var isReadOnly = member is { IsLastCheckValid: true, Snapshot.IsReadOnly: true } && !IsInFlux(view, member);
        var check = member.IsDemoted || isReadOnly ? RoleCheck.No("No primary accepts writes.") : RoleCheck.Yes(key);

        // Without the shared store, a manager that has lost the primary may also have missed its replacement.
        var isCutOff = view.DetachedSince is not null && (view.IsStale || !member.IsLastCheckValid);
        return check with { IsGuess = view.IsStale || isCutOff, IsCutOff = isCutOff };
    }

    /// <summary>Whether a member is a replica that may be read from.</summary>
    public static RoleCheck Replica(ClusterView view, ClusterMember member, int maxLagSeconds)
    {
        if (ApplicationHold.Applies(view.Options, view.Topology))
        {
            return RoleCheck.No(Held);
        }

        var excluded = member switch
        {
            { InMaintenance: true } => "is under maintenance",
            { Downtime: not null } => "is downtimed",
            { IsDemoted: true } => "was the primary and has not rejoined",
            { Snapshot.IsReplica: false } => "is not a replica",
            _ => null,
        };
        if (excluded is not null)
        {
            return RoleCheck.No($"{member.Key} {excluded}.");
        }

        var age = (long)Math.Max(0, (view.Now - view.FreshnessOf(member).SeenAt).TotalSeconds);
        if (!member.IsLastCheckValid)
        {
            // If no member answers, the fault is probably the manager's.
            var isGone =
                member.RefusesConnections
                || member.IsKnownDown
                || member.Snapshot.LagSeconds.GetValueOrDefault() + age > maxLagSeconds;
            var seesOthers = !view.IsStale && view.Topology.Members.Values.Any(other => other.IsLastCheckValid);
            var last = isGone
                ? RoleCheck.No($"{member.Key} does not respond.")
                : ByReplication(view, member, age, maxLagSeconds);
            return last with { IsGuess = !isGone || !seesOthers };
        }

        var poll = view.Options.InstancePollSeconds;
        if (age > Freshness.AllowedSeconds(member, view.Heartbeat, periods: 1, poll) + RoundSeconds)
        {
            return ByReplication(view, member, age, maxLagSeconds) with { IsGuess = true };
        }

        // A replica that had caught up counts as current until its next probe is overdue, or a small limit would flap.
        var sinceProbe = (long)Math.Clamp((view.Now - member.LastChecked).TotalSeconds, 0, poll);
        var added = member.Snapshot.LagSeconds > 0 ? sinceProbe : 0;
        return ByReplication(view, member, added, maxLagSeconds) with { IsGuess = IsInFlux(view, member) };
    }

    private static RoleCheck ByReplication(ClusterView view, ClusterMember member, long age, int maxLagSeconds)
    {
        var channel = member.Snapshot.Replication;
        var lag = LagOnPath(view.Topology, member);
        if (channel is { IsRunning: false } || ReplicationPath.IsInterrupted(view.Topology, member))
        {
            if (!IsOnlyWithoutPrimary(view, member))
            {
                return RoleCheck.No($"{member.Key} does not replicate.");
            }

            lag = 0;
        }

        if (lag is null)
        {
            return RoleCheck.No($"The lag of {member.Key} is not known.");
        }

        var total = Math.Max(lag.Value + age, channel?.DelaySeconds ?? 0);
        return total > maxLagSeconds
            ? RoleCheck.No($"{member.Key} lags by {total} s, and {maxLagSeconds} s are allowed.")
            : RoleCheck.Yes(member.Key);
    }

    // A server measures its lag against its own source. A standby forwards WAL before it replays it, so it adds none.
    private static long? LagOnPath(ClusterTopology topology, ClusterMember member) =>
        member.Snapshot.LagSeconds is { } own
            ? IntermediatesOf(topology, member)
                .Select(source => source.Snapshot)
                .Where(source => source.Replication is { UsesWal: false })
                .Select(source => Math.Max(source.LagSeconds ?? 0, source.Replication!.DelaySeconds))
                .Append(own)
                .Max()
            : null;

    private static IEnumerable<ClusterMember> IntermediatesOf(ClusterTopology topology, ClusterMember member) =>
        topology.AncestorsOf(member.Key).TakeWhile(source => source.Key != topology.Primary?.Key);

    // A replica that has everything that its lost primary was last seen with is as current as any server.
    private static bool IsOnlyWithoutPrimary(ClusterView view, ClusterMember member)
    {
        if (
            view.Topology.Primary is not { } primary
            || (MayWriteWithout(view.Topology, primary, member) && !IsInFlux(view, member))
        )
        {
            return false;
        }

        if (HasAllOf(member, primary))
        {
            return true;
        }

        // Otherwise it must have applied all that it received, and no other replica may have received more.
        return member.Snapshot.Replication is { IsFailingToConnect: true, UsesWal: false } channel
            && channel.Executed == channel.Read
            && view.Topology.ReplicasOf(primary.Key)
                .All(other => other.Snapshot.Replication?.Read.CompareTo(channel.Read) <= 0);
    }

    // A primary that the manager cannot probe may still commit transactions that never reach this replica.
    private static bool MayWriteWithout(ClusterTopology topology, ClusterMember primary, ClusterMember member)
    {
        if (primary.IsLastCheckValid)
        {
            return true;
        }

        var streaming = topology
            .ReplicasOf(primary.Key)
            .Where(replica => replica is { IsLastCheckValid: true, Snapshot.Replication.IsConnected: true })
            .ToList();
        if (IntermediatesOf(topology, member).Append(member).Any(IsStopped))
        {
            return streaming.Count > 0 || !(primary.RefusesConnections || primary.IsKnownDown);
        }

        // Replicas notice a lost primary at different times, so a connection counts only if it has delivered more.
        return streaming.Exists(replica => !HasAllOf(member, replica));
    }

    private static bool IsStopped(ClusterMember member) =>
        member.Snapshot.Replication
            is { Receiver: ReplicationThreadState.Stopped }
                or { Applier: ReplicationThreadState.Stopped };

    private static bool HasAllOf(ClusterMember member, ClusterMember other)
    {
        var kind = other.Snapshot.GtidKind;
        return kind != GtidKind.None
            && GtidSet.TryParse(kind, other.Snapshot.ExecutedGtidSet, out var written)
            && GtidSet.TryParse(kind, member.Snapshot.ExecutedGtidSet, out var applied)
            && applied.Contains(written);
    }

    // A probe from during a change of the primary shows that change's work in progress.
    private static bool IsInFlux(ClusterView view, ClusterMember member) =>
        view.State.ActiveRecovery?.Kind.ChangesPrimary() == true
        || (
            view.State.LastRecovery is { } last
            && last.Kind.ChangesPrimary()
            && view.FreshnessOf(member).CheckedAt < last.EndedAt
            && last.EndedAt <= view.Now
        );
}
