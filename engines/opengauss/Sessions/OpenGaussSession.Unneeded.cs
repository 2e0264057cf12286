using Ham4Db.Core.Model;

namespace Ham4Db.Engines.OpenGauss.Sessions;

/// <content>The safety steps that this engine does not need, each with its reason.</content>
internal sealed partial class OpenGaussSession
{
    /// <inheritdoc/>
    /// <remarks>Snapshots show no list of standbys, and <see cref="SetSemiSyncSourceAsync"/> corrects the configured one.</remarks>
    public void ExpectReplicas(IReadOnlyList<InstanceKey> replicas) { }

    /// <inheritdoc/>
    /// <remarks>A former primary is stopped, or has become a standby.</remarks>
    public Task TurnAwayReplicasAsync(IReadOnlyList<InstanceKey> replicas, CancellationToken cancellationToken) =>
        Task.CompletedTask;

    /// <inheritdoc/>
    /// <remarks>A former primary is stopped, or has become a standby.</remarks>
    public Task SetEventsAsync(bool enabled, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    /// <remarks>A synchronous commit has no timeout.</remarks>
    public Task SetSemiSyncSafetyAsync(SemiSyncSafety safety, CancellationToken cancellationToken) =>
        Task.CompletedTask;

    /// <inheritdoc/>
    /// <remarks>Snapshots show no list of standbys, and <see cref="SetSemiSyncSourceAsync"/> corrects the configured one.</remarks>
    public Task SetStandbyNamesAsync(string names, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    /// <remarks>The server's own switchover sends all WAL before it promotes.</remarks>
    public Task BlockCommitsAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    /// <remarks>The server's own switchover sends all WAL before it promotes.</remarks>
    public Task VerifyWriteStopAsync(TimeSpan budget, bool isStrict, CancellationToken cancellationToken) =>
        Task.CompletedTask;

    /// <inheritdoc/>
    /// <remarks>A lock is a lease of the agent, which expires automatically.</remarks>
    public Task<bool> EndLockHoldersAsync(IReadOnlyList<string> names, CancellationToken cancellationToken) =>
        Task.FromResult(false);

    /// <inheritdoc/>
    /// <remarks>The successor refuses such a server as a standby instead.</remarks>
    public Task<bool> HasOwnCommitsAsync(
        InstanceKey successor,
        long firstOwnXid,
        CancellationToken cancellationToken
    ) => Task.FromResult(false);
}
