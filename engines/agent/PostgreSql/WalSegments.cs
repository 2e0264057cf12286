namespace Ham4Db.Agent.PostgreSql;

/// <summary>The files of one timeline, from the segment that has a position to the last.</summary>
/// <param name="First">The name of the first segment.</param>
/// <param name="Last">The name of the last segment, which may be preallocated.</param>
/// <param name="IsUnused">The first segment was preallocated, and never written.</param>
/// <param name="EndsInPartial">A promotion has renamed the segment in which the timeline ends.</param>
internal sealed record WalSegments(string First, string Last, bool IsUnused, bool EndsInPartial)
{
    private const int NameLength = 24;
    private const int HeaderLength = 40;

    /// <returns>Null if the segment with that position is missing, or lacks the WAL before it.</returns>
    public static WalSegments? Find(string folder, uint timeline, ulong position)
    {
        var files = new DirectoryInfo(folder).GetFiles($"{timeline:X8}*");
        var segments = files
            .Where(file => file is { Name.Length: NameLength, Length: > 0 })
            .OrderBy(file => file.Name, StringComparer.Ordinal)
            .ToList();
        if (segments.Count == 0)
        {
            return null;
        }

        var size = (ulong)segments.Max(file => file.Length);
        var name = $"{timeline:X8}{position >> 32:X8}{(position & uint.MaxValue) / size:X8}";
        if (segments.Find(file => file.Name == name) is not { } first)
        {
            return null;
        }

        using var header = new BinaryReader(first.OpenRead());
        var isUnused = header.ReadUInt64() == 0;
        var isDamaged = isUnused && position % size > HeaderLength;
        var endsInPartial = files.Any(file => file.Extension == ".partial");
        return isDamaged ? null : new(name, segments[^1].Name, isUnused, endsInPartial);
    }
}
