using System.Globalization;
using NpgsqlTypes;

namespace Ham4Db.ElectionServers.PostgreSql;

/// <summary>A timeline with the places at which its ancestors end.</summary>
internal sealed record Timelines(long Newest, IReadOnlyList<WalPlace> Ends)
{
    private const int SegmentNameLength = 24;

    /// <summary>Reads the newest history file, whose timeline a standby will follow.</summary>
    public static Timelines Read(string dataFolder)
    {
        if (
            Directory.GetFiles(Path.Combine(dataFolder, "pg_wal"), "*.history").Max(StringComparer.Ordinal)
            is not { } file
        )
        {
            return new(1, []);
        }

        var ends = File.ReadLines(file)
            .Select(line => line.Split('\t'))
            .Where(fields => fields.Length > 1)
            .Select(fields => new WalPlace(
                long.Parse(fields[0]),
                (long)(ulong)NpgsqlLogSequenceNumber.Parse(fields[1])
            ));
        return new(long.Parse(Path.GetFileNameWithoutExtension(file), NumberStyles.HexNumber), [.. ends]);
    }

    /// <summary>Whether a server has WAL of a later timeline. A history file alone may have come from the archive.</summary>
    public static bool HasWalAfter(string dataFolder, long timeline) =>
        Directory
            .EnumerateFiles(Path.Combine(dataFolder, "pg_wal"), new string('?', SegmentNameLength))
            .Select(Path.GetFileName)
            .Any(name =>
                name!.Length == SegmentNameLength
                && long.TryParse(name[..8], NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var own)
                && own > timeline
            );

    /// <summary>Whether a timeline is the newest or one of its ancestors.</summary>
    public bool Contains(long timeline) => timeline == Newest || EndOf(timeline) is not null;

    /// <summary>Where a timeline ends; null for the newest, and for one that is no ancestor.</summary>
    public long? EndOf(long timeline) =>
        Ends.Where(end => end.Timeline == timeline).Select(end => (long?)end.Lsn).FirstOrDefault();

    /// <summary>A text such as <c>1:4096 2:</c>, which begins with the text of each ancestor.</summary>
    public override string ToString() => string.Concat(Ends.Select(end => $"{end.Timeline}:{end.Lsn} ")) + $"{Newest}:";
}
