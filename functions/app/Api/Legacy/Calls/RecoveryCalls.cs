using Ham4Db.Core.Planning;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Work;
using static Ham4Db.Functions.Api.LegacyRoute;

namespace Ham4Db.Functions.Api;

/// <summary>Calls that change a primary.</summary>
internal sealed class RecoveryCalls(
    CallTargets targets,
    Recoveries recoveries,
    Ham4DbOptions options,
    TimeProvider time
) : ILegacyRoutes
{
    private const string DegradedMark = "(degraded)";

    public IEnumerable<LegacyRoute> Routes =>
        [
            Change("recover/{host}/{port}", RecoverAsync),
            Change("recover/{host}/{port}/{designatedHost}/{designatedPort}", RecoverAsync),
            Change("recover-lite/{host}/{port}", RecoverWithoutHooksAsync),
            Change("recover-lite/{host}/{port}/{designatedHost}/{designatedPort}", RecoverWithoutHooksAsync),
            .. Takeovers("graceful-master-takeover", SwitchOverAsync),
            .. Takeovers("graceful-master-takeover-auto", SwitchOverToBestAsync),
            Change("force-master-failover/{hint}", ForceAsync),
            Change("force-master-failover/{host}/{port}", ForceAsync),
            Change("force-master-takeover/{hint}/{designatedHost}/{designatedPort}", ForceAsync),
            Change("force-master-takeover/{host}/{port}/{designatedHost}/{designatedPort}", ForceAsync),
        ];

    public Task<LegacyAnswer> RecoverAsync(LegacyCall call) => RecoverAsync(call, skipsHooks: false);

    private Task<LegacyAnswer> RecoverWithoutHooksAsync(LegacyCall call) => RecoverAsync(call, skipsHooks: true);

    private async Task<LegacyAnswer> RecoverAsync(LegacyCall call, bool skipsHooks)
    {
        var failed = await targets.KeyAsync(call);
        var wanted = recoveries.RecoverAsync(
            failed,
            await targets.DesignatedAsync(call),
            call.Caller,
            call.Cancellation
        );
        var run = await recoveries.RunAsync(
            skipsHooks ? WithoutHooksAsync(wanted) : wanted,
            call.Caller,
            call.Cancellation
        );
        return run switch
        {
            { Recovery.Successor: { } successor } => LegacyAnswer.Ok(
                string.Join(' ', Shortcomings(run).Prepend($"Recovery executed on {failed}")),
                LegacyKey.Of(successor)
            ),
            { Recovery: { } record } when (record.Plan?.Kind ?? record.Kind) != RecoveryKind.DeadPrimary =>
                LegacyAnswer.Error($"Recovery attempted without success: {Errors(run)}", LegacyKey.Of(failed)),
            { Recovery: not null } => LegacyAnswer.Error(
                $"Recovery attempted but no instance promoted: {Errors(run)}",
                LegacyKey.Of(failed)
            ),
            _ => LegacyAnswer.Error($"Recovery not attempted: {Errors(run)}", LegacyKey.Of(failed)),
        };
    }

    public Task<LegacyAnswer> SwitchOverAsync(LegacyCall call) => SwitchOverAsync(call, isAutomatic: false);

    public Task<LegacyAnswer> SwitchOverToBestAsync(LegacyCall call) => SwitchOverAsync(call, isAutomatic: true);

    /// <summary>Failover without a wish and takeover with one: to orchestrator's clients two calls, to the planner one.</summary>
    public async Task<LegacyAnswer> ForceAsync(LegacyCall call)
    {
        var cluster = await targets.ClusterAsync(call);
        return Answer(
            await recoveries.RunAsync(
                recoveries.ForceAsync(cluster, await targets.DesignatedAsync(call), call.Caller, call.Cancellation),
                call.Caller,
                call.Cancellation
            )
        );
    }

    /// <summary>Whether the instance of <c>{host}/{port}</c> is a cascade standby.</summary>
    public async Task<bool> IsCascadeAsync(LegacyCall call) =>
        (await targets.InstanceAsync(call)).Member.Snapshot.Condition is { IsCascade: true };

    /// <summary>Hands the role of the cluster's primary over to the instance of <c>{host}/{port}</c>.</summary>
    public async Task<LegacyAnswer> TakeOverToAsync(LegacyCall call)
    {
        var wanted = recoveries.SwitchOverAsync(
            await targets.ClusterAsync(call),
            await targets.KeyAsync(call),
            isAutomatic: true,
            SwitchoverBudget.Parse(call.Query(SwitchoverBudget.Name)),
            call.Caller,
            call.Cancellation
        );
        return Answer(await recoveries.RunAsync(wanted, call.Caller, call.Cancellation));
    }

    /// <summary>Promotes the instance of <c>{host}/{port}</c> in place of a primary that is lost.</summary>
    public async Task<LegacyAnswer> FailOverToAsync(LegacyCall call)
    {
        var cluster = await targets.ClusterAsync(call);
        if (cluster.Primary is not { } primary)
        {
            return LegacyAnswer.Error(
                $"No instance promoted: cluster {cluster.Name} has no primary that it could replace."
            );
        }
        var wanted = recoveries.RecoverAsync(primary, await targets.KeyAsync(call), call.Caller, call.Cancellation);
        return Answer(await recoveries.RunAsync(wanted, call.Caller, call.Cancellation));
    }

    private static async Task<AcceptedOperation> WithoutHooksAsync(Task<AcceptedOperation> wanted)
    {
        var operation = await wanted;
        return operation with { Recovery = operation.Recovery! with { SkipsHooks = true } };
    }

    private static IEnumerable<string> Shortcomings(OperationRun run)
    {
        if (run.Recovery is not { Result: RecoveryResult.Degraded } recovery)
        {
            return [];
        }

        return [DegradedMark, .. recovery.Errors, .. recovery.LostReplicas.Select(key => $"{key} was left behind.")];
    }

    // As in orchestrator, only the automatic takeover starts replication on the old primary.
    private static IEnumerable<string> LeftStopped(OperationRun run)
    {
        if (
            run
                is {
                    Accepted.Recovery.StartOldPrimary: false,
                    Recovery.Plan: { Kind: RecoveryKind.PlannedTakeover, OldPrimary.Engine: DatabaseEngine.MySql } plan
                }
            && !SwitchoverRules.NeedsOldPrimary(plan)
        )
        {
            yield return $"Replication on {plan.OldPrimary} is stopped: start it with 'ham4db start-replica {plan.OldPrimary}'.";
        }
    }

    private static string Errors(OperationRun run) => string.Join(' ', run.Errors);

    private async Task<LegacyAnswer> SwitchOverAsync(LegacyCall call, bool isAutomatic)
    {
        var cluster = await targets.ClusterAsync(call);
        var wanted = recoveries.SwitchOverAsync(
            cluster,
            await targets.DesignatedAsync(call),
            isAutomatic,
            SwitchoverBudget.Parse(call.Query(SwitchoverBudget.Name)),
            call.Caller,
            call.Cancellation
        );
        return Answer(await recoveries.RunAsync(wanted, call.Caller, call.Cancellation));
    }

    private LegacyAnswer Answer(OperationRun run)
    {
        var details = run.Recovery is { } record ? RecoveryMapper.Map(record, options, time.GetUtcNow()) : null;
        return run.Recovery?.Successor is { } successor
            ? LegacyAnswer.Ok(
                string.Join(' ', [$"{successor} is the new primary.", .. LeftStopped(run), .. Shortcomings(run)]),
                details
            )
            : LegacyAnswer.Error($"No instance promoted: {Errors(run)}", details);
    }

    private static IEnumerable<LegacyRoute> Takeovers(string name, Func<LegacyCall, Task<LegacyAnswer>> run) =>
        [
            Change(name + "/{hint}", run),
            Change(name + "/{host}/{port}", run),
            Change(name + "/{hint}/{designatedHost}/{designatedPort}", run),
            Change(name + "/{host}/{port}/{designatedHost}/{designatedPort}", run),
        ];
}
