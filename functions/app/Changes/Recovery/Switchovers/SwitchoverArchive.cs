using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;

namespace Ham4Db.Functions.Changes;

/// <summary>Keeps a WAL archive from delaying a switchover, or from leading standbys past its fork.</summary>
internal sealed class SwitchoverArchive(EngineRegistry engines, TimeProvider time)
{
    // This covers the catch-up before the write stop, and the restart of the old primary after it.
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(90);

    /// <summary>Runs while clients still write.</summary>
    public async Task PrepareAsync(Switchover switchover, IUncheckedSession old, CancellationToken cancellationToken)
    {
        if (switchover.Plan.Switchover is not { UsesArchive: true })
        {
            return;
        }

        var archive = await old.ReadArchiveUseAsync(cancellationToken);
        if (archive is not { CanBypass: true })
        {
            await Task.Delay(
                switchover.ShutsDown ? TimeSpan.Zero : ArchiveRules.FindDelay(archive),
                time,
                cancellationToken
            );
            return;
        }

        await switchover.Candidate.EnsureInChargeAsync(cancellationToken);
        var moved = switchover.Plan.Steps.Where(step => step.Kind == PlanStepKind.Repoint).Select(step => step.Target);
        var standbys = switchover.Claim.Living.Union(moved).Where(key => key != old.Key || switchover.ShutsDown);
        await Task.WhenAll(standbys.Select(BypassAsync));

        async Task BypassAsync(InstanceKey key)
        {
            await using var session = await engines
                .For(key)
                .OpenUncheckedAsync(key, ProbeTimeouts.Patient, cancellationToken);
            await session.BypassArchiveAsync(
                switchover.Budget + Margin,
                key == switchover.Candidate.Key,
                cancellationToken
            );
        }
    }
}
