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

    private string Folder => Path.Combine(programs.DataFolder, "pg_wal");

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
        var part = await DumpOwnTimelinesAsync(timeline, from, cancellationToken);
        part.FoundDown = fence is { StoppedPrimary: false };
        return part;
    }

    /// <summary>Counts the commits after a position, for a report. The server may run, as a standby without a source.</summary>
    /// <returns>Null if the WAL cannot be read to its end.</returns>
    public async Task<long?> CountCommitsAsync(uint timeline, ulong from, CancellationToken cancellationToken)
    {
        try
        {
            var part = await DumpOwnTimelinesAsync(timeline, from, cancellationToken);
            return part.Whole ? (long)part.Commits : null;
        }
        catch (Exception exception) when (exception is ActionFailedException or IOException)
        {
            return null;
        }
    }

    private async Task<LogPart> DumpOwnTimelinesAsync(uint timeline, ulong from, CancellationToken cancellationToken)
    {
        var part = await DumpAsync(timeline, from, cancellationToken);

        // A primary that fails right after its promotion is on a timeline that no manager has seen.
        foreach (var (later, start) in FindTimelinesAfter(timeline))
        {
            var rest = await DumpAsync(later, start, cancellationToken);
            part.FirstCommit = part.Commits == 0 ? rest.FirstCommit : part.FirstCommit;
            part.Commits += rest.Commits;
            part.CommitsSinceStart += rest.Commits;

            // A fenced server can have replayed the successor's timeline from an archive, under the same number.
            var isOwn =
                start != from || (rest.Commits > 0 && ControlFile.Read(programs.DataFolder) is { IsStandby: false });
            part.Whole &= rest.Whole && isOwn;
        }

        return part;
    }

    private IEnumerable<(uint Timeline, ulong Start)> FindTimelinesAfter(uint timeline)
    {
        foreach (var history in Directory.EnumerateFiles(Folder, "*.history").Order(StringComparer.Ordinal))
        {
            var name = Path.GetFileNameWithoutExtension(history);
            if (
                uint.TryParse(name, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var later)
                && later > timeline
                && Directory.EnumerateFiles(Folder, name + "*").Any(file => !Path.HasExtension(file))
            )
            {
                var fork = File.ReadLines(history)
                    .Select(line => line.Split('\t'))
                    .LastOrDefault(fields => fields.Length > 1);
                yield return (
                    later,
                    WalPosition.Parse(fork?[1] ?? "")
                        ?? throw new ActionFailedException($"{history} names no position.")
                );
            }
        }
    }

    private async Task<LogPart> DumpAsync(uint timeline, ulong from, CancellationToken cancellationToken)
    {
        // A removed segment is an answer: no retry would find it, so an operator has to decide.
        var segments = WalSegments.Find(Folder, timeline, from);
        if (segments is null or { IsUnused: true })
        {
            return new() { End = from, Whole = segments is not null };
        }

        var dump = new WalDump(from);
        var result = await programs.ReadAsync(
            "pg_waldump",
            [
                "-p",
                Folder,
                "-t",
                timeline.ToString(CultureInfo.InvariantCulture),
                "-s",
                WalPosition.Text(from),
                "-n",
                MostRecords.ToString(CultureInfo.InvariantCulture),
                // Without names, pg_waldump takes the segment size from any file, and fails if that one is preallocated.
                segments.First,
                segments.Last,
            ],
            options.ActionTimeout,
            dump.Read,
            cancellationToken
        );
        var part = dump.Take();
        part.Whole &= !segments.EndsInPartial;
        var isRemoved =
            segments.EndsInPartial || result.Error.Contains("could not find file", StringComparison.Ordinal);
        return part.Records == 0 && !part.Whole && !isRemoved
            ? throw new ActionFailedException("pg_waldump", result)
            : part;
    }
}
