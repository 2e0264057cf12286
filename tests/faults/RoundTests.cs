using System.Reflection;
using Ham4Db.Faults.Tests.Drawing;

namespace Ham4Db.Faults.Tests;

/// <summary>Whole rounds on real servers: those in the folder "rounds", of which each once went wrong or stands for a kind.</summary>
public sealed class RoundTests
{
    private static readonly string Folder = typeof(RoundTests)
        .Assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
        .Single(m => m.Key == "Rounds")
        .Value!;

    public static TheoryData<string> Kept { get; } =
    [
        .. Directory
            .GetFiles(Folder, "*.json")
            .Select(file => Path.GetFileNameWithoutExtension(file)!)
            .Order(StringComparer.Ordinal),
    ];

    [Theory, MemberData(nameof(Kept))]
    public async Task A_round_goes_well(string name)
    {
        var result = await LabRun.RunAsync(Round.Read(Path.Combine(Folder, name + ".json")));
        Assert.True(result.Wrongs.Count == 0, $"{result}\n{result.Log}");
    }
}
