using Ham4Db.Core.Rebuilding;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Work;

/// <summary>Finds the change of a cluster that a pause would interrupt.</summary>
internal sealed class RunningWork(FleetStore store, Ham4DbOptions options)
{
    /// <returns>The change, and whether it usually ends within seconds; null for none.</returns>
    public async Task<(string Description, bool IsBrief)?> FindAsync(string clusterId)
    {
        var state = await store.States.GetAsync(clusterId, CancellationToken.None);
        if (await FindLongAsync(clusterId, state) is { } lasting)
        {
            return (lasting, false);
        }

        var brief = state.ActiveOperation is { } operation
            ? $"{OperationGate.Describe(operation)}."
            : await FindRecoveryAsync(clusterId);
        return brief is null ? null : (brief, true);
    }

    /// <summary>The running recovery. Only the agents know of one that a manager runs without the shared store.</summary>
    public async Task<string?> FindRecoveryAsync(string clusterId)
    {
        var state = await store.States.GetAsync(clusterId, CancellationToken.None);
        return state.ActiveRecovery is { } recovery
            ? $"Recovery {recovery.Uid} of {recovery.Failed} is running."
            : null;
    }

    private async Task<string?> FindLongAsync(string clusterId, ClusterState state)
    {
        if (state.Rebuilds.FirstOrDefault(rebuild => rebuild.Phase != RebuildPhase.Ended) is { } running)
        {
            return $"A rebuild of {running.Request.Instance} is running.";
        }

        var managed = TermCopy.MembersOf(state).Select(key => options.Stored.ClusterOf(key.Host)).FirstOrDefault();
        if (managed is { Run.State: SetupState.Running })
        {
            return $"A change of the setup of {managed.Name} is running.";
        }

        // This work stands still without the shared store.
        if (store.DetachedSince is not null)
        {
            return null;
        }

        if (await store.Restarts.FindAsync(clusterId, CancellationToken.None) is { State: RestartState.Running })
        {
            return "A rolling restart is running.";
        }

        var settings = managed is null
            ? null
            : await store.SettingsChanges.FindAsync(managed.Name, CancellationToken.None);
        return settings is { State: SetupState.Running } ? "A change of settings is running." : null;
    }
}
