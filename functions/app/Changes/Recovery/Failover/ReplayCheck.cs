using Ham4Db.Core.Gtid;
using Ham4Db.Core.Planning;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>Checks that a PostgreSQL candidate has replayed the WAL that it received, and not that of an outdated primary.</summary>
public sealed class ReplayCheck(RecoveryTimeline timeline, Ham4DbOptions options)
{
    private const string Step = "doubt-replay";

    /// <summary>Refuses a doubtful candidate under <c>require</c>, and otherwise records the doubt for any manager to find.</summary>
    public async Task RunAsync(RecoveryStepInput input, InstanceSnapshot candidate, CancellationToken cancellationToken)
    {
        if (!OlderState.MayHaveRestoredOtherWal(candidate))
        {
            return;
        }

        var doubt = Describe(input.Plan!);
        var policy = Policies.DataLossOf(options, input.Request.ClusterName, input.Request.ClusterAlias);
        if (policy == DataLossPolicy.Require && !input.Request.IsForced)
        {
            throw new PromotionUnsafeException(
                $"{doubt} Nothing was promoted. {PromotionGate.Override(input.Request.Primary)}"
            );
        }

        await timeline.StepAsync(input.Ticket, Step, candidate.Key, doubt, () => Task.CompletedTask, cancellationToken);
    }

    /// <summary>The recorded doubt; null if the plan's estimate stands.</summary>
    public async Task<string?> FindDoubtAsync(RecoveryStepInput input, CancellationToken cancellationToken)
    {
        var plan = input.Plan!;
        var doubted = await timeline.BegunAsync(input.Ticket, Step, cancellationToken);
        return doubted.Contains(plan.Candidate!.Value) && plan.Loss.Verdict != LossVerdict.Known
            ? Describe(plan)
            : null;
    }

    private static string Describe(RecoveryPlan plan) =>
        $"{plan.OldPrimary} returned with stale data, and its archived WAL may have replaced what {plan.Candidate} had received: acknowledged transactions may be lost.";
}
