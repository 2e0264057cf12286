using Ham4Db.Core.Model;

namespace Ham4Db.Core.Health;

/// <summary>The part of <see cref="HealthVerdict"/> that concerns the members other than the primary.</summary>
public static class MemberHealth
{
    private const int MostNamed = 5;
    private const string ShowAgents = "ham4db agents";

    /// <summary>A member's problem is the first rule that applies to it.</summary>
    private static readonly Rule[] Rules =
    [
        new(
            HealthCode.FormerPrimaryDown,
            HealthState.Degraded,
            (_, member) => member is { WasReplacedWithoutLoss: true, IsUnfenced: true, IsLastCheckValid: false },
            names =>
                $"The former primary {names} cannot be reached to confirm its fence. No replica acknowledges its commits, so it cannot complete one.",
            (facts, _) => $"ham4db recoveries {facts.Topology.ClusterId}"
        ),
        new(
            HealthCode.FormerPrimaryNotFenced,
            HealthState.Degraded,
            (_, member) =>
                member.IsDemoted
                && !member.IsKeptDown()
                && (member.IsUnfenced || member is { IsLastCheckValid: true, Snapshot.IsReadOnly: false }),
            names =>
                $"The former primary {names} is not fenced and may accept writes. Stop it, or forget it if it is permanently gone.",
            (facts, _) => $"ham4db recoveries {facts.Topology.ClusterId}"
        ),
        new(
            HealthCode.FormerPrimaryDiverged,
            HealthState.Degraded,
            (facts, member) => MayHoldOnlyCopy(member) && facts.Topology.IsReplicaOfLostSite(member),
            names => $"These replicas have diverged and may hold the only copy of committed transactions: {names}.",
            (_, member) => ShowOwnTransactions(member.Key)
        ),
        new(
            HealthCode.FormerPrimaryDiverged,
            HealthState.Degraded,
            (_, member) => MayHoldOnlyCopy(member),
            names => $"The former primary {names} has diverged and may hold the only copy of committed transactions.",
            (_, member) => ShowOwnTransactions(member.Key)
        ),
        new(
            HealthCode.ReplicaNotReplicating,
            HealthState.Degraded,
            (_, member) => member.IsRebuildAutomatic,
            names => $"These members are being rebuilt automatically: {names}.",
            (facts, _) => $"ham4db rebuilds {facts.Topology.ClusterId}"
        ),
        new(
            HealthCode.FormerPrimaryNotRejoined,
            HealthState.Degraded,
            (_, member) => member.IsDiverged,
            names =>
                $"The former primary {names} has commits that were never acknowledged. They are exported before it is rebuilt. If no rebuild begins, a dry run shows why.",
            (_, member) => $"ham4db rebuild {member.Key} --dry-run"
        ),
        new(
            HealthCode.AgentProblem,
            HealthState.Degraded,
            (facts, member) => !IsExcused(member) && facts.Topology.RunsWithoutAgent(member),
            names => AgentIsDown(names).Description,
            (_, _) => ShowAgents
        ),
        new(
            HealthCode.FormerPrimaryDown,
            HealthState.Degraded,
            (facts, member) => AwaitsRejoin(facts, member) && !member.IsLastCheckValid,
            names =>
                $"The former primary {names} is down. Start it unless its agent is rejoining it, or forget it if it is permanently gone.",
            Topology
        ),
        new(HealthCode.FormerPrimaryNotRejoined, HealthState.Degraded, AwaitsRejoin, NotRejoined, Topology),
        new(
            HealthCode.ReplicaUnreachable,
            HealthState.Degraded,
            (facts, member) => !IsExcused(member) && IsNotRunning(member) && HasAgents(facts),
            names => $"These members are not running: {names}. If one cannot start, 'ham4db start' shows why.",
            (_, member) => $"ham4db start {member.Key}"
        ),
        new(
            HealthCode.ReplicaUnreachable,
            HealthState.Degraded,
            (_, member) => !IsExcused(member) && !member.IsLastCheckValid,
            names => $"These members cannot be reached: {names}.",
            Problems
        ),
        new(
            HealthCode.ReplicaNotReplicating,
            HealthState.Degraded,
            (facts, member) => !IsExcused(member) && IsStoppedByError(member) && HasAgents(facts),
            names =>
                $"An error has stopped replication on {names}. Unless you correct it there, they need a new copy of the data.",
            (facts, _) => Repair(facts)
        ),
        new(
            HealthCode.ReplicaNotReplicating,
            HealthState.Degraded,
            (_, member) => !IsExcused(member) && member is { HasDeparted: true, Snapshot.IsReadOnly: false },
            names =>
                $"These members were promoted by hand, and accept writes that the cluster does not get: {names}. Remove or rebuild them.",
            (_, member) => $"ham4db rebuild {member.Key} --dry-run"
        ),
        new(
            HealthCode.ReplicaNotReplicating,
            HealthState.Degraded,
            (facts, member) => !IsExcused(member) && !Replicates(facts.Topology, member),
            names => $"These members do not replicate from the primary: {names}.",
            Problems
        ),
        new(
            HealthCode.ReplicaLagging,
            HealthState.AtRisk,
            (facts, member) =>
                !IsExcused(member)
                && member.Snapshot.LagSeconds - member.Snapshot.Replication?.DelaySeconds > facts.ReasonableLagSeconds,
            names => $"These replicas lag: {names}.",
            Problems
        ),
    ];

    /// <summary>One reason for each kind of problem, however many members have it.</summary>
    internal static IEnumerable<HealthReason> Of(HealthFacts facts)
    {
        var topology = facts.Topology;
        return topology
            .Members.Values.Where(member =>
                member.Key != topology.Primary?.Key && topology.CanonicalKey(member.Key) == member.Key
            )
            .GroupBy(member => Array.Find(Rules, rule => rule.Applies(facts, member)))
            .Where(group => group.Key is not null)
            .Select(group => Describe(group.Key!, facts, [.. group]));
    }

    private static HealthReason Describe(Rule rule, HealthFacts facts, List<ClusterMember> members)
    {
        var names = string.Join(", ", members.Take(MostNamed).Select(member => member.Key));
        var more = members.Count > MostNamed ? $" (+{members.Count - MostNamed})" : "";
        var (key, problem) = facts.FailedRejoins.FirstOrDefault(failed =>
            members.Exists(member => member.Key == failed.Key)
        );
        var isHeld = problem is not null && facts.HeldRejoins.Contains(key);
        if (isHeld && rule.Code == HealthCode.FormerPrimaryDiverged)
        {
            return new(rule.Code, rule.State, $"{rule.Describe(names + more)} {problem}", ShowOwnTransactions(key));
        }

        if (problem is not null && rule.Code is HealthCode.FormerPrimaryDown or HealthCode.FormerPrimaryNotRejoined)
        {
            var retry = isHeld ? "" : " The rejoin is retried automatically.";
            return new(
                rule.Code,
                rule.State,
                $"{NotRejoined(names + more)}{retry} {problem}",
                isHeld ? ShowOwnTransactions(key) : $"ham4db rejoin {key}"
            );
        }

        return new(rule.Code, rule.State, rule.Describe(names + more), rule.Command(facts, members[0]));
    }

    /// <summary>Only an operator can excuse a member. The downtime that a recovery sets hides nothing.</summary>
    public static bool IsExcused(ClusterMember member) =>
        member.InMaintenance || member.Downtime is { Reason: not Downtime.LostInRecovery };

    /// <summary>Whether a host's server is down as planned, which also explains a missing manager or router there.</summary>
    public static bool IsHostExcused(ClusterTopology topology, string host) =>
        topology.Members.Values.Any(member =>
            IsExcused(member) && member.Key.Host.Equals(host, StringComparison.OrdinalIgnoreCase)
        );

    internal static bool Replicates(ClusterTopology topology, ClusterMember member)
    {
        if (member.Snapshot.GroupName.Length > 0)
        {
            return member.Snapshot.GroupMemberState == "ONLINE";
        }

        var followsFormerPrimary =
            topology.SourceOf(member.Key) is { IsDemoted: true } source && source.Key != topology.Primary?.Key;
        var leadsToPrimary =
            topology.Primary is not { } primary
            || topology
                .AncestorsOf(member.Key)
                .Any(above => above.Key == primary.Key || above.Snapshot.GroupName.Length > 0);
        return member.Snapshot.Replication is { IsRunning: true }
            && leadsToPrimary
            && !followsFormerPrimary
            && !ReplicationPath.IsInterrupted(topology, member);
    }

    internal static HealthReason AgentIsDown(string names) =>
        new(
            HealthCode.AgentProblem,
            HealthState.Degraded,
            $"The agent of {names} is down, so Ham4Db cannot see that server. Its replication still works.",
            ShowAgents
        );

    private static bool IsStoppedByError(ClusterMember member) =>
        member
            is {
                IsRebuilding: false,
                Snapshot.Replication: { Applier: ReplicationThreadState.Stopped, ApplierError.Length: > 0 }
            };

    private static bool IsNotRunning(ClusterMember member) =>
        member is { IsLastCheckValid: false, RefusesConnections: true, IsRebuilding: false };

    // Every member of a protected cluster has an agent.
    private static bool HasAgents(HealthFacts facts) => facts.Topology.Primary is { HoldsProtectedTerm: true };

    private static string Repair(HealthFacts facts) => $"ham4db repair {facts.Topology.ClusterId}";

    private static string ShowOwnTransactions(InstanceKey key) =>
        key.Engine switch
        {
            DatabaseEngine.MySql => $"ham4db errant {key}",
            DatabaseEngine.PostgreSql => $"ham4db rejoin {key}",
            _ => $"ham4db rebuild {key} --dry-run",
        };

    private static bool MayHoldOnlyCopy(ClusterMember member) =>
        member is { IsDiverged: true, WasReplacedWithoutLoss: false };

    // The rules for replicas describe those of a lost site, unless a failed rejoin has more to say.
    private static bool AwaitsRejoin(HealthFacts facts, ClusterMember member) =>
        member.IsDemoted
        && !IsExcused(member)
        && (!facts.Topology.IsReplicaOfLostSite(member) || facts.FailedRejoins.Any(failed => failed.Key == member.Key));

    private static string NotRejoined(string names) => $"The former primary {names} has not rejoined the cluster.";

    private static string Topology(HealthFacts facts, ClusterMember _) => $"ham4db topology {facts.Topology.ClusterId}";

    private static string Problems(HealthFacts facts, ClusterMember _) => $"ham4db problems {facts.Topology.ClusterId}";

    private sealed record Rule(
        string Code,
        HealthState State,
        Func<HealthFacts, ClusterMember, bool> Applies,
        Func<string, string> Describe,
        Func<HealthFacts, ClusterMember, string> Command
    );
}
