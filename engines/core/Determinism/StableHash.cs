namespace Ham4Db.Core.Determinism;

/// <summary>A hash that is the same in every process, unlike that of a string.</summary>
public static class StableHash
{
    /// <summary>Compares ordinally. An immutable dictionary enumerates by hash, so one that is enumerated needs this.</summary>
    public static IEqualityComparer<string> Comparer { get; } = EqualityComparer<string>.Create(string.Equals, Of);

    /// <summary>FNV-1a of the characters.</summary>
    public static int Of(string? text)
    {
        var hash = 2166136261;
        foreach (var character in text.AsSpan())
        {
            hash = unchecked((hash ^ character) * 16777619);
        }

        return unchecked((int)hash);
    }
}
