using Ham4Db.Functions.Agents;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Store;

namespace Ham4Db.Functions.Recovery.Fencing;

/// <summary>
/// Waits until the agent beside an old primary that nobody can reach has stopped it: the only thing that keeps a primary from accepting writes that was cut off.
/// The time begins when its standbys do not receive from it any more and its agent gets no answer here, which is what that agent counts from.
/// </summary>
public sealed class SelfFencingWait(
    AgentDirectory agents,
    FleetStore store,
    RecoveryTimeline timeline,
    Ham4DbOptions options,
    TimeProvider time
)
{
    /// <summary>The step that waits.</summary>
    public const string Step = "wait-for-self-fencing";

    // In that time every process that answers agents knows that it must not, and an answer on its way has arrived.
    private static readonly TimeSpan Notice = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Spare = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    /// <summary>Whether a failover of this primary would wait for its agent to stop it.</summary>
    public bool AppliesTo(InstanceKey primary) =>
        options.PromoteUnreachedAfterSeconds > 0
        && agents.Beside(primary).Any(agent => agent.Report.SelfFencingSeconds > 0);

    /// <summary>Waits if there is something to wait for.</summary>
    /// <returns>Whether it has waited.</returns>
    public async Task<bool> RunAsync(FencingToken ticket, InstanceKey primary, CancellationToken cancellationToken)
    {
        var wait = TimeSpan.FromSeconds(options.PromoteUnreachedAfterSeconds);
        if (wait == TimeSpan.Zero)
        {
            return false;
        }
        await agents.RefreshAsync(cancellationToken);
        if (!AppliesTo(primary))
        {
            return false;
        }
        await timeline.StepAsync(
            ticket,
            Step,
            primary,
            $"{primary} could be neither reached nor made read-only: wait {options.PromoteUnreachedAfterSeconds} s, in which its agent stops it.",
            async () =>
            {
                var end = time.GetSteadyNow() + Notice + wait;
                while (end - time.GetSteadyNow() is { Ticks: > 0 } left)
                {
                    // Written again and again: it would end too early where somebody puts the clock forward.
                    await store.Agents.SaveHoldAsync(
                        new AgentHold(primary, time.GetUtcNow() + left + Spare),
                        cancellationToken
                    );
                    await Task.Delay(left < Second ? left : Second, time, cancellationToken);
                }

                await store.Agents.RemoveHoldAsync(primary, cancellationToken);
            },
            cancellationToken
        );
        return true;
    }
}
