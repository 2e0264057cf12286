using Ham4Db.Core.Model;
using Ham4Db.Core.PseudoGtid;

namespace Ham4Db.Core.Ports;

/// <summary>The part of <see cref="IBinlogSession"/> that needs no epoch.</summary>
public interface IUncheckedBinlog
{
    /// <summary>Lists the files of a log, oldest first; none where there is no such log. Of the relay log, those that the applier has reached.</summary>
    Task<IReadOnlyList<string>> ListLogFilesAsync(LogKind kind, CancellationToken cancellationToken);

    /// <summary>Reads events of one file of a log, in order.</summary>
    /// <param name="kind">Which log.</param>
    /// <param name="from">The file and where an event of it begins; position 0 for the file's start.</param>
    /// <param name="limit">How many events to read at most.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    Task<IReadOnlyList<LogEvent>> ReadLogEventsAsync(
        LogKind kind,
        BinlogCoordinates from,
        int limit,
        CancellationToken cancellationToken
    );

    /// <summary>Lists the binary logs, oldest first; empty when the server writes none.</summary>
    Task<IReadOnlyList<BinaryLog>> ReadBinaryLogsAsync(CancellationToken cancellationToken);

    /// <summary>Whether ordinary clients are shut out by <see cref="IBinlogSession.SetClientsShutOutAsync"/>.</summary>
    Task<bool> AreClientsShutOutAsync(CancellationToken cancellationToken);

    /// <summary>What stands against copying whole servers from or to this one, as a sentence; null when it can be done (MySQL: the clone plugin is active).</summary>
    Task<string?> WhyNotCloneAsync(CancellationToken cancellationToken);

    /// <summary>Whether everything on this server is being replaced by a copy of another one now.</summary>
    Task<bool> IsCloningAsync(CancellationToken cancellationToken);

    /// <summary>Finds the transaction that the applier stopped at, in the server's error and else in its relay log.</summary>
    /// <returns>Its GTID; null when it has none or cannot be found.</returns>
    Task<string?> FindFailedTransactionAsync(CancellationToken cancellationToken);

    /// <summary>The statements that stop replication, run <paramref name="injected"/>, and start what runs now.</summary>
    Task<IReadOnlyList<string>> GetRestartStatementsAsync(string injected, CancellationToken cancellationToken);

    /// <summary>Writes a Pseudo-GTID entry, unless the instance is read-only: the manager's account could write even then.</summary>
    /// <param name="statement">The statement that makes the entry.</param>
    /// <param name="timeout">What takes longer is given up and, where the server can do that, ended; it keeps no lock of this session.</param>
    /// <param name="cancellationToken">Stops the attempt.</param>
    /// <returns>False when the instance is read-only.</returns>
    Task<bool> TryWritePseudoGtidAsync(string statement, TimeSpan timeout, CancellationToken cancellationToken);
}
