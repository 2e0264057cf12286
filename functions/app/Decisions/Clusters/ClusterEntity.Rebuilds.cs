using Ham4Db.Core.Rebuilding;

namespace Ham4Db.Functions.Decisions;

/// <content>Opening, advancing and canceling rebuilds.</content>
public sealed partial class ClusterEntity
{
    /// <summary>Opens a rebuild, and returns whether it is stored.</summary>
    public async Task<bool> OpenRebuild(RebuildRecord rebuild)
    {
        var decided = await DecideAsync(state => RebuildTransitions.Open(state, rebuild));
        return decided.Rebuilds.Any(stored => stored.Uid == rebuild.Uid);
    }

    /// <summary>Stores the progress of a rebuild.</summary>
    public async Task UpdateRebuild(RebuildRecord rebuild)
    {
        if (rebuild.SavedTransactions > 0)
        {
            await DecideAsync(state => CountLossAsync(state, rebuild));
        }

        var isStored = await ApplyAsync(state =>
        {
            var updated = RebuildTransitions.Update(state, rebuild);
            return (updated, !ReferenceEquals(updated, state));
        });
        if (isStored && rebuild.Phase == RebuildPhase.Ended)
        {
            var outcome = rebuild.HasFailed() ? $"failed: {rebuild.Error}" : "succeeded.";
            var message = string.Join(' ', rebuild.Notes.Prepend($"{rebuild.Request.Mode} {rebuild.Uid} {outcome}"));
            await store.Audit.AddAsync(
                new AuditRecord(Now, "rebuild-ended", Key.ClusterId, rebuild.Request.Instance, rebuild.Actor, message),
                CancellationToken.None
            );
        }
    }

    /// <summary>Asks a rebuild to stop, and returns false if it is too late.</summary>
    public Task<bool> CancelRebuild(CancelOperation cancel) =>
        ApplyAsync(state =>
            state.Rebuilds.FirstOrDefault(rebuild => rebuild.Uid == cancel.Uid)
                is { Phase: < RebuildPhase.Cleanup } running
                ? (RebuildTransitions.Update(state, running with { CanceledBy = cancel.Cancel.By }), true)
                : (state, false)
        );

    // Under elections, no rejoin examines a former primary, so only its export tells what an operator has given up.
    private Task<ClusterState> CountLossAsync(ClusterState state, RebuildRecord rebuild)
    {
        var (key, count) = (rebuild.Request.Instance, rebuild.SavedTransactions);
        var isNews = state.Rebuilds.Any(stored => stored.Uid == rebuild.Uid && stored.SavedTransactions == 0);
        var demoted = state.Demoted.FirstOrDefault(one => one.Key == key);
        if (!isNews || demoted is not { WasProtected: true, WasLossless: false })
        {
            return Task.FromResult(state);
        }

        var report = new RejoinReport(key, "", "") { Lost = $"{count} transaction{(count == 1 ? "" : "s")}" };
        return AmendAsync(state, demoted.RecoveryUid, recovery =>
            DemotionTransitions.CorrectLoss(recovery, report, wasProtected: true)
        );
    }
}
