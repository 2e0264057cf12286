using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Core.PseudoGtid;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Engines;

/// <content>Reading binary logs. The other statements on logs belong to operations that no round runs.</content>
internal sealed partial class BinlogSession
{
    public Task<IReadOnlyList<BinaryLog>> ReadBinaryLogsAsync(CancellationToken cancellationToken) =>
        RunAsync<IReadOnlyList<BinaryLog>>(
            () =>
                [
                    .. Enumerable
                        .Range(1, Server.Files.Count)
                        .Select(file => new BinaryLog(BinlogSnapshot.FileName(file), SizeOf(file))),
                ],
            cancellationToken
        );

    public async Task<IReadOnlyList<string>> ListLogFilesAsync(LogKind kind, CancellationToken cancellationToken) =>
        kind == LogKind.Binary
            ? [.. (await ReadBinaryLogsAsync(cancellationToken)).Select(log => log.File)]
            : throw NotSimulated("Reading relay logs");

    public Task<IReadOnlyList<LogEvent>> ReadLogEventsAsync(
        LogKind kind,
        BinlogCoordinates from,
        int limit,
        CancellationToken cancellationToken
    ) =>
        kind == LogKind.Binary
            ? RunAsync<IReadOnlyList<LogEvent>>(
                () => [.. EventsOf((int)from.FileNumber).Where(one => one.At.Position >= from.Position).Take(limit)],
                cancellationToken
            )
            : throw NotSimulated("Reading relay logs");

    public Task<bool> AreClientsShutOutAsync(CancellationToken cancellationToken) =>
        RunAsync(() => false, cancellationToken);

    public Task<string?> WhyNotCloneAsync(CancellationToken cancellationToken) =>
        RunAsync(() => Server is MySqlServer ? null : "MariaDB has no clone plugin.", cancellationToken);

    public Task<bool> IsCloningAsync(CancellationToken cancellationToken) => RunAsync(() => false, cancellationToken);

    public Task<bool> TryWritePseudoGtidAsync(
        string statement,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) => throw NotSimulated();

    public Task FlushBinaryLogsAsync(CancellationToken cancellationToken) => throw NotSimulated();

    public Task PurgeBinaryLogsAsync(string file, CancellationToken cancellationToken) => throw NotSimulated();

    public Task InjectEmptyTransactionsAsync(IReadOnlyList<string> gtids, CancellationToken cancellationToken) =>
        throw NotSimulated();

    public Task ReplaceGtidHistoryAsync(string gtidSet, CancellationToken cancellationToken) => throw NotSimulated();

    public Task SetClientsShutOutAsync(bool shutOut, CancellationToken cancellationToken) => throw NotSimulated();

    public Task CloneAsync(InstanceKey donor, TimeSpan timeout, CancellationToken cancellationToken) =>
        throw NotSimulated();

    public Task<bool> ApplyUntilAsync(
        BinlogCoordinates position,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) => throw NotSimulated();

    /// <remarks>A failover does this so that MariaDB keeps its relay log. The simulated server cannot, and refuses.</remarks>
    public Task SetGtidPositioningAsync(bool enabled, CancellationToken cancellationToken) =>
        throw Refusal("it replicates only by GTID");

    public Task<string?> FindFailedTransactionAsync(CancellationToken cancellationToken) => throw NotSimulated();

    public Task<bool> SkipEventGroupAsync(BinlogCoordinates failedAt, CancellationToken cancellationToken) =>
        throw NotSimulated();

    public Task<IReadOnlyList<string>> GetRestartStatementsAsync(
        string injected,
        CancellationToken cancellationToken
    ) => throw NotSimulated();

    private int EndOf(int file) => file < Server.Files.Count ? Server.Files[file] : Server.Log.Count;

    private long SizeOf(int file) =>
        BinlogSnapshot.Coordinates(new(file, EndOf(file) - Server.Files[file - 1])).Position;

    private IEnumerable<LogEvent> EventsOf(int file)
    {
        if (file < 1 || file > Server.Files.Count)
        {
            yield break;
        }

        var (name, start) = (BinlogSnapshot.FileName(file), Server.Files[file - 1]);
        var earlier = Server.Log.Take(start);
        yield return new(new(name, 4), 126, "Format_desc", "Binlog ver: 4");
        yield return Server is MariaDbServer
            ? new(new(name, 126), BinlogSnapshot.HeaderSize, "Gtid_list", $"[{Gtids.State(earlier)}]")
            : new(new(name, 126), BinlogSnapshot.HeaderSize, "Previous_gtids", Gtids.Set(earlier));
        for (var i = start; i < EndOf(file); i++)
        {
            var (at, entry) = (BinlogSnapshot.Coordinates(new(file, i - start)).Position, Server.Log[i]);
            var gtid =
                Server is MariaDbServer
                    ? $"BEGIN GTID {Gtids.Position(entry)}"
                    : $"SET @@SESSION.GTID_NEXT= '{Gtids.Uuid(entry.Origin)}:{entry.Number}'";
            yield return new(new(name, at), at + 25, "Gtid", gtid);
            yield return new(new(name, at + 25), at + 50, "Table_map", "table_id: 1 (app.rows)");
            yield return new(new(name, at + 50), at + 75, "Write_rows", "table_id: 1 flags: STMT_END_F");
            yield return new(
                new(name, at + 75),
                at + BinlogSnapshot.TransactionSize,
                "Xid",
                $"COMMIT /* xid={entry.Row} */"
            );
        }
    }
}
