using Ham4Db.Core.Model;

namespace Ham4Db.Engines.MySql.Sessions;

/// <content>The safety steps that this engine does not need, each with its reason.</content>
internal sealed partial class MySqlSession
{
    /// <inheritdoc/>
    /// <remarks>Commits wait for a number of replicas, and not for their names.</remarks>
    public void ExpectReplicas(IReadOnlyList<InstanceKey> replicas) { }

    /// <inheritdoc/>
    /// <remarks>The server has no switchover of its own.</remarks>
    public void ExpectSwitchover() { }

    /// <inheritdoc/>
    /// <remarks>A read-only primary logs nothing that a returning replica could fetch.</remarks>
    public Task TurnAwayReplicasAsync(IReadOnlyList<InstanceKey> replicas, CancellationToken cancellationToken) =>
        Task.CompletedTask;

    /// <inheritdoc/>
    /// <remarks>The server has no such list.</remarks>
    public Task SetStandbyNamesAsync(string names, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    /// <remarks>Only a privileged account can override read-only mode, and the write stop is verified for that.</remarks>
    public Task BlockCommitsAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    /// <remarks>The GTIDs show such commits instead.</remarks>
    public Task<bool> HasOwnCommitsAsync(
        InstanceKey successor,
        long firstOwnXid,
        CancellationToken cancellationToken
    ) => Task.FromResult(false);
}
