namespace Ham4Db.Durability.Tests.Support;

/// <summary>Marks the kill matrices that only <c>./test.sh --all</c> runs.</summary>
public static class LongMatrix
{
    public const string Reason = "Set HAM4DB_ALL_TESTS=1 to run it.";

    public static bool IsWanted => Environment.GetEnvironmentVariable("HAM4DB_ALL_TESTS") == "1";
}
