namespace Ham4Db.TestSupport;

/// <summary>Whether the long matrices run, which only <c>./test.sh --all</c> asks for.</summary>
public static class LongMatrix
{
    public static bool IsWanted => Environment.GetEnvironmentVariable("HAM4DB_ALL_TESTS") == "1";

    /// <summary>Null if they run.</summary>
    public static string? SkipReason => IsWanted ? null : "Set HAM4DB_ALL_TESTS=1 to run it.";
}
