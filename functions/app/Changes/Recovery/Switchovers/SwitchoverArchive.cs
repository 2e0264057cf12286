using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Decisions;

namespace Ham4Db.Functions.Changes;

/// <summary>Keeps a WAL archive from delaying a switchover, or from leading standbys past its fork.</summary>
internal sealed class SwitchoverArchive(EngineRegistry engines, TimeProvider time)
{
    // This covers the catch-up before the write stop, and the restart of the old primary after it.
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(90);

    /// <summary>Runs while clients still write.</summary>
    public async Task PrepareAsync(
        RecoveryPlan plan,
        EpochSession candidate,
        IUncheckedSession old,
        IEnumerable<InstanceKey> living,
        CancellationToken cancellationToken
    )
    {
        if (plan.Switchover is not { UsesArchive: true, ShutsDown: var shutsDown })
        {
            return;
        }

        var archive = await old.ReadArchiveUseAsync(cancellationToken);
        if (archive is not { CanBypass: true })
        {
            await Task.Delay(shutsDown ? TimeSpan.Zero : ArchiveRules.FindDelay(archive), time, cancellationToken);
            return;
        }

        await candidate.EnsureInChargeAsync(cancellationToken);
        var moved = plan.Steps.Where(step => step.Kind == PlanStepKind.Repoint).Select(step => step.Target);
        var standbys = living.Union(moved).Where(key => key != old.Key || shutsDown);
        await Task.WhenAll(standbys.Select(BypassAsync));

        async Task BypassAsync(InstanceKey key)
        {
            await using var session = await engines
                .For(key)
                .OpenUncheckedAsync(key, ProbeTimeouts.Patient, cancellationToken);
            await session.BypassArchiveAsync(
                Switchover.BudgetOf(plan) + Margin,
                key == candidate.Key,
                cancellationToken
            );
        }
    }
}
