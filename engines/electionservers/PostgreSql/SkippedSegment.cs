namespace Ham4Db.ElectionServers.PostgreSql;

/// <summary>
/// A primary that dies at the end of a WAL segment, as on a full disk, leaves its standbys with a partial record. One that
/// waits for the rest then streams the new timeline from the next segment on, misses the one with the fork, and panics.
/// After a restart, it asks for that segment.
/// </summary>
public static class SkippedSegment
{
    private const long BytesPerLog = 1L << 32;

    /// <summary>The timeline of which a standby has WAL, but not the first segment; null if there is none.</summary>
    public static long? FindTimeline(string dataFolder)
    {
        var wal = new DirectoryInfo(Path.Combine(dataFolder, "pg_wal"));
        if (!wal.Exists || Timelines.Read(dataFolder) is not { Ends: [.., var fork], Newest: var newest })
        {
            return null;
        }

        var size = wal.EnumerateFiles($"{newest:X8}{new string('?', 16)}").Max(file => (long?)file.Length) ?? 0;
        if (size == 0)
        {
            return null;
        }

        // A checkpoint removes the segments of both timelines together.
        var segment = $"{fork.Lsn / BytesPerLog:X8}{fork.Lsn % BytesPerLog / size:X8}";
        return Has(fork.Timeline) && !Has(newest) ? newest : null;

        bool Has(long timeline) => File.Exists(Path.Combine(wal.FullName, $"{timeline:X8}{segment}"));
    }
}
