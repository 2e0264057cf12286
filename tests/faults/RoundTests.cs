using System.Reflection;
using Ham4Db.Faults.Tests.Drawing;

namespace Ham4Db.Faults.Tests;

/// <summary>
/// Whole rounds on real servers, from the folder "rounds". Each once failed or stands for a kind of fault.
/// Rounds mostly wait, so they are in two classes, which run side by side. Each has half of the long ones.
/// </summary>
public static class RoundTests
{
    private static readonly string Folder = typeof(RoundTests)
        .Assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
        .Single(m => m.Key == "Rounds")
        .Value!;

    private static IEnumerable<string> In(params string[] folders) =>
        folders
            .SelectMany(folder => Directory.GetFiles(Path.Combine(Folder, folder), "*.json"))
            .Select(file => Path.GetRelativePath(Folder, file))
            .Order(StringComparer.Ordinal);

    private static IEnumerable<string> LongHalf(int half) => In("long").Where((_, place) => place % 2 == half);

    private static async Task RunAsync(string file)
    {
        Assert.SkipWhen(Isolation.WhyUnavailable is not null, Isolation.WhyUnavailable ?? "");
        var result = await Isolation.RunAsync(Round.Read(Path.Combine(Folder, file)));
        var unexpected = result.Wrongs.Where(wrong => !result.Round.KnownViolations.Contains(wrong.Kind.ToString()));
        Assert.False(unexpected.Any(), $"{result}\n{result.Log}");
    }

    private static Task RunLongAsync(string file)
    {
        Assert.SkipUnless(
            Environment.GetEnvironmentVariable("HAM4DB_ALL_TESTS") == "1",
            "Set HAM4DB_ALL_TESTS=1 to run it."
        );
        return RunAsync(file);
    }

    public sealed class Crashes
    {
        public static TheoryData<string> Kept { get; } = [.. In("crashes")];

        public static TheoryData<string> LongOnes { get; } = [.. LongHalf(0)];

        [Theory, MemberData(nameof(Kept))]
        public Task A_round_passes(string file) => RunAsync(file);

        [Theory, MemberData(nameof(LongOnes))]
        public Task A_long_round_passes(string file) => RunLongAsync(file);
    }

    public sealed class PartitionsAndOldDecisions
    {
        public static TheoryData<string> Kept { get; } = [.. In("partitions", "decisions")];

        public static TheoryData<string> LongOnes { get; } = [.. LongHalf(1)];

        [Theory, MemberData(nameof(Kept))]
        public Task A_round_passes(string file) => RunAsync(file);

        [Theory, MemberData(nameof(LongOnes))]
        public Task A_long_round_passes(string file) => RunLongAsync(file);
    }
}
