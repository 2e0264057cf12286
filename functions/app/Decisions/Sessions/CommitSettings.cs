using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;

namespace Ham4Db.Functions.Decisions;

/// <summary>The durability that a server gets before it accepts writes. A null value leaves that setting as it is.</summary>
/// <param name="Waits">Whether commits wait for replicas.</param>
/// <param name="Count">For how many they wait.</param>
/// <param name="Safety">The semi-synchronous timeout and wait point.</param>
internal sealed record CommitSettings(bool? Waits = null, int? Count = null, SemiSyncSafety? Safety = null)
{
    /// <summary>The server keeps its settings.</summary>
    public static CommitSettings Unchanged { get; } = new();

    /// <summary>The exact synchronous_standby_names, which replaces all other settings.</summary>
    public string? StandbyNames { get; init; }

    /// <summary>What a plan has decided for its candidate.</summary>
    public static CommitSettings Of(RecoveryPlan plan) =>
        plan.Commits?.Outcome == CommitOutcome.Degraded
            ? new(Waits: false)
            : new(plan.UsesSemiSync ? true : null, plan.SemiSyncWaitCount, plan.SemiSyncSafety)
            {
                StandbyNames = plan.StandbyNames,
            };

    /// <summary>
    /// What a primary needs to accept writes again. MySQL and MariaDB lose their run-time settings at a restart, so any
    /// process other than the term's gets the desired durability.
    /// </summary>
    public static CommitSettings ForReopening(ClusterState state, InstanceSnapshot primary)
    {
        var desired = state.Desired.Durability;
        var isSameProcess =
            state.Term is { Process: { } process } term && term.Key == primary.Key && process == primary.StartedAt;

        // A fence turns the wait off for a moment, and can be interrupted there.
        var hasLostWait = state.Term is { IsProtected: true } && !primary.SemiSync.SourceEnabled;
        if ((isSameProcess && !hasLostWait) || desired.Acknowledgers == 0 || SemiSyncSafety.Of(primary) is null)
        {
            return Unchanged;
        }

        var count = desired.Acknowledgers > primary.SemiSync.WaitForReplicaCount ? desired.Acknowledgers : (int?)null;
        return new(Waits: true, count, desired.Safety?.NeededBy(primary));
    }

    /// <summary>Changes the server's settings.</summary>
    public async Task ApplyAsync(IInstanceSession session, CancellationToken cancellationToken)
    {
        if (StandbyNames is { } names)
        {
            await session.SetStandbyNamesAsync(names, cancellationToken);
            return;
        }

        if (Safety is { } safety)
        {
            await session.SetSemiSyncSafetyAsync(safety, cancellationToken);
        }

        if (Count is { } count)
        {
            await session.SetSemiSyncWaitCountAsync(count, cancellationToken);
        }

        if (Waits is { } waits)
        {
            await session.SetSemiSyncSourceAsync(waits, cancellationToken);
        }

        if (Waits == false)
        {
            await session.SetStandbyNamesAsync("", cancellationToken);
        }
    }
}
