using Ham4Db.Core.Model;
using Ham4Db.Core.Reconciliation;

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
        var (context, key, settings) = (candidate.Context, candidate.Key, candidate.Member.Snapshot.SemiSync);
        if (!context.UsesSemiSync)
        {
            return null;
        }

        var needed = Math.Max(1, context.SemiSyncWaitCountFor(candidate.Member) ?? settings.WaitForReplicaCount);
        var available = CountAvailable(candidate);
        if (available >= needed)
        {
            var enough = $"Enough replicas would acknowledge the commits of {key}.";
            return new(needed, available, CommitOutcome.Acknowledged, enough);
        }

        var shortfall =
            $"Commits on {key} would wait for {needed} of its replicas, and {available} could acknowledge them.";
        if (DurabilityDifference.MayDegrade(context.Topology, context.Policy))
        {
            var degraded = "The policy is to degrade: they do not wait until enough replicas are back.";
            return new(needed, available, CommitOutcome.Degraded, $"{shortfall} {degraded}");
        }

        if (settings.GoesOnAlone || settings.TimeoutMilliseconds is > 0 and < LossEstimate.ShortestSafeTimeout)
        {
            var timeout = "The server stops waiting after its timeout.";
            return new(needed, available, CommitOutcome.TimesOut, $"{shortfall} {timeout}");
        }

        var command = $"ham4db desired {context.Topology.ClusterId} --when-too-few degrade";
        var blocked = $"They are blocked until a replica joins. To release them instead, run '{command}'.";
        return new(needed, available, CommitOutcome.Blocked, $"{shortfall} {blocked}");
    }

    // A source drops a replica when another one with the same server_id connects.
    private static int CountAvailable(CandidateAssessment candidate)
    {
        var context = candidate.Context;
        var oldFollows =
            context.Kind == RecoveryKind.PlannedTakeover
            && !context.Policy.OldPrimaryStaysPrimary
            && ReplicationCompatibility.CanReplicateFrom(context.Old, candidate.Member, context.Policy).Can;
        var replicas = candidate
            .Followers.Concat(context.Topology.ReplicasOf(candidate.Key))
            .Where(member => member.Key != context.Old.Key && member.IsLastCheckValid)
            .Where(member => member.Snapshot.Replication?.ReceiverErrorNumber != AccessDenied)
            .Where(member => AcknowledgingReplicas.IsWilling(member) && !AcknowledgingReplicas.HoldsBackReplay(member))
            .DistinctBy(IdentityOf);
        return replicas.Count() + (oldFollows ? 1 : 0);
    }

    private static object IdentityOf(ClusterMember member) =>
        member.Snapshot.ServerNumber == 0 ? member.Key : member.Snapshot.ServerNumber;
}
