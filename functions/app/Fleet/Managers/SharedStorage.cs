using Ham4Db.Core.Planning;
using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>Opens the store that managers share, with a copy on this machine for the time in which it cannot be reached.</summary>
public static class SharedStorage
{
    /// <summary>Name of the copy's file in the data folder.</summary>
    public const string CopyFile = "fleet-copy.db";

    // Demotions that lie further apart belong to different failures of the server.
    private static readonly TimeSpan SameFailure = TimeSpan.FromMinutes(1);

    private static readonly CopiedTables Tables = new(
        All:
        [
            FleetTables.Directory,
            FleetTables.Decisions,
            FleetTables.Clusters,
            FleetTables.Members,
            FleetTables.Switches,
            FleetTables.HostNames,
            FleetTables.Forgotten,
            FleetTables.PseudoGtids,
            FleetTables.PrimaryKeys,
            FleetTables.Routes,
            FleetTables.PublishedKeys,
            FleetTables.Maintenance,
            FleetTables.Agents,
            FleetTables.AgentHolds,
            FleetTables.Tags,
            FleetTables.Pools,
            FleetTables.Hosts,
            FleetTables.Setups,
        ],
        Own:
        [
            FleetTables.Recoveries,
            FleetTables.RecoverySteps,
            FleetTables.Operations,
            FleetTables.Accepted,
            FleetTables.Shards,
            FleetTables.Managers,
        ],
        Unmerged: [FleetTables.Shards, FleetTables.Managers, FleetTables.Heartbeats],
        Order: "epoch"
    )
    {
        // Managers without the store know nothing of each other, and each would do the work.
        SharedOnly = [FleetTables.Restarts, FleetTables.Jobs, FleetTables.SettingsChanges],
    };

    /// <summary>Opens it. One that does not tell its changes at once is not copied.</summary>
    /// <param name="open">Opens the shared store itself.</param>
    /// <param name="folder">The data folder.</param>
    /// <param name="logger">Is told when the store is left and when it is back.</param>
    /// <param name="time">The clock.</param>
    public static ITableStore Open(Func<ITableStore> open, string folder, ILogger logger, TimeProvider time) =>
        Open(open, new SqliteTableStore(Path.Combine(folder, CopyFile), time), ThisProcess.Real.Name, logger, time);

    /// <summary>The same, with the copy in another store.</summary>
    internal static ITableStore Open(
        Func<ITableStore> open,
        ITableStore copy,
        string manager,
        ILogger logger,
        TimeProvider time
    ) =>
        new DetachableTableStore(
            open,
            copy,
            Tables with
            {
                Settle = (table, row) => Settle(table, row, manager),
            },
            notice =>
            {
                if (notice.Problem == DetachableTableStore.KeptReason)
                {
                    ManagerLog.LeftForPause(logger);
                }
                else if (notice.Problem.Length > 0)
                {
                    ManagerLog.Detached(logger, notice.Problem);
                }
                else
                {
                    ManagerLog.Attached(logger);
                }
            },
            exception => ManagerLog.CopyFailed(logger, exception),
            time
        );

    /// <summary>
    /// If both places opened a recovery, one that changes the primary continues, whatever their epochs. Dropping it
    /// would leave the old primary demoted without a successor.
    /// </summary>
    internal static ClusterState KeepPromotion(MergedRow row)
    {
        var merged = Read(row.Merged);

        // What one place only observed must not replace the other's promotion.
        var promoted = new[] { Read(row.Ours).Term, Read(row.Theirs).Term }.MaxBy(term => term?.Epoch ?? 0);
        if (promoted?.Epoch > merged.Term?.Epoch)
        {
            merged = merged with { Term = promoted };
        }

        merged = KeepLaterDemotions(merged, Read(row.Before), Read(row.Ours), Read(row.Theirs));
        merged = KeepInterruptions(merged, Read(row.Before), [Read(row.Ours), Read(row.Theirs)]);
        merged = KeepWinningDemotions(merged, Read(row.Before), [Read(row.Ours), Read(row.Theirs)]);

        // A place that only saw the other's promotion could not judge the loss, so its demotion allows no rebuild.
        var judged = Read(row.Ours).Demoted.Concat(Read(row.Theirs).Demoted).Where(d => d.WasProtected).ToList();
        merged = merged with { Demoted = [.. merged.Demoted.Select(d => PreferJudged(d, judged))] };

        if (merged.ActiveRecovery is not { } kept || kept.Kind.ChangesPrimary())
        {
            return merged;
        }

        // A recovery that both places knew has been ended by the one that opened another.
        var known = Read(row.Before).ActiveRecovery?.Uid;
        var promoting = Array.Find([Read(row.Ours), Read(row.Theirs)], state =>
            state.ActiveRecovery is { } active && active.Kind.ChangesPrimary() && active.Uid != known
        );
        return promoting is null
            ? merged
            : merged with
            {
                ActiveRecovery = promoting.ActiveRecovery,
                Work = promoting.Work,
            };
    }

    /// <summary>Decisions that were made in two places, as one: who got the role of the primary back since has not lost it, and what runs goes on.</summary>
    internal static ClusterState Settled(ClusterState merged) =>
        merged with
        {
            Demoted =
            [
                .. merged.Demoted.Where(d => merged.Term is not { } latest || d.Key != latest.Key || d.At > latest.At),
            ],
            Epoch = merged.ActiveRecovery?.Epoch ?? merged.ActiveOperation?.Epoch ?? merged.Epoch,
        };

    /// <summary>
    /// A write can time out and still reach the store, and so can a merge. The store then shows work as running that its
    /// manager has since ended in its copy, or that a later promotion has superseded.
    /// </summary>
    private static ClusterState DropEndedWork(ClusterState merged, MergedRow row, string manager)
    {
        var ours = Read(row.Ours);
        if (
            merged.ActiveOperation is { } operation
            && operation.Uid == ours.LastOperation?.Uid
            && merged.Work?.Manager == manager
        )
        {
            merged = merged with { ActiveOperation = ours.ActiveOperation, Work = ours.Work };
        }

        if (merged.ActiveRecovery is not { } active || active.Uid == ours.ActiveRecovery?.Uid)
        {
            return merged;
        }
        var isEnded =
            ours.LastRecovery is { IsAbandoned: false } last && last.Uid == active.Uid && last.Epoch >= active.Epoch;
        var isOwn =
            merged.Work?.Manager == manager
            && (active.Plan is null || ours.RecentRecoveries.Any(recent => recent.Uid == active.Uid));
        var isSuperseded =
            active.Kind.ChangesPrimary()
            && (
                active.Epoch < ours.Term?.Epoch
                || (active.Epoch == ours.Term?.Epoch && active.Plan?.Candidate == ours.Term.Key)
            );
        return isEnded || isOwn || isSuperseded
            ? merged with
            {
                ActiveRecovery = ours.ActiveRecovery,
                Work = ours.Work,
            }
            : merged;
    }

    // A manager that hung during its promotion must not continue it after the others have promoted a third server.
    private static ClusterState DropOvertaken(ClusterState merged, MergedRow row)
    {
        var theirs = Read(row.Theirs);
        var isOvertaken =
            merged.ActiveRecovery is { Plan.Candidate: { } candidate } active
            && active.Kind.ChangesPrimary()
            && theirs.Term is { } term
            && term.Epoch > active.Epoch
            && term.Key != active.Failed
            && term.Key != candidate;
        return isOvertaken ? merged with { ActiveRecovery = theirs.ActiveRecovery, Work = theirs.Work } : merged;
    }

    // A manager that gives up a recovery ends its demotion, although another manager may have continued that recovery.
    private static ClusterState KeepRunningDemotions(ClusterState merged, MergedRow row)
    {
        var running = Read(row.Ours)
            .Demoted.Concat(Read(row.Theirs).Demoted)
            .Where(demoted => demoted.RecoveryUid == merged.ActiveRecovery?.Uid);
        return merged with { Demoted = [.. merged.Demoted.UnionBy(running, demoted => demoted.Key)] };
    }

    private static string Settle(string table, MergedRow row, string manager)
    {
        if (table == FleetTables.Recoveries)
        {
            RecoveryRecord?[] places = [ReadRecovery(row.Ours), ReadRecovery(row.Theirs)];
            return FleetJson.Write(KeepSuccess(KeepEnd(ReadRecovery(row.Merged), places), places));
        }

        if (table != FleetTables.Decisions)
        {
            return row.Merged;
        }

        var merged = DropEndedWork(DropOvertaken(KeepPromotion(row), row), row, manager);
        var last = KeepSuccess(merged.LastRecovery, Read(row.Ours).LastRecovery, Read(row.Theirs).LastRecovery);
        return FleetJson.Write(Settled(KeepRunningDemotions(merged with { LastRecovery = last }, row)));
    }

    /// <summary>A manager that took a recovery for abandoned has only guessed. The one that completed it knows.</summary>
    internal static RecoveryRecord? KeepSuccess(RecoveryRecord? merged, params RecoveryRecord?[] places) =>
        merged is { IsAbandoned: true }
            ? Array.Find(places, place => place is { Status: RecoveryStatus.Succeeded } && place.Uid == merged.Uid)
                ?? merged
            : merged;

    /// <summary>A merge by property can take the time of the end from one place, and the status from one that missed it.</summary>
    internal static RecoveryRecord? KeepEnd(RecoveryRecord? merged, params RecoveryRecord?[] places) =>
        merged is { EndedAt: not null, Status: RecoveryStatus.Running }
        && Array.Find(places, place => place is { EndedAt: not null }) is { } ended
            ? ended with
            {
                Acknowledgement = merged.Acknowledgement,
            }
            : merged;

    private static RecoveryRecord? ReadRecovery(string? json) =>
        json is null ? null : FleetJson.Read<RecoveryRecord>(json);

    private static ClusterState Read(string? json) => json is null ? new() : FleetJson.Read<ClusterState>(json);

    // A place that has missed a promotion may have ended an earlier demotion of the server that it replaced.
    private static ClusterState KeepLaterDemotions(
        ClusterState merged,
        ClusterState before,
        ClusterState ours,
        ClusterState theirs
    )
    {
        var later = FindLater(ours, theirs).Concat(FindLater(theirs, ours));
        return merged with { Demoted = [.. merged.Demoted.UnionBy(later, demoted => demoted.Key)] };

        IEnumerable<DemotedInstance> FindLater(ClusterState place, ClusterState other) =>
            place.Term?.Epoch > (other.Term?.Epoch ?? 0) || place.ActiveRecovery?.Epoch > other.Epoch
                ? place.Demoted
                : place.Demoted.Where(demoted => before.Demoted.All(known => known.RecoveryUid != demoted.RecoveryUid));
    }

    // The other place would take a replica that a recovery has left stopped for an operator's choice.
    private static ClusterState KeepInterruptions(ClusterState merged, ClusterState before, ClusterState[] places)
    {
        var stopped = places
            .SelectMany(place => place.Desired.Members)
            .Where(entry => entry.WasInterrupted && before.Desired.Find(entry.Key) is not { WasInterrupted: true })
            .Select(entry => entry.Key)
            .ToHashSet();
        var members = merged.Desired.Members.Select(entry =>
            stopped.Contains(entry.Key) ? entry with { WasInterrupted = true } : entry
        );
        return merged with { Desired = merged.Desired with { Members = [.. members] } };
    }

    // A rival recovery that lost the race ends in doubt, and a demotion of that recovery would never rejoin.
    private static ClusterState KeepWinningDemotions(ClusterState merged, ClusterState before, ClusterState[] places)
    {
        var won = places
            .Where(place => place.LastRecovery is { Status: RecoveryStatus.Succeeded })
            .Where(place => place.LastRecovery!.Uid != before.LastRecovery?.Uid && place.Term?.Key == merged.Term?.Key)
            .SelectMany(place => place.Demoted.Where(demoted => demoted.RecoveryUid == place.LastRecovery!.Uid))
            .ToList();
        return merged with { Demoted = [.. merged.Demoted.Select(PreferWinning)] };

        DemotedInstance PreferWinning(DemotedInstance demoted) =>
            won.Exists(other => other.RecoveryUid == demoted.RecoveryUid)
                ? demoted
                : won.Find(other => other.Key == demoted.Key) ?? demoted;
    }

    private static DemotedInstance PreferJudged(DemotedInstance demoted, List<DemotedInstance> judged) =>
        demoted.WasProtected
            ? demoted
            : judged.Find(other =>
                other.Key == demoted.Key
                && other.Successor == demoted.Successor
                && (other.At - demoted.At).Duration() < SameFailure
            ) ?? demoted;
}
