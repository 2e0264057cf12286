using Ham4Db.Core.Model;
using Ham4Db.Core.PseudoGtid;

namespace Ham4Db.Core.Ports;

/// <summary>The answers of PostgreSQL and openGauss, which have no binary logs.</summary>
internal sealed class NoBinlogSession(InstanceKey key) : IBinlogSession
{
    /// <inheritdoc/>
    public Task SetClientsShutOutAsync(bool shutOut, CancellationToken cancellationToken) =>
        throw NoSuchThing("locking out clients through SQL; use pg_hba.conf on its host");

    /// <inheritdoc/>
    public Task<bool> AreClientsShutOutAsync(CancellationToken cancellationToken) => Task.FromResult(false);

    /// <inheritdoc/>
    public Task<string?> WhyNotCloneAsync(CancellationToken cancellationToken) =>
        Task.FromResult<string?>($"{key} cannot be copied over SQL: its agent can rebuild it.");

    /// <inheritdoc/>
    public Task<bool> IsCloningAsync(CancellationToken cancellationToken) => Task.FromResult(false);

    /// <inheritdoc/>
    public Task CloneAsync(InstanceKey donor, TimeSpan timeout, CancellationToken cancellationToken) =>
        throw NoSuchThing("cloning over SQL");

    /// <inheritdoc/>
    public Task<IReadOnlyList<string>> ListLogFilesAsync(LogKind kind, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<string>>([]);

    /// <inheritdoc/>
    public Task<IReadOnlyList<LogEvent>> ReadLogEventsAsync(
        LogKind kind,
        BinlogCoordinates from,
        int limit,
        CancellationToken cancellationToken
    ) => throw NoSuchThing("binary logs");

    /// <inheritdoc/>
    public Task<bool> TryWritePseudoGtidAsync(
        string statement,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) => Task.FromResult(false);

    /// <inheritdoc/>
    public Task<bool> ApplyUntilAsync(
        BinlogCoordinates position,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) => throw NoSuchThing("stopping replay at a given position");

    /// <inheritdoc/>
    public Task SetGtidPositioningAsync(bool enabled, CancellationToken cancellationToken) =>
        throw NoSuchThing("GTIDs");

    /// <inheritdoc/>
    public Task<string?> FindFailedTransactionAsync(CancellationToken cancellationToken) =>
        Task.FromResult<string?>(null);

    /// <inheritdoc/>
    public Task<bool> SkipEventGroupAsync(BinlogCoordinates failedAt, CancellationToken cancellationToken) =>
        throw NoSuchThing("skipping transactions on a standby");

    /// <inheritdoc/>
    public Task<IReadOnlyList<string>> GetRestartStatementsAsync(
        string injected,
        CancellationToken cancellationToken
    ) => throw NoSuchThing("statements that stop and start replication");

    /// <inheritdoc/>
    public Task<IReadOnlyList<BinaryLog>> ReadBinaryLogsAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<BinaryLog>>([]);

    /// <inheritdoc/>
    public Task FlushBinaryLogsAsync(CancellationToken cancellationToken) => throw NoSuchThing("binary logs");

    /// <inheritdoc/>
    public Task PurgeBinaryLogsAsync(string file, CancellationToken cancellationToken) =>
        throw NoSuchThing("binary logs");

    /// <inheritdoc/>
    public Task InjectEmptyTransactionsAsync(IReadOnlyList<string> gtids, CancellationToken cancellationToken) =>
        throw NoSuchThing("GTIDs");

    /// <inheritdoc/>
    public Task ReplaceGtidHistoryAsync(string gtidSet, CancellationToken cancellationToken) =>
        throw NoSuchThing("GTIDs");

    private InstanceOperationException NoSuchThing(string what) =>
        new(
            $"{key} is {(key.Engine == DatabaseEngine.OpenGauss ? "an openGauss" : "a PostgreSQL")} server, which does not support {what}."
        );
}
