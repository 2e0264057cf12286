using Ham4Db.Core.Gtid;
using Ham4Db.Engines.PostgreSql.Probing;

namespace Ham4Db.Engines.PostgreSql.Sessions;

/// <summary>One look at a standby's receiver and startup process.</summary>
/// <param name="Received">The received position. After a restart it is 0 until the WAL on disk has been replayed.</param>
/// <param name="Replayed">The replayed position.</param>
/// <param name="Startup">What the startup process is doing.</param>
/// <param name="ReceiverProcess">The receiver's process ID; null if none runs.</param>
/// <param name="IsStreaming">The receiver streams.</param>
internal sealed record ReplayProgress(
    ulong Received,
    ulong Replayed,
    StartupState Startup,
    string? ReceiverProcess,
    bool IsStreaming
)
{
    /// <summary>The query whose row <see cref="Of"/> reads.</summary>
    public const string Statement = $"""
        SELECT pg_last_wal_receive_lsn()::text, pg_last_wal_replay_lsn()::text,
          (SELECT wait_event_type || ':' || wait_event FROM pg_stat_activity WHERE backend_type = 'startup'), pid, status
        FROM (SELECT) server LEFT JOIN ({ProbeStatements.Receiver}) receiver (status, timeline, flushed, pid) ON true
        """;

    /// <summary>Nothing is left to replay in pg_wal or in the archive, except perhaps a partial record.</summary>
    public bool IsAtEnd { get; private init; }

    /// <summary>Reads a row.</summary>
    public static ReplayProgress Of(string?[] row) =>
        new(
            WalSet.PositionOf(row[0]),
            WalSet.PositionOf(row[1]),
            StartupStates.Of(row[2] ?? ""),
            row[3],
            row[4] == "streaming"
        );

    /// <summary>
    /// This look, judged together with the previous one. A waiting startup process may not have woken up yet for WAL that
    /// just arrived, so it must be seen twice. With a slow archive it never sleeps, but it turns to a new receiver only
    /// after it has exhausted the archive and pg_wal.
    /// </summary>
    public ReplayProgress After(ReplayProgress? before)
    {
        if (before is null || (before.Received, before.Replayed) != (Received, Replayed))
        {
            return this;
        }

        var keepsWaiting = Startup.AwaitsWal() && before.Startup == Startup && before.IsStreaming == IsStreaming;
        var turnsToReceiver =
            before is { Startup: StartupState.Working, ReceiverProcess: null } && Startup == StartupState.AwaitsStream;
        return this with { IsAtEnd = keepsWaiting || turnsToReceiver };
    }

    /// <summary>Whether replay has reached a position, or the partial record that contains it.</summary>
    public bool HasReached(ulong position) => Replayed >= position || (IsAtEnd && Received >= position);
}
