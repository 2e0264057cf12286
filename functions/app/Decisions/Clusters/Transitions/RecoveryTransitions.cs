using Ham4Db.Core.Planning;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Decisions;

/// <summary>What a recovery changes in a cluster's state, from its opening to its acknowledgement. Pure.</summary>
internal static class RecoveryTransitions
{
    /// <summary>Opens a recovery under a new epoch, or notes in the state why it is blocked.</summary>
    public static ClusterState Open(
        ClusterState state,
        OpenRecovery open,
        GlobalSwitch global,
        DecidingManager manager,
        Ham4DbOptions options,
        DateTimeOffset now
    )
    {
        var request = open.Request;
        if (request.TakesOverFrom.Length > 0)
        {
            return TakeOver(state, request, manager, now);
        }
        if (state.ActiveRecovery?.Uid == open.Uid)
        {
            return state;
        }

        if (options.Pauses.Find(TermCopy.MembersOf(state).Append(request.Primary)) is not null)
        {
            return state with
            {
                Block = new BlockedRecovery(request.Primary, request.Code, ObserveOnly.Paused, "", now, Until: null),
            };
        }

        if (request.IsResumed)
        {
            return Resume(state, request, manager, now);
        }
        if (
            request.ClusterId != RecoveryRequest.SelfTestClusterId
            && ObserveOnly.Applies(options, request.ClusterName, request.ClusterAlias)
        )
        {
            return state with
            {
                Block = new BlockedRecovery(request.Primary, request.Code, ObserveOnly.Reason, "", now, Until: null),
            };
        }

        state = OperationGate.Abandon(
            RecoveryGate.Abandon(
                state,
                request,
                IsRunBy(state, manager.Opened.Uid, manager.Name) ? manager.Opened.Uid : "",
                now
            ),
            ownUid: "",
            now
        );
        if (RecoveryGate.Refuse(state, request, global, BlockPeriod(options), now) is { } block)
        {
            return state with { Block = block };
        }

        // What an operator requests can belong to an incident, but begins none.
        var incident =
            request.IsForced && state.FindIncident(now) is null
                ? null
                : IncidentTransitions.Extend(state, request.ClusterId, now);
        var recovery = new RecoveryRecord
        {
            IncidentId = incident?.Id,
            Uid = open.Uid,
            ClusterId = request.ClusterId,
            ClusterName = request.ClusterName,
            ClusterAlias = request.ClusterAlias,
            Epoch = SiteTransitions.NextEpoch(state, request),
            Kind = request.Kind,
            Code = request.Code,
            Failed = request.Primary,
            Replicas = request.Replicas,
            Actor = request.Actor,
            Command = request.Command,
            IsForced = request.IsForced,
            NoticedAt = request.NoticedAt,
            StartedAt = open.At,
        };
        return OperationGate.Supersede(state, open.Uid, now) with
        {
            Epoch = recovery.Epoch,
            Incident = incident ?? state.Incident,
            ActiveRecovery = recovery,
            Work = new ManagerWork(open.Uid, manager.Name) { Request = request },
            Block = null,
        };
    }

    /// <summary>Notes the plan of the active recovery, and marks the old primary and failed candidates as demoted.</summary>
    public static ClusterState BeginPromotion(
        ClusterState state,
        BeginPromotion begin,
        DateTimeOffset now,
        ClockMark? clock = null
    )
    {
        var plan = begin.Plan;
        if (state.HoldsElections())
        {
            return state with { ActiveRecovery = state.ActiveRecovery! with { Plan = plan } };
        }

        // A repeated request finds the promotion done, and must not replace what is known about its old primary.
        var earlier = state.Demoted.FirstOrDefault(d =>
            d.Key == plan.OldPrimary && d.Successor == plan.Candidate && d.Moved.Count > 0
        );
        return state with
        {
            ActiveRecovery = state.ActiveRecovery! with { Plan = plan },
            // What an operator changed on the old primary a moment ago can no longer be learned from the new one.
            Desired =
                begin.Desired is { } desired
                && desired.Revision == state.Desired.Revision
                && state.ActiveRecovery!.Plan is null
                    ? desired with
                    {
                        Revision = state.Desired.Revision + 1,
                    }
                    : state.Desired,
            Demoted =
            [
                .. state.Demoted.Where(d =>
                    d.Key != plan.OldPrimary && d.Key != plan.Candidate && !begin.FailedCandidates.Contains(d.Key)
                ),
                earlier
                    ?? Demote(plan.OldPrimary, begin.OldPrimaryServerId) with
                    {
                        WasLossless = begin.WasLossless,
                        IsUnfenced = begin.IsUnfenced,
                        FilteredBy = plan.FilteredBy,
                        ProcessStartedAt = state.Work?.Request?.Process?.StartedAt,
                    },
                .. begin.FailedCandidates.Select(key => Demote(key, "")),
            ],
        };

        DemotedInstance Demote(InstanceKey key, string serverId) =>
            new()
            {
                Key = key,
                ServerId = serverId,
                RecoveryUid = begin.Uid,
                At = now,
                Clock = clock,
                LostItsSite = plan is { Kind: RecoveryKind.DeadPrimary, Site: not null },
                Successor = plan.Candidate,
                PromotedAt = plan.Steps.FirstOrDefault(s => s.Kind == PlanStepKind.WaitForApply)?.GtidSet ?? "",
            };
    }

    /// <summary>Ends the active recovery.</summary>
    public static ClusterState Close(
        ClusterState state,
        RecoveryOutcome outcome,
        Ham4DbOptions options,
        DateTimeOffset now
    )
    {
        state = outcome.Elected is { } elected
            ? ElectionTransitions.Follow(state, elected, now)
            : SiteTransitions.DemoteLostSite(state, outcome);
        var active = state.ActiveRecovery!;
        var closed = active with
        {
            EndedAt = now,
            Status = outcome.IsSuccessful ? RecoveryStatus.Succeeded : RecoveryStatus.Failed,
            Successor = outcome.Successor,
            Plan = CorrectedPlan(active, outcome),
            LostReplicas = outcome.LostReplicas,
            Errors = [.. outcome.Errors, .. UnconfirmedFences(state, outcome)],
        };
        return state with
        {
            ActiveRecovery = null,
            LastRecovery = closed,
            Incident = closed.IncidentId is null
                ? state.Incident
                : IncidentTransitions.Extend(state, closed.ClusterId, now),
            RecentRecoveries =
            [
                closed.AsRecent(closed.Status) with
                {
                    Pause = RecoveryGate.PauseAfter(state, closed, options),
                },
                .. RecoveryGate.Recent(state, BlockPeriod(options), now),
            ],
            FormerAlias =
                closed.Kind.ChangesPrimary()
                && closed.Successor is not null
                && ClusterAlias.Configured(closed.ClusterName, options) is { Length: > 0 } alias
                    ? alias
                    : state.FormerAlias,
            Term = TermAfter(state, closed, now),
            Desired =
                closed.Kind.ChangesPrimary() && closed.Successor is not null && !state.HoldsElections()
                    ? state.Desired.AfterPromotion().WithDemoted(closed.Failed)
                    : state.Desired,
            Announced = outcome.IsSuccessful
                ? [.. state.Announced.Where(d => d.Instance != closed.Failed)]
                : state.Announced,
            Downtimes =
                outcome.IsSuccessful && closed.Kind.ChangesPrimary()
                    ? LostInstances.After(state, outcome, options, now)
                    : state.Downtimes,
            Demoted =
                state.HoldsElections() ? state.Demoted
                : outcome.IsSuccessful || outcome.StaysDemoted
                    ?
                    [
                        .. state.Demoted.Select(d =>
                            d.RecoveryUid == active.Uid
                                ? d with
                                {
                                    Moved = MovedBy(closed),
                                    MayHaveCommitted =
                                        d.MayHaveCommitted || MayLeaveCommits(closed, state.Desired.Placement),
                                    PromotedAtXid = outcome.PromotedAtXid,
                                    ReturnedStale = outcome.ReturnedStale && d.Key == active.Failed,
                                }
                                : d
                        ),
                    ]
                : [.. state.Demoted.Where(d => d.RecoveryUid != active.Uid || d.IsStranded)],

            // A success is the all-clear for its server. The end of any other finding has yet to be told.
            Detections = [.. state.Detections.Where(d => !outcome.IsSuccessful || d.Instance != closed.Failed)],
        };
    }

    /// <summary>Lifts the block that a recovery put on further automatic ones.</summary>
    public static ClusterState Acknowledge(ClusterState state, RecoveryRecord acknowledged) =>
        state with
        {
            LastRecovery = state.LastRecovery?.Uid == acknowledged.Uid ? acknowledged : state.LastRecovery,
            RecentRecoveries = [.. state.RecentRecoveries.Where(r => r.Uid != acknowledged.Uid)],
            Announced = [.. state.Announced.Where(d => d.Instance != acknowledged.Failed)],
            Block = null,
        };

    /// <summary>How far a recovery had come before; null unless it was taken over or resumed with a plan.</summary>
    public static RecoverySoFar? SoFar(ClusterState state, RecoveryRecord active) =>
        state.Work is { Handovers: > 0 } or { Request.IsResumed: true } && active.Plan is { } plan
            ? new RecoverySoFar(
                plan,
                [
                    .. state
                        .Demoted.Where(d => d.RecoveryUid == active.Uid && d.Key != plan.OldPrimary)
                        .Select(d => d.Key),
                ],
                active.IsBeingUndone
            )
            : null;

    /// <summary>Whether a recovery is active and a manager's: another may have taken it over while that one was thought to be gone.</summary>
    public static bool IsRunBy(ClusterState state, string uid, string manager) =>
        state.ActiveRecovery?.Uid == uid && (state.Work is not { } work || work.Uid != uid || work.IsOf(manager));

    private static ClusterState Resume(
        ClusterState state,
        RecoveryRequest request,
        DecidingManager manager,
        DateTimeOffset now
    )
    {
        if (
            state.ActiveRecovery is not null
            || state.FindUnsettled()?.Recovery is not { } recovery
            || recovery.Uid != request.Uid
        )
        {
            var reason = $"Recovery {request.Uid} has ended.";
            return state with
            {
                Block = new BlockedRecovery(request.Primary, request.Code, reason, request.Uid, now, Until: null),
            };
        }

        return OperationGate.Supersede(state, request.Uid, now) with
        {
            Epoch = state.Epoch + 1,
            ActiveRecovery = recovery with
            {
                Epoch = state.Epoch + 1,
                IsBeingUndone = request.IsUndone,
                EndedAt = null,
                Status = RecoveryStatus.Running,
                Errors = [],
            },
            Work = new ManagerWork(request.Uid, manager.Name) { Request = request },
            RecentRecoveries = [.. state.RecentRecoveries.Where(recent => recent.Uid != request.Uid)],
            Block = null,
        };
    }

    private static Term? TermAfter(ClusterState state, RecoveryRecord closed, DateTimeOffset now)
    {
        if (closed.Successor is not { } successor || state.HoldsElections())
        {
            return state.Term;
        }

        var process = closed.Plan?.CandidateStartedAt;
        if (closed.Kind.ChangesPrimary())
        {
            return new Term(successor, now)
            {
                Epoch = closed.Epoch,
                DataEpoch = state.Term?.DataEpoch ?? 0,
                Process = process,

                IsProtected = state.Term is { IsProtected: true },
            };
        }

        return closed.Kind == RecoveryKind.ReadOnlyPrimary && state.Term is { } term && term.Key == successor
            ? term with
            {
                Process = process,
                IsClosed = false,
                OwedSince = null,
            }
            : state.Term;
    }

    // The new epoch stops the other manager before its next change, should it live after all.
    private static ClusterState TakeOver(
        ClusterState state,
        RecoveryRequest request,
        DecidingManager manager,
        DateTimeOffset now
    )
    {
        ClusterState Refuse(ClusterState left, string reason) =>
            left with
            {
                Block = new BlockedRecovery(request.Primary, request.Code, reason, request.Uid, now, Until: null),
            };

        if (
            state is not { ActiveRecovery: { } active, Work: { } work }
            || active.Uid != request.Uid
            || work.Uid != request.Uid
        )
        {
            return Refuse(state, $"Recovery {request.Uid} has ended.");
        }
        if (work.Manager == manager.Name)
        {
            return state;
        }
        if (work.Manager != request.TakesOverFrom)
        {
            return Refuse(state, $"Manager {work.Manager} resumes recovery {request.Uid}.");
        }
        // What is known of it without the store may be long out of date.
        if (work.Handovers == ManagerWork.MostHandovers || manager.IsDetached)
        {
            return Refuse(
                RecoveryGate.EndLeft(state, active, now),
                $"Recovery {request.Uid} was abandoned by its manager and is closed; the next recovery starts from the beginning."
            );
        }
        return state with
        {
            Epoch = state.Epoch + 1,
            ActiveRecovery = active with { Epoch = state.Epoch + 1 },
            Work = work with { Manager = manager.Name, Handovers = work.Handovers + 1 },
        };
    }

    private static TimeSpan BlockPeriod(Ham4DbOptions options) =>
        TimeSpan.FromSeconds(options.RecoveryPeriodBlockSeconds);

    private static InstanceKey[] MovedBy(RecoveryRecord closed)
    {
        if (closed is not { Successor: { } successor, Plan: { } plan })
        {
            return [];
        }

        var repointed = plan.Steps.Where(s => s.Kind == PlanStepKind.Repoint).Select(s => s.Target);
        return [successor, .. repointed.Except(closed.LostReplicas)];
    }

    // The rejoin within a takeover reports to the entity directly, so the stored plan may know more than the outcome.
    private static RecoveryPlan? CorrectedPlan(RecoveryRecord active, RecoveryOutcome outcome) =>
        active.Plan?.Loss.Correction is null ? outcome.Plan ?? active.Plan : active.Plan;

    private static IEnumerable<string> UnconfirmedFences(ClusterState state, RecoveryOutcome outcome) =>
        state
            .Demoted.Where(d => d.IsUnfenced && d.RecoveryUid == outcome.Uid)
            .Where(_ => outcome.IsSuccessful || outcome.StaysDemoted)
            .Select(d => RecoveryRecord.Unfenced(d.Key));

    private static bool MayLeaveCommits(RecoveryRecord closed, Placement? placement) =>
        closed.Plan?.Loss.Verdict != LossVerdict.None
        || closed.LostReplicas.Any(replica => placement?.Excludes(replica, closed.Failed) != true);
}
