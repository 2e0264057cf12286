using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;

namespace Ham4Db.Functions.Recovery;

/// <summary>Every recovery calls this before it lets a server accept writes.</summary>
internal static class PlannedDurability
{
    /// <summary>Makes the server's commits wait for replicas, or stop waiting, as the plan says.</summary>
    public static async Task ApplyAsync(
        IInstanceSession session,
        RecoveryPlan plan,
        CancellationToken cancellationToken
    )
    {
        if (plan.Commits?.Outcome == CommitOutcome.Degraded)
        {
            await session.SetSemiSyncSourceAsync(enabled: false, cancellationToken);
            await session.SetStandbyNamesAsync("", cancellationToken);
            return;
        }

        if (plan.SemiSyncSafety is { } safety)
        {
            await session.SetSemiSyncSafetyAsync(safety, cancellationToken);
        }

        if (plan.SemiSyncWaitCount is { } count)
        {
            await session.SetSemiSyncWaitCountAsync(count, cancellationToken);
        }

        if (plan.UsesSemiSync)
        {
            await session.SetSemiSyncSourceAsync(enabled: true, cancellationToken);
        }
    }
}
