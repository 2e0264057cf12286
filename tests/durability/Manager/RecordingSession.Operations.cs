using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;

namespace Ham4Db.Durability.Tests.Manager;

/// <content>Operations on a single instance.</content>
internal sealed partial class RecordingSession
{
    public Task DetachAsync(CancellationToken cancellationToken) =>
        breakpoints.AroundAsync(Key, "server detach", () => session.DetachAsync(cancellationToken));

    public Task ReattachAsync(CancellationToken cancellationToken) =>
        breakpoints.AroundAsync(Key, "server reattach", () => session.ReattachAsync(cancellationToken));

    public Task SetGtidPositioningAsync(bool enabled, CancellationToken cancellationToken) =>
        breakpoints.AroundAsync(Key, "server gtid positioning", () =>
            session.Binlog.SetGtidPositioningAsync(enabled, cancellationToken)
        );

    public Task SetDelayAsync(long seconds, CancellationToken cancellationToken) =>
        breakpoints.AroundAsync(Key, "server delay", () => session.SetDelayAsync(seconds, cancellationToken));

    public Task<string?> FindFailedTransactionAsync(CancellationToken cancellationToken) =>
        session.Binlog.FindFailedTransactionAsync(cancellationToken);

    public Task<bool> SkipEventGroupAsync(BinlogCoordinates failedAt, CancellationToken cancellationToken) =>
        breakpoints.AroundAsync(Key, "server skip events", () =>
            session.Binlog.SkipEventGroupAsync(failedAt, cancellationToken)
        );

    public Task<IReadOnlyList<string>> GetRestartStatementsAsync(
        string injected,
        CancellationToken cancellationToken
    ) => session.Binlog.GetRestartStatementsAsync(injected, cancellationToken);

    public Task<IReadOnlyList<BinaryLog>> ReadBinaryLogsAsync(CancellationToken cancellationToken) =>
        session.Binlog.ReadBinaryLogsAsync(cancellationToken);

    public Task FlushBinaryLogsAsync(CancellationToken cancellationToken) =>
        breakpoints.AroundAsync(Key, "server flush logs", () => session.Binlog.FlushBinaryLogsAsync(cancellationToken));

    public Task PurgeBinaryLogsAsync(string file, CancellationToken cancellationToken) =>
        breakpoints.AroundAsync(Key, "server purge logs", () =>
            session.Binlog.PurgeBinaryLogsAsync(file, cancellationToken)
        );

    public Task InjectEmptyTransactionsAsync(IReadOnlyList<string> gtids, CancellationToken cancellationToken) =>
        breakpoints.AroundAsync(Key, "server inject", () =>
            session.Binlog.InjectEmptyTransactionsAsync(gtids, cancellationToken)
        );

    public Task ReplaceGtidHistoryAsync(string gtidSet, CancellationToken cancellationToken) =>
        breakpoints.AroundAsync(Key, "server replace history", () =>
            session.Binlog.ReplaceGtidHistoryAsync(gtidSet, cancellationToken)
        );

    public Task<WaitingCommit?> FindWaitingCommitAsync(CancellationToken cancellationToken) =>
        session.FindWaitingCommitAsync(cancellationToken);

    public Task<bool> ReleaseCommitAsync(WaitingCommit commit, CancellationToken cancellationToken) =>
        session.ReleaseCommitAsync(commit, cancellationToken);

    public Task<bool> KillQueryAsync(long connectionId, CancellationToken cancellationToken) =>
        breakpoints.AroundAsync(Key, "server kill query", () =>
            session.KillQueryAsync(connectionId, cancellationToken)
        );

    public Task SetClientsShutOutAsync(bool shutOut, CancellationToken cancellationToken) =>
        breakpoints.AroundAsync(Key, "server shut out", () =>
            session.Binlog.SetClientsShutOutAsync(shutOut, cancellationToken)
        );

    public Task<bool> AreClientsShutOutAsync(CancellationToken cancellationToken) =>
        session.Binlog.AreClientsShutOutAsync(cancellationToken);

    public Task<string?> WhyNotCloneAsync(CancellationToken cancellationToken) =>
        session.Binlog.WhyNotCloneAsync(cancellationToken);

    public Task<bool> IsCloningAsync(CancellationToken cancellationToken) =>
        session.Binlog.IsCloningAsync(cancellationToken);

    public Task CloneAsync(InstanceKey donor, TimeSpan timeout, CancellationToken cancellationToken) =>
        breakpoints.AroundAsync(Key, "server clone", () =>
            session.Binlog.CloneAsync(donor, timeout, cancellationToken)
        );
}
