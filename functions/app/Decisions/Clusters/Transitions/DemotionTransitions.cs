using System.Globalization;
using Ham4Db.Core.Analysis;
using Ham4Db.Core.Planning;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Decisions;

/// <summary>What becomes of demoted primaries. Pure.</summary>
internal static class DemotionTransitions
{
    /// <summary>Takes back the demotions of a recovery that was abandoned.</summary>
    public static ClusterState ReturnRole(ClusterState state, string uid, DateTimeOffset now)
    {
        if (
            state is not { ActiveRecovery: null, LastRecovery: { IsAbandoned: true } left }
            || left.Uid != uid
            || state.Demoted.All(d => d.RecoveryUid != uid || d.IsStranded)
        )
        {
            return state;
        }

        var returned = state with { Demoted = [.. state.Demoted.Where(d => d.RecoveryUid != uid)], Unsettled = null };
        return UnfinishedTransitions.Owe(returned, left.Failed, now);
    }

    /// <summary>Forgets one that has rejoined, with its downtime, or notes why it has not.</summary>
    public static ClusterState ReportRejoin(ClusterState state, RejoinReport report)
    {
        // Such a replica needs the same export and rebuild as its source.
        if (state.FindDemotion(report.DivergedWith) is { } source && state.Demoted.All(d => d.Key != report.Key))
        {
            return state with { Demoted = [.. state.Demoted, source.ExtendTo(report.Key)] };
        }

        var rejoined = report.HasRejoined();
        var downtimes = new Dictionary<string, Downtime>(state.Downtimes);
        if (rejoined)
        {
            downtimes.Remove(FleetTables.RowKey(report.Key));
        }
        return state with
        {
            Downtimes = downtimes,
            Demoted = rejoined
                ? [.. state.Demoted.Where(d => d.Key != report.Key)]
                : [.. state.Demoted.Select(d => d.Key == report.Key ? Tried(d, report) : d)],
        };
    }

    /// <summary>Notes that a demoted primary was seen read-only or stopped.</summary>
    public static ClusterState ConfirmFence(ClusterState state, InstanceKey key) =>
        state with
        {
            Demoted = [.. state.Demoted.Select(d => d.Key == key ? d with { IsUnfenced = false } : d)],
        };

    /// <summary>The decisions after an operator has removed a former primary.</summary>
    public static ClusterState Forget(ClusterState state, InstanceKey key) =>
        state with
        {
            Demoted = [.. state.Demoted.Select(d => d.Key == key ? d with { IsForgotten = true } : d)],
        };

    /// <summary>The recovery without its warning that the old primary is not fenced.</summary>
    public static RecoveryRecord ConfirmFence(RecoveryRecord recovery, InstanceKey key) =>
        recovery with
        {
            Errors = [.. recovery.Errors.Where(error => error != RecoveryRecord.Unfenced(key))],
        };

    /// <summary>The recovery with the loss that its old primary revealed when it returned.</summary>
    public static RecoveryRecord CorrectLoss(
        RecoveryRecord recovery,
        RejoinReport report,
        bool wasProtected = false,
        bool wasStale = false
    )
    {
        // The servers of a lost site return in any order, and a replica may have only a part of the loss.
        if (
            recovery.Plan is not { } plan
            || (plan.Loss.Correction is { } known && Measure(report.Lost).CompareTo(Measure(known)) <= 0)
        )
        {
            return recovery;
        }

        // In a protected cluster every commit waits for a replica of its site. No client has seen these succeed, unless
        // the election went ahead without such a replica.
        if (wasProtected && !report.WroteAlone && plan is not { Kind: RecoveryKind.DeadPrimary, Site: not null })
        {
            var found = plan.Loss.Verdict is null or LossVerdict.None
                ? plan.Loss with
                {
                    Description =
                        $"No acknowledged commit was lost. {report.Lost} on {report.Key} never got an acknowledgment.",
                }
                : plan.Loss with
                {
                    Correction = report.Lost,
                    Description =
                        $"The new primary lacks {report.Lost} of {report.Key}, which clients may have seen succeed.",
                };
            return recovery with { Plan = plan with { Loss = found } };
        }

        // A primary that waited for its replicas usually dies with commits that no client has been told of.
        var wasWaiting =
            (
                plan is { Loss.Verdict: LossVerdict.None, Site: null }
                || (wasStale && plan.Loss.Verdict == LossVerdict.Possible)
            )
            && recovery.Kind == RecoveryKind.DeadPrimary
            && !report.WroteAlone;

        var loss = plan.Loss with
        {
            Correction = report.Lost,
            Verdict = wasWaiting ? LossVerdict.Possible : LossVerdict.Known,
            MissingGtidSet = report.ErrantGtidSet ?? plan.Loss.MissingGtidSet,
            Description = wasWaiting
                ? $"The new primary lacks {report.Lost} of {report.Key}, which no client saw succeed unless that server had stopped waiting for its replicas."
                : $"{report.Lost} lost: found on {report.Key} when it returned, and missing on the new primary.",
        };
        if (SwitchoverRules.BlocksCommits(plan))
        {
            loss = loss with
            {
                Verdict = LossVerdict.Possible,
                Description = SwitchoverRules.DescribeLateCommits(report.Key),
            };
        }

        return recovery with
        {
            Plan = plan with { Loss = loss },
        };
    }

    /// <summary>The failover without its doubt, because its old primary has returned with nothing of its own.</summary>
    public static RecoveryRecord RuleOutLoss(RecoveryRecord recovery, InstanceKey returned)
    {
        // A primary that was replaced for its stale data no longer shows what it had committed.
        if (
            recovery
                is not {
                    Kind: RecoveryKind.DeadPrimary,
                    Plan: { FilteredBy: null, Loss: { Verdict: LossVerdict.Possible, Correction: null } } plan
                }
            || recovery.Code == AnalysisCode.OutdatedPrimary
            || recovery.Failed != returned
        )
        {
            return recovery;
        }

        var description =
            $"Nothing was lost: {returned} has returned, and the new primary has all of its transactions.";
        return recovery with
        {
            Plan = plan with { Loss = plan.Loss with { Verdict = LossVerdict.None, Description = description } },
        };
    }

    /// <summary>Ends the demotion of a server under a new epoch, unless anything was decided since the facts were checked.</summary>
    public static ClusterState AcceptPrimary(ClusterState state, AcceptPrimary accept, DateTimeOffset now)
    {
        var isQuiet = state is { ActiveRecovery: null, ActiveOperation: null } && state.Epoch == accept.Epoch;
        if (!isQuiet || state.Demoted.FirstOrDefault(d => d.Key == accept.Key) is not { } demotion)
        {
            return state;
        }

        var displaced = accept.Displaced.Select(key => new DemotedInstance
        {
            Key = key,
            RecoveryUid = demotion.RecoveryUid,
            At = now,
            Successor = accept.Key,
            PromotedAt = accept.ExecutedGtidSet,
        });
        var row = FleetTables.RowKey(accept.Key);
        return state with
        {
            Epoch = state.Epoch + 1,
            Term = new Term(accept.Key, now)
            {
                Epoch = state.Epoch + 1,
                DataEpoch = state.Term?.DataEpoch ?? 0,
                IsProtected = state.Term is { IsProtected: true },
            },
            Demoted = [.. state.Demoted.Where(d => d.Key != accept.Key), .. displaced],
            Downtimes = state
                .Downtimes.Where(d => d.Key != row || d.Value.Reason != Downtime.LostInRecovery)
                .ToDictionary(),
        };
    }

    /// <summary>Notes that its own transactions may be discarded.</summary>
    public static ClusterState ApproveRejoin(ClusterState state, ApproveRejoin approval) =>
        state with
        {
            Demoted =
            [
                .. state.Demoted.Select(d =>
                    d.Key == approval.Key
                        ? d with
                        {
                            ApprovalUid = approval.Uid,
                            IsApprovalForced = approval.IsForced,
                            AwaitsDecision = false,
                        }
                        : d
                ),
            ],
        };

    // A server whose transactions could not be counted reports bytes of WAL, or only that something is lost.
    private static (bool IsCounted, long Amount) Measure(string lost) =>
        lost.Split(' ') is [var number, var unit, ..]
        && long.TryParse(number, CultureInfo.InvariantCulture, out var amount)
            ? (unit.StartsWith("transaction", StringComparison.Ordinal), amount)
            : default;

    // A decision is for what was shown: if it came to nothing, the next one is another.
    private static DemotedInstance Tried(DemotedInstance demoted, RejoinReport report) =>
        demoted with
        {
            Problem = report.Problem,
            ErrantGtidSet = report.ErrantGtidSet,
            OwnLog = report.OwnLog,
            IsBegun = report.IsBegun,
            MayHaveCommitted =
                demoted.MayHaveCommitted || report.MayHoldLastCopy || (report.WroteAlone && report.Lost.Length > 0),
            AwaitsDecision = report.AwaitsDecision,
            ApprovalUid = report.AwaitsDecision ? "" : demoted.ApprovalUid,
        };
}
