using System.Globalization;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Parsing;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.PostgreSql;

/// <summary>Reads the write-ahead log of an instance that is down, by pg_waldump.</summary>
internal sealed class PostgreSqlLog(DatabaseOptions options, DatabasePrograms programs)
{
    // More than anybody goes through; then it is not told as a whole.
    private const int MostRecords = 5_000_000;

    /// <exception cref="ActionFailedException">It runs, or its log cannot be read.</exception>
    public async Task<LogPart> ReadAsync(uint timeline, ulong from, CancellationToken cancellationToken)
    {
        var fence = StandbyFence.Read(programs.DataFolder);
        var isFinal = fence is not null && ControlFile.Read(programs.DataFolder) is { IsShutDown: true };
        if (Postmaster.Read(programs.DataFolder).Process.Alive && !isFinal)
        {
            throw new ActionFailedException(
                "The instance is running and could write more WAL. Stop it before reading its WAL."
            );
        }
        var dump = new WalDump(from);
        var result = await programs.ReadAsync(
            "pg_waldump",
            [
                "-p",
                Path.Combine(programs.DataFolder, "pg_wal"),
                "-t",
                timeline.ToString(CultureInfo.InvariantCulture),
                "-s",
                WalPosition.Text(from),
                "-n",
                MostRecords.ToString(CultureInfo.InvariantCulture),
            ],
            options.ActionTimeout,
            dump.Read,
            cancellationToken
        );
        var part = dump.Take();
        part.FoundDown = fence is { StoppedPrimary: false };
        // A removed segment is an answer: no retry would find it, so an operator has to decide.
        var isRemoved = result.Error.Contains("could not find file", StringComparison.Ordinal);
        return part.Records == 0 && !part.Whole && !isRemoved
            ? throw new ActionFailedException("pg_waldump", result)
            : part;
    }
}
