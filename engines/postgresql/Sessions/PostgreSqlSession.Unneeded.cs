using Ham4Db.Core.Model;

namespace Ham4Db.Engines.PostgreSql.Sessions;

/// <content>The safety steps that this engine does not need, each with its reason.</content>
internal sealed partial class PostgreSqlSession
{
    /// <inheritdoc/>
    /// <remarks>The server has no switchover of its own.</remarks>
    public void ExpectSwitchover() { }

    /// <inheritdoc/>
    /// <remarks>The server has no scheduled events.</remarks>
    public Task SetEventsAsync(bool enabled, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    /// <remarks>A synchronous commit has no timeout.</remarks>
    public Task SetSemiSyncSafetyAsync(SemiSyncSafety safety, CancellationToken cancellationToken) =>
        Task.CompletedTask;
}
