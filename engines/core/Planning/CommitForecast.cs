using Ham4Db.Core.Health;
using Ham4Db.Core.Model;
using Ham4Db.Core.Reconciliation;
using Ham4Db.Core.Sites;

namespace Ham4Db.Core.Planning;

/// <summary>Whether enough replicas would acknowledge the commits of a new primary.</summary>
/// <param name="Needed">The number of replicas that its commits would wait for.</param>
/// <param name="Available">The number of replicas that could follow it and acknowledge.</param>
/// <param name="Outcome">What follows.</param>
/// <param name="Description">The same as a sentence.</param>
public sealed record CommitForecast(int Needed, int Available, CommitOutcome Outcome, string Description)
{
    private const int AccessDenied = 1045;

    /// <summary>The forecast for a candidate; null if its commits would not wait for replicas.</summary>
    internal static CommitForecast? Of(CandidateAssessment candidate)
    {
        var forecast = OfPresentRoles(candidate);
        return FindEnlisted(candidate, forecast) is [_, ..] enlisted
            ? new(
                forecast!.Needed,
                forecast.Needed,
                CommitOutcome.Acknowledged,
                $"Commits on {candidate.Key} would be blocked, so the failover makes {string.Join(" and ", enlisted)} acknowledge them."
            )
            : forecast;
    }

    /// <summary>The asynchronous replicas that a failover turns into acknowledgers, because its commits would be blocked otherwise.</summary>
    internal static List<InstanceKey> FindEnlisted(CandidateAssessment candidate) =>
        FindEnlisted(candidate, OfPresentRoles(candidate));

    private static List<InstanceKey> FindEnlisted(CandidateAssessment candidate, CommitForecast? forecast)
    {
        if (forecast is not { Outcome: CommitOutcome.Blocked } || candidate.Context.Kind != RecoveryKind.DeadPrimary)
        {
            return [];
        }

        var missing = forecast.Needed - forecast.Available;
        var able = candidate
            .Followers.Where(member =>
                member
                    is { IsLastCheckValid: true, Snapshot: { SemiSync.IsAvailable: true, Replication.DelaySeconds: 0 } }
            )
            .Where(member => member.MayAcknowledge(candidate.Member) && !WouldAcknowledge(member, candidate))
            .Select(member => member.Key)
            .Order()
            .ToList();
        return able.Count >= missing ? able[..missing] : [];
    }

    private static CommitForecast? OfPresentRoles(CandidateAssessment candidate)
    {
        var (context, key, settings) = (candidate.Context, candidate.Key, candidate.Member.Snapshot.SemiSync);
        if (FixedNamesOf(candidate.Member.Snapshot) is { Count: > 0 } list && !settings.SkipsStandbys)
        {
            return OfFixedList(candidate, list.Count);
        }

        if (!context.UsesSemiSync)
        {
            return OfLeftoverSetting(candidate);
        }

        var needed = Math.Max(1, context.SemiSyncWaitCountFor(candidate.Member) ?? settings.WaitForReplicaCount);
        var available = CountAvailable(candidate);
        if (WhyNeverWaits(candidate.Member.Snapshot) is { } reason)
        {
            return new(needed, available, CommitOutcome.TimesOut, reason);
        }

        if (available >= needed)
        {
            return Enough(key, needed, available);
        }

        var shortfall = DescribeShortfall(key, needed, available);
        if (DurabilityDifference.MayDegrade(context.Topology, context.Policy))
        {
            var degraded = "The policy is to degrade: commits do not wait until enough replicas are back.";
            return new(needed, available, CommitOutcome.Degraded, $"{shortfall} {degraded}");
        }

        if (
            CommitCheck.NeverWaitsAlone(candidate.Member.Snapshot)
            || settings.TimeoutMilliseconds is > 0 and < LossEstimate.ShortestSafeTimeout
        )
        {
            var timeout = "The server stops waiting after its timeout.";
            return new(needed, available, CommitOutcome.TimesOut, $"{shortfall} {timeout}");
        }

        var command =
            context.Policy.DataLoss == DataLossPolicy.Require
                ? $"ham4db desired {context.Topology.ClusterId} --acknowledgers 0"
                : $"ham4db desired {context.Topology.ClusterId} --when-too-few degrade";
        var remedy =
            key.Engine == DatabaseEngine.OpenGauss
                ? ""
                : $" If that happens, '{command}' releases them without a second copy.";
        return new(
            needed,
            available,
            CommitOutcome.Blocked,
            $"{shortfall} After its promotion, commits are blocked until a replica joins.{remedy}"
        );
    }

    /// <summary>Why a server's commits cannot be made to wait for replicas, as a sentence; null if they can.</summary>
    internal static string? WhyNeverWaits(InstanceSnapshot server) =>
        server.SemiSync switch
        {
            { SkipsStandbys: true } => $"synchronous_commit on {server.Key} does not wait for standbys.",
            { FixedStandbyNames: "" } => DescribeFixedList(server.Key),
            { IsAvailable: false, WaitForReplicaCount: 0 } =>
                $"{server.Key} has no semi-synchronous source plugin loaded.",
            _ => null,
        };

    /// <summary>Says that a server's list of synchronous standbys is beyond the manager's control.</summary>
    internal static string DescribeFixedList(InstanceKey key) =>
        $"ALTER SYSTEM cannot change synchronous_standby_names on {key}.";

    private static StandbyNames? FixedNamesOf(InstanceSnapshot server) =>
        server.SemiSync.FixedStandbyNames is { } names ? StandbyNames.Parse(names) : null;

    private static CommitForecast OfFixedList(CandidateAssessment candidate, int needed)
    {
        var (key, available) = (candidate.Key, CountAvailable(candidate));
        var blocked = $"{DescribeShortfall(key, needed, available)} {DescribeFixedList(key)}";
        return available >= needed
            ? Enough(key, needed, available)
            : new(needed, available, CommitOutcome.Blocked, blocked);
    }

    private static CommitForecast Enough(InstanceKey key, int needed, int available) =>
        new(needed, available, CommitOutcome.Acknowledged, $"Enough replicas would acknowledge the commits of {key}.");

    private static string DescribeShortfall(InstanceKey key, int needed, int available) =>
        $"Commits on {key} would wait for {needed} of its replicas, and {available} could acknowledge them.";

    // A setting that has no effect on a replica would block the commits of an asynchronous cluster after its promotion.
    private static CommitForecast? OfLeftoverSetting(CandidateAssessment candidate)
    {
        var (old, settings) = (candidate.Context.Old, candidate.Member.Snapshot.SemiSync);
        var isLeftover = candidate.Key.Engine switch
        {
            DatabaseEngine.PostgreSql => settings.WaitForReplicaCount > 0
                && old.Snapshot.SemiSync.WaitForReplicaCount == 0,
            DatabaseEngine.MySql => settings.SourceEnabled && CountAvailable(candidate) < settings.CountRequired(),
            _ => false,
        };
        if (!isLeftover || settings.FixedStandbyNames is not null || old.IsUnseen || old.RanUnseen)
        {
            return null;
        }

        var description =
            $"The cluster is asynchronous, so the promotion turns off synchronous replication on {candidate.Key}.";
        return new(settings.WaitForReplicaCount, CountAvailable(candidate), CommitOutcome.Degraded, description);
    }

    // A source drops a replica when another one with the same server_id connects.
    private static int CountAvailable(CandidateAssessment candidate)
    {
        var context = candidate.Context;
        var oldFollows =
            context.Kind == RecoveryKind.PlannedTakeover
            && !context.Policy.OldPrimaryStaysPrimary
            && HasReplicaSide(context.Old.Snapshot)
            && MayOldAcknowledge(candidate)
            && ReplicationCompatibility.CanReplicateFrom(context.Old, candidate.Member, context.Policy).Can;
        var list = FixedNamesOf(candidate.Member.Snapshot);
        var replicas = candidate
            .Followers.Concat(context.Topology.ReplicasOf(candidate.Key))
            .Where(member => member.Key != context.Old.Key && member.IsLastCheckValid)
            .Where(member =>
                member.Snapshot.Replication is not ({ ReceiverErrorNumber: AccessDenied } or { IsTimelineFixed: true })
            )
            .Where(member => list is null || list.Includes(member.Snapshot.SemiSync.StandbyName))
            .Where(member => WouldAcknowledge(member, candidate) && !AcknowledgingReplicas.HoldsBackReplay(member))
            .DistinctBy(IdentityOf);
        return replicas.Count() + (oldFollows ? 1 : 0);
    }

    // A replica that is repointed gets the setting that the placement requires. An election repoints every member.
    private static bool WouldAcknowledge(ClusterMember replica, CandidateAssessment candidate) =>
        replica.MayAcknowledge(candidate.Member)
        && (
            AcknowledgingReplicas.IsWilling(replica)
            || (
                replica.HasAcknowledgerRules()
                && replica.Snapshot.SemiSync.IsAvailable
                && (replica.IsUnderElections || candidate.Followers.Contains(replica))
            )
        );

    // A PostgreSQL primary has no standby name yet, so a managed list gets it only after the switchover.
    private static bool MayOldAcknowledge(CandidateAssessment candidate) =>
        candidate.Context.Old.MayAcknowledge(candidate.Member) && !ManagedStandbyNames.AreUsedBy(candidate.Member);

    // MySQL has one plugin for each side.
    private static bool HasReplicaSide(InstanceSnapshot server) =>
        server.Key.Engine != DatabaseEngine.MySql
        || server.SemiSync is { IsAvailable: true } or { ReplicaEnabled: true };

    private static object IdentityOf(ClusterMember member) =>
        member.Snapshot.ServerNumber == 0 ? member.Key : member.Snapshot.ServerNumber;
}
