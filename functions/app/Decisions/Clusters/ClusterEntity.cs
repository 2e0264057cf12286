using Ham4Db.Core;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Events;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Decisions;

/// <summary>
/// The single writer of a cluster's decisions. They are kept in the store, where all managers read them, and each is written only on top of what it
/// was made from: of two deployments that share a store and decide concurrently, one succeeds and the other decides again from the new state.
/// Every operation may run twice with the same input and ends in the same state, wherever the process died in the first run.
/// </summary>
public sealed partial class ClusterEntity(
    FleetStore store,
    ClusterOutbox outbox,
    DetectionHooks detectionHooks,
    ManagerHeartbeats managers,
    Ham4DbOptions options,
    TimeProvider time,
    ILogger<ClusterEntity> logger
) : TaskEntity<ClusterEntityState>
{
    private const string Replaced = "The request stalled and was dropped. Submit it again.";

    private DurableKey Key => DurableKey.Parse(Context.Id.Key);

    private DateTimeOffset Now => time.GetUtcNow();

    private DecidingManager Manager => new(managers.Name, managers.IsShared, store.DetachedSince is not null, State);

    /// <summary>Runs operations.</summary>
    [Function(DurableNames.ClusterEntity)]
    public static Task DispatchAsync([EntityTrigger] TaskEntityDispatcher dispatcher) =>
        dispatcher.DispatchAsync<ClusterEntity>();

    /// <summary>Gives the right to recover the cluster, with a new epoch, or says why not.</summary>
    public async Task<OpenRecoveryResult> OpenRecovery(OpenRecovery open)
    {
        if (!open.Request.IsResumed && await WhyNotOpenAsync(open.Uid, state => state.ActiveRecovery?.Uid) is { } over)
        {
            return new OpenRecoveryResult(IsAccepted: false, Epoch: 0, over);
        }
        var global = await store.GlobalSwitch.GetAsync(CancellationToken.None);
        OperationRecord? superseded = null;
        var state = await DecideAsync(async state =>
        {
            var opened = IsReplaced(state)
                ? state
                : RecoveryTransitions.Open(state, open, global, Manager, options, Now);
            superseded = opened.LastOperation?.Uid == state.LastOperation?.Uid ? null : opened.LastOperation;
            return opened.LastRecovery is { IsAbandoned: true } left && left.Uid == state.ActiveRecovery?.Uid
                ? opened with
                {
                    Outbox = await outbox.AppendAsync(state, left),
                }
                : opened;
        });
        if (IsReplaced(state))
        {
            await RefuseAcceptedAsync(open.Uid, Replaced);
            return new OpenRecoveryResult(IsAccepted: false, state.Epoch, Replaced);
        }

        await SaveEndedAsync(superseded);
        if (state.LastRecovery is { IsAbandoned: true } abandoned)
        {
            await SaveAbandonedAsync(abandoned);
        }

        // The local copy lacks the steps that the other manager recorded in its own.
        if (open.Request.TakesOverFrom.Length > 0 && store.DetachedSince is not null)
        {
            await PresumeStepsAsync(state);
        }

        var isTaken = open.Request.TakesOverFrom.Length == 0 || state.Work?.Manager == managers.Name;
        if (state.ActiveRecovery is not { } active || active.Uid != open.Uid || !isTaken)
        {
            await RefuseAcceptedAsync(open.Uid, state.Block!.Reason);
            return new OpenRecoveryResult(IsAccepted: false, state.Epoch, state.Block.Reason);
        }

        await RecordAsync(active);
        await OpenAcceptedAsync(open.Uid, active.StartedAt);
        State = State with { Uid = open.Uid };
        return new OpenRecoveryResult(IsAccepted: true, active.Epoch, "")
        {
            AsksFirst = outbox.RequiresApproval(active),
            RunsPreHooks = RecoveryHooks.Precede(options, open.Request),
            RunsPostHooks = RecoveryHooks.Follow(options, open.Request),
            SoFar = RecoveryTransitions.SoFar(state, active),
            HoldsElections = state.HoldsElections(),
        };
    }

    /// <summary>Says why a recovery that is needed is not even asked for.</summary>
    public Task Refuse(BlockedRecovery block) => DecideAsync(state => state with { Block = block });

    /// <summary>Marks the old primary as demoted: from now on it is made read-only wherever it shows up.</summary>
    /// <returns>False when the recovery is no longer the active one.</returns>
    public async Task<bool> BeginPromotion(BeginPromotion begin)
    {
        var decided = await DecideAsync(state =>
            IsOurs(state, begin.Uid)
                ? RecoveryTransitions.BeginPromotion(state, begin, Now, time.GetClockMark())
                : state
        );
        return IsOurs(decided, begin.Uid);
    }

    /// <summary>Marks the recovery as one that is undone: the old primary is not made read-only any more while it is made writable again.</summary>
    public async Task BeginUndo(string uid) =>
        await DecideAsync(state =>
            IsOurs(state, uid)
                ? state with
                {
                    ActiveRecovery = state.ActiveRecovery! with { IsBeingUndone = true },
                }
                : state
        );

    /// <summary>Ends a recovery that its orchestration left open when it ended. One of another deployment stays as it is: its orchestration is not known here.</summary>
    public async Task AbandonRecovery(string uid)
    {
        var state = await DecideAsync(async state =>
        {
            // A restored store can name this manager's work although its runtime knows nothing of it.
            var isKnown = uid == State.Uid || (store.IsPrivate && state.Work?.Uid == uid);
            if (state.ActiveRecovery is not { } active || !isKnown || !IsOurs(state, uid))
            {
                return state;
            }
            var ended = RecoveryGate.EndLeft(state, active, Now);

            return ended with
            {
                Outbox = await outbox.AppendAsync(state, ended.LastRecovery!),
            };
        });
        if (state.LastRecovery is { IsAbandoned: true } left && left.Uid == uid)
        {
            await SaveAbandonedAsync(left);
        }
    }

    /// <summary>Gives the role back to a primary whose recovery was abandoned before it promoted another server.</summary>
    public async Task ReturnRole(string uid) =>
        await DecideAsync(state => DemotionTransitions.ReturnRole(state, uid, Now));

    /// <summary>Ends a recovery.</summary>
    public async Task CloseRecovery(RecoveryOutcome outcome)
    {
        RecoveryRecord? ended = null;
        RecoveryRecord? displaced = null;
        var decided = await DecideAsync(async state =>
        {
            ended = null;
            var isOurs = IsOurs(state, outcome.Uid);
            displaced ??= await FindDisplacedAsync(state, outcome);
            if (!isOurs && displaced is null)
            {
                return state;
            }

            var recovery = isOurs ? state.ActiveRecovery! : displaced!;
            var closed = RecoveryTransitions.Close(state with { ActiveRecovery = recovery }, outcome, options, Now);
            var steps = await store.Steps.ListAsync(outcome.Uid, CancellationToken.None);
            closed = UnfinishedTransitions.AfterClose(closed, recovery, outcome, steps, Now);
            ended = closed.LastRecovery!;
            await store.Steps.EndInterruptedAsync(ended.Uid, ended.EndedAt!.Value, CancellationToken.None);
            await RecordAsync(ended);

            // A displaced recovery changes decisions only if it did the work and nothing newer has begun.
            var decides = isOurs || (outcome.IsSuccessful && recovery.Epoch == state.Epoch);
            if (!decides)
            {
                var corrected = state.LastRecovery?.Uid == ended.Uid ? state with { LastRecovery = ended } : state;
                return UnfinishedTransitions.AfterDisplacement(corrected, steps);
            }

            return closed with
            {
                ActiveRecovery = isOurs ? null : state.ActiveRecovery,
                Outbox = await outbox.AppendAsync(state, ended),
            };
        });
        if (ended is not null && ended.ClusterId != RecoveryRequest.SelfTestClusterId)
        {
            OutcomeLog.Write(logger, ended);
            var message = $"Recovery {ended.Uid} {OutcomeLog.Describe(ended)}";
            await store.Audit.AddAsync(
                new AuditRecord(
                    ended.EndedAt!.Value,
                    "recovery-ended",
                    ended.ClusterId,
                    ended.Failed,
                    ended.Actor,
                    message
                ),
                CancellationToken.None
            );
        }

        if (ended is not null && RecoverySpans.AreWanted(ended))
        {
            RecoverySpans.Write(ended, await store.Steps.ListAsync(ended.Uid, CancellationToken.None));
        }
    }

    /// <summary>Says how the rejoin of a demoted primary went.</summary>
    public async Task ReportRejoin(RejoinReport report) =>
        await DecideAsync(async state =>
        {
            var demoted = state.Demoted.FirstOrDefault(d => d.Key == report.Key);
            if (demoted is not null && !report.HasRejoined() && report.Problem != demoted.Problem)
            {
                OutcomeLog.NotRejoined(logger, report.Problem);
            }
            if (demoted is not null && report.HasRejoined())
            {
                await store.Steps.EndInterruptedAsync(demoted.RecoveryUid, Now, CancellationToken.None);
            }

            // Whatever a rejoin finds out, it has made the server read-only or stopped it first.
            if (report.HasRejoined() || report.ErrantGtidSet is not null || report.IsBegun)
            {
                state = await ConfirmFenceAsync(state, report.Key);
            }

            if (demoted is not null && report.Lost.Length > 0)
            {
                state = await AmendAsync(state, demoted.RecoveryUid, r =>
                    DemotionTransitions.CorrectLoss(r, report, demoted.WasProtected, demoted.WasStale)
                );
            }

            if (demoted is not null && SiteTransitions.FindProofOfNoLoss(state, demoted, report) is { } intact)
            {
                state = await AmendAsync(state, demoted.RecoveryUid, r => DemotionTransitions.RuleOutLoss(r, intact));
                state = RecoveryGate.Reconsider(state, options);
            }

            state = demoted is null ? state : SiteTransitions.PassOnProof(state, demoted, report);
            return DemotionTransitions.ReportRejoin(state, report);
        });

    /// <summary>Notes that a demoted primary, which could not be fenced at the time, accepts no writes now.</summary>
    public async Task ConfirmFence(InstanceKey key) => await DecideAsync(state => ConfirmFenceAsync(state, key));

    /// <summary>Notes that an operator has removed a former primary from the cluster.</summary>
    /// <returns>Whether the server is demoted.</returns>
    public async Task<bool> ForgetDemoted(InstanceKey key)
    {
        var decided = await DecideAsync(state => DemotionTransitions.Forget(state, key));
        return decided.Demoted.Any(demoted => demoted.Key == key);
    }

    /// <summary>Ends the demotion of a server that is the primary again.</summary>
    /// <returns>False if it is still demoted, because the cluster has changed since the facts were checked.</returns>
    public async Task<bool> AcceptPrimary(AcceptPrimary accept)
    {
        var decided = await DecideAsync(state => DemotionTransitions.AcceptPrimary(state, accept, Now));
        return decided.Demoted.All(d => d.Key != accept.Key);
    }

    /// <summary>Lets a demoted primary be set back, whatever it alone has.</summary>
    /// <returns>Whether there is one of that address.</returns>
    public async Task<bool> ApproveRejoin(ApproveRejoin approval)
    {
        var decided = await DecideAsync(state => DemotionTransitions.ApproveRejoin(state, approval));
        return decided.Demoted.Any(d => d.Key == approval.Key);
    }

    /// <summary>Registers findings, each once for as long as it is seen, and announces those that were not announced a while ago.</summary>
    public async Task Detect(IReadOnlyList<Detection> seen)
    {
        List<Detection> announced = [];
        var decided = await DecideAsync(async state =>
        {
            (var detected, announced) = DetectionTransitions.Detect(
                state,
                Key.ClusterId,
                seen,
                TimeSpan.FromMinutes(options.FailureDetectionPeriodBlockMinutes),
                Now
            );
            var (events, detections) = await outbox.AppendAsync(
                Key.ClusterId,
                state with
                {
                    Incident = detected.Incident,
                },
                detected.Detections,
                announced
            );
            return detected with { Outbox = events, Detections = detections };
        });
        detectionHooks.Start(Key.ClusterId, decided, announced);
        foreach (var detection in announced)
        {
            await store.Detections.SaveAsync(new DetectionRecord(Key.ClusterId, detection), CancellationToken.None);
            await store.Audit.AddAsync(
                new AuditRecord(
                    detection.At,
                    "failure-detected",
                    Key.ClusterId,
                    detection.Instance,
                    RecoveryRequest.AutomaticActor,
                    $"{detection.Code}: {detection.Description}"
                ),
                CancellationToken.None
            );
        }
    }

    /// <summary>Acknowledges ended recoveries; ends the block on further automatic ones.</summary>
    /// <returns>How many were acknowledged.</returns>
    public async Task<int> Acknowledge(AcknowledgeRecovery acknowledge)
    {
        var count = 0;
        await DecideAsync(async state =>
        {
            count = 0;
            var meant =
                acknowledge.Uid.Length == 0 || acknowledge.Uid == state.LastRecovery?.Uid
                    ? state.LastRecovery
                    : await store.Recoveries.FindAsync(acknowledge.Uid, CancellationToken.None);
            if (meant is not { Acknowledgement: null, EndedAt: not null } || meant.ClusterId != Key.ClusterId)
            {
                return state;
            }
            var acknowledged = meant with { Acknowledgement = acknowledge.Acknowledgement };
            await store.Recoveries.SaveAsync(acknowledged, CancellationToken.None);
            count = 1;
            return RecoveryTransitions.Acknowledge(state, acknowledged);
        });
        return count;
    }

    /// <summary>Switches automatic recoveries of this cluster off or on.</summary>
    public async Task SetRecoveriesDisabled(bool disabled) =>
        await DecideAsync(state => state with { AreRecoveriesDisabled = disabled });

    /// <summary>Changes settings of this cluster.</summary>
    /// <returns>False when they are others than those that were to be replaced.</returns>
    public async Task<bool> ChangeSettings(ChangeSettings change)
    {
        var decided = await DecideAsync(state =>
            ClusterSettings.Of(state) == change.Instead
                ? state with
                {
                    AliasOverride = change.Settings.Alias,
                    AreRecoveriesDisabled = change.Settings.AreRecoveriesDisabled,
                }
                : state
        );
        return ClusterSettings.Of(decided) == change.Settings;
    }

    /// <summary>Replaces the desired state.</summary>
    /// <returns>False if the cluster or its desired state has changed since it was observed.</returns>
    public Task<bool> SetDesiredState(SetDesiredState change) =>
        ApplyAsync(state => change.AppliesTo(state) ? (change.ApplyTo(state), true) : (state, false));

    /// <summary>Tells webhooks of a verdict, unless it is the one that they were last told of.</summary>
    public async Task AnnounceHealth(HealthAnnouncement announcement) =>
        await DecideAsync(state =>
            state.AnnouncedHealth == announcement.State
                ? state
                : state with
                {
                    AnnouncedHealth = announcement.State,
                    Outbox = [.. state.Outbox, announcement.Event],
                }
        );

    /// <summary>Tells webhooks that protection is lost or back, unless they know.</summary>
    public async Task AnnounceProtection(HookEvent hook) =>
        await DecideAsync(state =>
            state.IsUnprotectedAnnounced == (hook.Point == HookPoint.ProtectionLost)
                ? state
                : state with
                {
                    IsUnprotectedAnnounced = !state.IsUnprotectedAnnounced,
                    Outbox = [.. state.Outbox, hook],
                }
        );

    /// <summary>Gives the cluster an alias that is stronger than any other; an empty one ends that.</summary>
    public async Task SetAlias(string alias) => await DecideAsync(state => state with { AliasOverride = alias });

    /// <inheritdoc/>
    protected override ClusterEntityState InitializeState(TaskEntityOperation entityOperation) => new("");

    // The self-test is not a real recovery.
    private Task RecordAsync(RecoveryRecord recovery) =>
        recovery.ClusterId == RecoveryRequest.SelfTestClusterId
            ? Task.CompletedTask
            : store.Recoveries.SaveAsync(recovery, CancellationToken.None);

    private async Task<ClusterState> ConfirmFenceAsync(ClusterState state, InstanceKey key)
    {
        if (state.Demoted.FirstOrDefault(d => d.Key == key && d.IsUnfenced) is not { } demoted)
        {
            return state;
        }

        var now = Now;
        var step = new RecoveryStepRecord(
            demoted.RecoveryUid,
            RecoveryTimeline.ConfirmFence,
            key,
            $"{key} no longer accepts writes.",
            now,
            now,
            Error: ""
        );
        await store.Steps.SaveAsync(step, CancellationToken.None);
        var amended = await AmendAsync(state, demoted.RecoveryUid, r => DemotionTransitions.ConfirmFence(r, key));
        return DemotionTransitions.ConfirmFence(amended, key);
    }

    /// <summary>Adds later facts to a recovery, in its own row and where the state holds a copy of it.</summary>
    private async Task<ClusterState> AmendAsync(
        ClusterState state,
        string uid,
        Func<RecoveryRecord, RecoveryRecord> amend
    )
    {
        if (state.ActiveRecovery?.Uid == uid)
        {
            return state with { ActiveRecovery = amend(state.ActiveRecovery) };
        }

        var isLast = state.LastRecovery?.Uid == uid;
        var recovery = isLast ? state.LastRecovery : await store.Recoveries.FindAsync(uid, CancellationToken.None);
        if (recovery is null)
        {
            return state;
        }

        var amended = amend(recovery);
        await RecordAsync(amended);
        return isLast ? state with { LastRecovery = amended } : state;
    }

    private bool IsOurs(ClusterState state, string uid) =>
        !IsReplaced(state) && RecoveryTransitions.IsRunBy(state, uid, managers.Name);

    private bool IsReplaced(ClusterState state) => Key.Generation < state.Generation;

    // Managers without their store can each open a recovery. When the store returns, the merged state keeps only one.
    // They can also take a slow manager's recovery for abandoned, which its success disproves.
    private async Task<RecoveryRecord?> FindDisplacedAsync(ClusterState state, RecoveryOutcome outcome)
    {
        if (state.ActiveRecovery?.Uid == outcome.Uid)
        {
            return null;
        }

        var record =
            state.LastRecovery?.Uid == outcome.Uid
                ? state.LastRecovery
                : await store.Recoveries.FindAsync(outcome.Uid, CancellationToken.None);
        return record is { EndedAt: null } || (record is { IsAbandoned: true } && outcome.IsSuccessful) ? record : null;
    }

    // What was accepted is opened once: who starts it again, not knowing whether it was started, changes nothing.
    private async Task<string?> WhyNotOpenAsync(string uid, Func<ClusterState, string?> active) =>
        await store.Accepted.FindAsync(uid, CancellationToken.None) switch
        {
            { Refusal.Length: > 0 } refused => refused.Refusal,
            { OpenedAt: not null }
                when active(await store.States.GetAsync(Key.ClusterId, CancellationToken.None)) != uid =>
                "The request was already started and has finished.",
            _ => null,
        };

    private Task OpenAcceptedAsync(string uid, DateTimeOffset at) =>
        store.Accepted.ChangeAsync(
            uid,
            accepted => accepted with { OpenedAt = accepted.OpenedAt ?? at },
            CancellationToken.None
        );

    private Task RefuseAcceptedAsync(string uid, string reason) =>
        store.Accepted.ChangeAsync(
            uid,
            accepted =>
                accepted is { OpenedAt: null, RefusedAt: null }
                    ? accepted with
                    {
                        RefusedAt = Now,
                        Refusal = reason,
                    }
                    : accepted,
            CancellationToken.None
        );

    private async Task SaveEndedAsync(OperationRecord? ended)
    {
        if (ended is null)
        {
            return;
        }
        await store.Steps.EndInterruptedAsync(ended.Uid, Now, CancellationToken.None);
        await store.Operations.SaveAsync(ended, CancellationToken.None);
    }

    private async Task SaveAbandonedAsync(RecoveryRecord abandoned)
    {
        await store.Steps.EndInterruptedAsync(abandoned.Uid, Now, CancellationToken.None);
        await store.Recoveries.SaveAsync(abandoned, CancellationToken.None);
    }

    private async Task<T> ApplyAsync<T>(Func<ClusterState, (ClusterState State, T Result)> transition)
    {
        (ClusterState State, T Result) applied = default;
        await DecideAsync(state => (applied = transition(state)).State);
        return applied.Result;
    }

    private Task<ClusterState> DecideAsync(Func<ClusterState, ClusterState> decide) =>
        DecideAsync(state => Task.FromResult(decide(state)));

    // The caller of an entity learns of a failure, but no host logs it.
    private void AssertInvariants(ClusterState state, ClusterState decided)
    {
        try
        {
            DecisionInvariants.Assert(state, decided);
        }
        catch (InvariantException exception)
        {
            Log.DecisionRefused(logger, exception, Key.ClusterId);
            throw;
        }
    }

    // Retries if another manager saved first. A transition that returns its input writes nothing.
    private async Task<ClusterState> DecideAsync(Func<ClusterState, Task<ClusterState>> decide)
    {
        while (true)
        {
            var (state, version) = await store.States.GetVersionedAsync(Key.ClusterId, CancellationToken.None);
            var decided = TermCopy.Revise(state, await decide(state));

            AssertInvariants(state, decided);
            if (
                !ReferenceEquals(decided, state)
                && !await store.States.TrySaveAsync(Key.ClusterId, decided, version, CancellationToken.None)
            )
            {
                continue;
            }
            await outbox.DispatchAsync(Key.ClusterId, decided, state);
            return decided;
        }
    }
}
