using Ham4Db.Core.Planning;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Events;

/// <summary>The hooks before and after recoveries and operations.</summary>
public sealed class RecoveryHooks(
    RecordedHooks hooks,
    DetectionHooks detections,
    HookEvents events,
    EngineRegistry engines,
    FleetStore store,
    Ham4DbOptions options
)
{
    private const string PreHook = RecoveryStepRecord.HookPrefix + "Pre";
    private const string Postponed = "The hooks run again if the old primary is made writable.";
    private const string Skipped = "The remaining hooks did not run";

    private static readonly TimeSpan PingTimeout = TimeSpan.FromSeconds(1);
    private static readonly HookReport Superseded = new([
        "The hooks did not run, because newer work on the cluster has begun.",
    ]);

    /// <summary>Runs the pre-hooks of a recovery whose plan is executable.</summary>
    [Function(DurableNames.RunPreHooks)]
    public async Task<HookReport> BeforeAsync([ActivityTrigger] RecoveryStepInput input, FunctionContext context)
    {
        var cancellationToken = context.CancellationToken;
        var state = await store.States.GetAsync(input.Ticket.ClusterId, cancellationToken);
        if (state.ActiveRecovery is not { } recovery || recovery.Uid != input.Ticket.Uid)
        {
            return Superseded;
        }

        await detections.WaitAsync(recovery, cancellationToken);

        // Only a switchover knows its successor for certain.
        var plan = recovery.Kind == RecoveryKind.PlannedTakeover ? input.Plan : null;
        var hook = await events.BeforeAsync(recovery, plan, state, cancellationToken);
        return await hooks.RunAsync(hook, input.Ticket, cancellationToken);
    }

    /// <summary>Runs the post-hooks while the recovery is open, so that they precede those of the next recovery.</summary>
    [Function(DurableNames.RunPostHooks)]
    public async Task<HookReport> AfterAsync([ActivityTrigger] PostHookInput input, FunctionContext context)
    {
        var (ticket, outcome, cancellationToken) = (input.Ticket, input.Outcome, context.CancellationToken);
        var state = await store.States.GetAsync(ticket.ClusterId, cancellationToken);
        var recovery =
            state.ActiveRecovery?.Uid == ticket.Uid
                ? state.ActiveRecovery
                : await store.Recoveries.FindAsync(ticket.Uid, cancellationToken);
        if (recovery is null)
        {
            return Superseded;
        }

        recovery = recovery with
        {
            Status = outcome.IsSuccessful ? RecoveryStatus.Succeeded : RecoveryStatus.Failed,
            Successor = outcome.Successor,
            LostReplicas = outcome.LostReplicas,
        };
        if (recovery.Kind == RecoveryKind.ReadOnlyPrimary)
        {
            recovery = outcome.IsSuccessful ? await FindOwingAsync(recovery, cancellationToken) : null;
            if (recovery is null)
            {
                return new HookReport([]);
            }
        }

        var point = input.IsFinal ? HookEvents.After(recovery) : HookPoint.PostPrimaryFailover;
        if (HookCatalog.Of(options, point).Count == 0 || await WasRefusedAsync(recovery, cancellationToken))
        {
            return new HookReport([]);
        }

        if (await HasLostRoleAsync(recovery, cancellationToken))
        {
            return new HookReport([$"{Skipped}, because {recovery.Successor} is read-only again."]);
        }

        var hook = await events.AfterAsync(recovery, state, cancellationToken);
        var isTooEarly = await CannotUndoYetAsync(recovery, cancellationToken);
        var report = await hooks.RunAsync(hook with { Point = point }, ticket, cancellationToken);
        return isTooEarly ? report with { Failures = [.. report.Failures, Postponed] } : report;
    }

    /// <summary>Runs <c>PostTakeMasterProcesses</c>.</summary>
    [Function(DurableNames.RunOperationHooks)]
    public async Task<HookReport> AfterOperationAsync(
        [ActivityTrigger] OperationStepInput input,
        FunctionContext context
    )
    {
        var cancellationToken = context.CancellationToken;
        var state = await store.States.GetAsync(input.Ticket.ClusterId, cancellationToken);
        if (state.ActiveOperation is not { } operation || operation.Uid != input.Ticket.Uid)
        {
            return Superseded;
        }

        var done = operation with { Plan = input.Plan, Status = OperationStatus.Succeeded };
        var hook = await events.OfAsync(HookPoint.PostTakePrimary, done, state, cancellationToken);
        return await hooks.RunAsync(hook, input.Ticket, cancellationToken);
    }

    internal static bool Precede(Ham4DbOptions options, RecoveryRequest request) =>
        AreEnabled(options, request)
        && HookCatalog.AppliesTo(request.Kind)
        && HookCatalog.Of(options, HookEvents.Before(request.Kind)).Count > 0;

    internal static bool Follow(Ham4DbOptions options, RecoveryRequest request) =>
        AreEnabled(options, request)
        && (HookCatalog.AppliesTo(request.Kind) || request.Kind == RecoveryKind.ReadOnlyPrimary);

    internal static bool Follow(Ham4DbOptions options, OperationRecord operation) =>
        operation.Request.Kind == HookEvents.TakePrimary
        && HookCatalog.Of(options, HookPoint.PostTakePrimary).Count > 0;

    private static bool AreEnabled(Ham4DbOptions options, RecoveryRequest request) =>
        options.RunProcessHooks && !request.SkipsHooks && request.ClusterId != RecoveryRequest.SelfTestClusterId;

    // Hooks cannot send clients to a read-only server, so its reopening runs those that found it read-only.
    private async Task<RecoveryRecord?> FindOwingAsync(RecoveryRecord reopening, CancellationToken cancellationToken)
    {
        var last = await store
            .Recoveries.ListAsync(cancellationToken)
            .Where(other => other.ClusterId == reopening.ClusterId && other.Epoch < reopening.Epoch)
            .FirstOrDefaultAsync(
                other =>
                    other.Kind switch
                    {
                        RecoveryKind.DeadPrimary or RecoveryKind.PlannedTakeover => other.Successor is not null
                            || Owes(other),
                        RecoveryKind.ReadOnlyPrimary => other.Successor is not null && !Owes(other),
                        _ => false,
                    },
                cancellationToken
            );
        return last is not null && Owes(last) && (last.Successor ?? last.Failed) == reopening.Failed ? last : null;
    }

    private static bool Owes(RecoveryRecord recovery) =>
        recovery.Errors.Any(error => error == Postponed || error.StartsWith(Skipped, StringComparison.Ordinal));

    private async Task<bool> CannotUndoYetAsync(RecoveryRecord recovery, CancellationToken cancellationToken)
    {
        if (
            recovery.Successor is not null
            || recovery.Kind.ReplacesSource()
            || !await HasRunAsync(recovery, PreHook, cancellationToken)
        )
        {
            return false;
        }

        var answer = await engines.For(recovery.Failed).PingAsync(recovery.Failed, PingTimeout, cancellationToken);
        return answer.IsWritable != true;
    }

    private async Task<bool> HasRunAsync(RecoveryRecord recovery, string prefix, CancellationToken cancellationToken)
    {
        var steps = await store.Steps.ListAsync(recovery.Uid, cancellationToken);
        return steps.Exists(step => step.Step.StartsWith(prefix, StringComparison.Ordinal));
    }

    // A switchover that was refused before any hook or change is not a failed failover.
    private async Task<bool> WasRefusedAsync(RecoveryRecord recovery, CancellationToken cancellationToken) =>
        recovery is { Kind: RecoveryKind.PlannedTakeover, Successor: null, Plan: null }
        && !await HasRunAsync(recovery, RecoveryStepRecord.HookPrefix, cancellationToken);

    // A manager can resume hours later, when an operator has long moved the primary elsewhere.
    private async Task<bool> HasLostRoleAsync(RecoveryRecord recovery, CancellationToken cancellationToken)
    {
        if (recovery.Kind.ReplacesSource() || recovery.Successor is not { } successor)
        {
            return false;
        }

        var answer = await engines.For(successor).PingAsync(successor, PingTimeout, cancellationToken);
        return answer.IsWritable == false;
    }
}
