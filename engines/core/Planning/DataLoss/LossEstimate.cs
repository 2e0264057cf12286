using Ham4Db.Core.Model;

namespace Ham4Db.Core.Planning;

/// <summary>Says what a plan would lose, and what cannot be known.</summary>
static class LossEstimate
{
    // Milliseconds: a semi-synchronous primary that gives up sooner may do so before it is replaced and its clients have left.
    internal const long ShortestSafeTimeout = 60_000;

    public static DataLoss Of(CandidateAssessment candidate)
    {
        var context = candidate.Context;
        var durability = ClusterTopology.DurabilityOf(context.Old.Snapshot);
        if (context.Kind == RecoveryKind.PlannedTakeover)
        {
            return new DataLoss(
                durability,
                "",
                $"None, because {context.Old.Key} stops writes and {candidate.Key} applies all of them before it is promoted."
            )
            {
                Verdict = LossVerdict.None,
            };
        }

        var missing = candidate.MissingFromReachable?.Union(candidate.MissingFromLost!).ToString() ?? "";
        var (unknown, isSafe) = Unknown(candidate, durability);
        var known = Known(candidate, missing);

        // "No known loss" beside "may be lost" would leave the reader to decide.
        var facts = known == DataLoss.Nothing.Description && !isSafe ? unknown : $"{known} {unknown}";
        var loss = new DataLoss(durability, missing, $"{Filtered(candidate)}{facts}")
        {
            MissingLog = MissingLog(candidate),
        };
        return loss with
        {
            Verdict =
                loss.IsKnown ? LossVerdict.Known
                : isSafe && candidate.FilteredBy is null ? LossVerdict.None
                : LossVerdict.Possible,
        };
    }

    static string Filtered(CandidateAssessment candidate) =>
        candidate.FilteredBy switch
        {
            null => "",
            var by when by == candidate.Key =>
                $"{by} has replication filters: rows of the tables that they leave out are missing there. ",
            var by =>
                $"{by} has replication filters and is the only source of some transactions: their rows in filtered tables are lost. ",
        };

    /// <summary>Without GTIDs, the part of the old primary's log that is known and missing; null for none.</summary>
    public static LogPart? MissingLog(CandidateAssessment candidate) =>
        candidate.UsesPositions ? LogPositions.Missing(candidate.Context, candidate.Reaching) : null;

    static string Known(CandidateAssessment candidate, string missing)
    {
        if (candidate.MissingFromReachable is null || (candidate.UsesPositions && missing.Length == 0))
        {
            return KnownByPosition(candidate);
        }
        if (missing.Length == 0)
        {
            return DataLoss.Nothing.Description;
        }
        return candidate.MissingFromReachable.IsEmpty
            ? $"Data loss: {candidate.MissingFromReachable.Amount(candidate.Residue)}, last seen on instances that cannot be reached: {missing}."
            : $"Data loss: {candidate.MissingFromReachable.Amount(candidate.Residue)}: {missing}.";
    }

    static string KnownByPosition(CandidateAssessment candidate)
    {
        var (context, member) = (candidate.Context, candidate.Reaching);
        if (LogPositions.Missing(context, member) is { } missing)
        {
            var size =
                missing.From.File == missing.To.File ? $" ({missing.To.Position - missing.From.Position} bytes)" : "";
            var holder =
                missing.Holder == context.Old.Key
                    ? $"{missing.Holder} had written its binary log"
                    : $"{missing.Holder} has received the binary log of {context.Old.Key}";
            return $"{holder} up to {missing.To}; {candidate.Key} has it up to {missing.From}, and the difference is lost{size}.";
        }

        return LogPositions.Received(context, member) is { } received
            ? $"No replica is known to have more of the binary log of {context.Old.Key} than {candidate.Key}, which has it up to {received}."
            : $"{candidate.Key} does not replicate directly from {context.Old.Key}: without GTIDs its position is unknown.";
    }

    /// <summary>
    /// Why those that remain may not have all that was acknowledged by a primary whose commits wait for replicas, without a full stop; null when one of them has.
    /// A replica that the primary reported gone has acknowledged nothing since, and what was there by then is known.
    /// </summary>
    public static string? WhyUncertain(FailoverContext context)
    {
        var old = context.Old;
        var waits = ClusterTopology.CommitsWait(old.Snapshot) && old.Snapshot.GroupName.Length == 0;

        // A restart has reset the primary's list of replicas, and on MySQL and MariaDB its settings too.
        var hasForgotten = waits && old.LostAtRestart.Length > 0;
        if (hasForgotten && !context.Policy.IsOldPrimaryReverted && FindAbsent(context) is [var absent, ..])
        {
            return $"{absent}, which may hold the only copy of a commit of {old.Key}, cannot be reached";
        }

        if (!waits)
        {
            return null;
        }
        var waited = old.Snapshot.SemiSync.WaitForReplicaCount;
        var acknowledgers = new Acknowledgers(context);
        if (acknowledgers.AreHidden)
        {
            return $"{old.Key} did not show which standbys acknowledged its commits, because the account lacks pg_monitor";
        }
        var silent = acknowledgers.FindUnreachable();
        if (silent.Count >= waited)
        {
            return $"{old.Key} waited for {waited} of its replicas, and {string.Join(", ", silent)}, which may hold the only copy, cannot be reached";
        }
        var restarted = acknowledgers.FindRestarted();
        if (silent.Count + restarted.Count >= waited)
        {
            return $"{string.Join(", ", restarted)} restarted after the last check of {old.Key}, and may have discarded relay logs";
        }
        var untold = acknowledgers.FindUntold().Except(restarted).ToList();
        return silent.Count + restarted.Count + untold.Count >= waited
            ? $"{string.Join(", ", untold)} has not replayed its WAL since it restarted, and may hold the only copy"
            : null;
    }

    /// <summary>
    /// The replicas that cannot be asked. An operator may have forgotten one, or moved it to another site, since it
    /// acknowledged its last commit.
    /// </summary>
    public static IReadOnlyList<InstanceKey> FindAbsent(FailoverContext context) =>
        [
            .. context
                .Topology.ReplicasOf(context.Old.Key)
                .Where(member => !member.IsLastCheckValid)
                .Select(member => member.Key),
            .. FindRemoved(context.Topology),
        ];

    /// <summary>The members that were forgotten or detached, and are therefore compared with no candidate.</summary>
    public static IEnumerable<InstanceKey> FindRemoved(ClusterTopology topology) =>
        topology
            .Members.Values.Where(member => member.Snapshot.Replication is { IsDetached: true })
            .Select(member => member.Key)
            .Concat(topology.FindAbsentMembers());

    /// <summary>What the failure of an asynchronous primary has lost.</summary>
    public static string Asynchronous(ClusterMember old) =>
        $"{old.Key} replicated asynchronously: commits after {old.Snapshot.SeenAt:u} that reached no replica are lost, and their number cannot be known.";

    /// <summary>Zero loss is claimed only if commits waited and one of their acknowledgers still responds.</summary>
    static (string Text, bool IsSafe) Unknown(CandidateAssessment candidate, DurabilityClass durability)
    {
        var (old, context) = (candidate.Context.Old, candidate.Context);
        if (old.IsUnseen && durability == DurabilityClass.Asynchronous)
        {
            return (
                $"{old.Key} has never responded to Ham4Db: commits that reached no replica are lost, and their number cannot be known.",
                false
            );
        }
        if (durability == DurabilityClass.Synchronous && old.Snapshot.GroupName.Length > 0)
        {
            return ($"{old.Key} was a member of a group that keeps its acknowledged transactions.", true);
        }
        if (durability == DurabilityClass.Asynchronous)
        {
            return (Asynchronous(old), false);
        }

        if (context.ChangesSite && context.LocalReplicas.Any(replica => !replica.IsLastCheckValid))
        {
            return (
                $"The site '{context.Site}' followed asynchronously: commits after {old.Snapshot.SeenAt:u} that had not reached it are lost too, and are counted when {old.Key} returns.",
                false
            );
        }
        if (WhyUncertain(context) is { } why)
        {
            return ($"{why}: acknowledged transactions may be lost.", false);
        }
        if (
            context.Topology.Desired.Durability is { WhenTooFew: ShortfallPolicy.Degrade } desired
            && !desired.IsConfirmedOn(old)
        )
        {
            return (
                $"{old.Key} had too few replicas, and the policy let its commits stop waiting: acknowledged transactions may be lost.",
                false
            );
        }
        if (context.Policy.OldPrimaryRanUnseen || old is { RanUnseen: true, IsUnseen: false })
        {
            return (
                $"{old.Key} may have kept running after its last check, and may have stopped waiting for replicas: acknowledged transactions may be lost.",
                false
            );
        }
        if (MayHaveFollowedStale(candidate.Member, old))
        {
            return (
                $"{candidate.Key} may have followed {old.Key} after its restart with stale data: acknowledged transactions may be lost.",
                false
            );
        }

        if (
            old is
            {
                Key.Engine: DatabaseEngine.OpenGauss,
                LostAtRestart.Length: > 0,
                Snapshot.SemiSync.ConnectedReplicas: > 0
            }
        )
        {
            return (
                $"A standby has followed {old.Key} after its restart with stale data: acknowledged transactions may be lost.",
                false
            );
        }

        if (old.Snapshot.SemiSync.GoesOnAlone)
        {
            return (
                $"The settings of {old.Key} let some commits succeed without a replica: acknowledged transactions may be lost.",
                false
            );
        }
        if (old.Snapshot.SemiSync.TimeoutMilliseconds is > 0 and < ShortestSafeTimeout and var timeout)
        {
            return (
                $"{old.Key} stops waiting for replicas after {timeout} ms: if it keeps running in a network partition, the transactions that it acknowledges there are lost.",
                false
            );
        }
        if (candidate.MissingFromLost is { IsEmpty: false })
        {
            return ("Clients may have seen those commits succeed.", false);
        }
        if (old.IsUnseen && candidate.MissingFromReachable is { IsEmpty: true })
        {
            return ($"The agents' term shows that the commits of {old.Key} waited for replicas.", true);
        }
        return
            candidate.MissingFromReachable?.IsEmpty
            ?? (candidate.Residue == 0 && LogPositions.Received(context, candidate.Member) is not null)
            ? (
                $"{old.Key} waited for replicas at its last check ({old.Snapshot.SeenAt:u}): no transaction acknowledged in that mode is lost.",
                true
            )
            : (
                $"{old.Key} waited for replicas at its last check ({old.Snapshot.SeenAt:u}), but not for {candidate.Key} alone: acknowledged transactions may be lost.",
                false
            );
    }

    // openGauss has no timelines, so WAL from after the restart looks like more of the WAL that its refused standbys have.
    static bool MayHaveFollowedStale(ClusterMember standby, ClusterMember old) =>
        old is { Key.Engine: DatabaseEngine.OpenGauss, LostAtRestart.Length: > 0 }
        && standby.Snapshot is { Condition.IsRefused: false, Replication: { } channel }
        && channel.RetrievedGtidSet != old.LostAtRestart;
}
