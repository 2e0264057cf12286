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
}
