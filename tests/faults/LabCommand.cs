using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Faults.Tests.Manager;
using Ham4Db.Faults.Tests.Reporting;
using Ham4Db.Faults.Tests.Stalls;

namespace Ham4Db.Faults.Tests;

/// <summary><c>./bench.sh faults</c>: rounds one after the other, and what they come to.</summary>
internal static class LabCommand
{
    private const string Usage =
        "usage: ./bench.sh faults [--seed N] [--rounds M] [--engine mariadb|mysql|postgresql] [--stalls N] [--round FILE] [--managers N [--stores shared|separate]] [--keep FOLDER] [--service ham4db.dll]";

    /// <returns>0 when every round was well, 1 when one was not, 2 for wrong options.</returns>
    public static async Task<int> RunAsync(string[] args)
    {
        if (Rounds(args) is not { } rounds)
        {
            await Console.Error.WriteLineAsync(Usage);
            return 2;
        }

        if (Find(args, "--service") is { } service)
        {
            ServiceProcess.Program = Path.GetFullPath(service);
        }
        if (Find(args, "--stalls") is { } stalls)
        {
            return await StallAsync(rounds, int.Parse(stalls));
        }
        ManagerGroup.Count = int.Parse(
            Find(args, "--managers") ?? "1",
            System.Globalization.CultureInfo.InvariantCulture
        );
        ManagerGroup.AreSeparate = Find(args, "--stores") == "separate";
        var folder = Directory.CreateDirectory(Find(args, "--keep") ?? Path.Combine("artifacts", "faults")).FullName;
        List<RoundResult> results = [];
        foreach (var round in rounds)
        {
            var result = await LabRun.RunAsync(round);
            results.Add(result);
            Console.WriteLine(
                $"{(result.Wrongs.Count == 0 ? "well " : "WRONG")} {round.Seed, 6} {result.Took.TotalSeconds, 4:0} s  outage {result.Outage?.TotalSeconds, 6:0.00} s  {RoundStory.Summary(round)}"
            );
            var file = Path.Combine(folder, $"{RoundStory.Name(round.Engine)}-{round.Seed}");
            round.Write(file + ".json");
            await File.WriteAllTextAsync(file + ".txt", $"{result}\n\n{result.Log}");
            if (result.Wrongs.Count > 0)
            {
                Console.WriteLine(
                    $"{result}\nTo keep it as a test: cp {file}.json tests/faults/rounds/; the whole log is in {file}.txt\n"
                );
            }
        }

        foreach (var line in Report.Lines(results))
        {
            Console.WriteLine(line);
        }
        return results.All(result => result.Wrongs.Count == 0) ? 0 : 1;
    }

    private static async Task<int> StallAsync(IEnumerable<Round> rounds, int count)
    {
        var code = 0;
        foreach (var round in rounds)
        {
            var wrong = await StallRun.RunAsync(round.Engine, round.Seed, count, Console.WriteLine);
            Console.WriteLine(
                $"{round.Engine}, seed {round.Seed}: {(wrong is null ? $"no recovery in {count} stalls" : "WRONG " + wrong)}"
            );
            if (wrong is not null)
            {
                code = 1;
            }
        }

        return code;
    }

    private static IEnumerable<Round>? Rounds(string[] args)
    {
        string[] known =
        [
            "--seed",
            "--rounds",
            "--engine",
            "--round",
            "--keep",
            "--service",
            "--managers",
            "--stores",
            "--stalls",
        ];
        if (args.Length % 2 != 0 || args.Where((_, i) => i % 2 == 0).Any(name => !known.Contains(name)))
        {
            return null;
        }
        if (
            (Find(args, "--managers") ?? "1") is not ("1" or "2" or "3" or "4" or "5")
            || (Find(args, "--stores") ?? "shared") is not ("shared" or "separate")
        )
        {
            return null;
        }
        if (!uint.TryParse(Find(args, "--stalls") ?? "0", out _))
        {
            return null;
        }
        if (Find(args, "--round") is { } file)
        {
            return [Round.Read(file)];
        }
        LabEngine? engine = null;
        if (Find(args, "--engine") is { } name)
        {
            if (!Enum.TryParse<LabEngine>(name, ignoreCase: true, out var parsed) || char.IsAsciiDigit(name[0]))
            {
                return null;
            }
            engine = parsed;
        }

        return
            long.TryParse(Find(args, "--seed") ?? "1", out var seed)
            && int.TryParse(Find(args, "--rounds") ?? "1", out var count)
            && count > 0
            ? Enumerable.Range(0, count).Select(i => RoundDrawer.Draw(seed + i, engine))
            : null;
    }

    private static string? Find(string[] args, string name) =>
        Array.IndexOf(args, name) is >= 0 and var at && at + 1 < args.Length ? args[at + 1] : null;
}
