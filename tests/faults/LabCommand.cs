using System.Collections.Concurrent;
using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Faults.Tests.Manager;
using Ham4Db.Faults.Tests.Reporting;

namespace Ham4Db.Faults.Tests;

/// <summary><c>./bench.sh faults</c>: runs rounds and prints their summary.</summary>
internal static class LabCommand
{
    /// <returns>0 if every round passed, 1 if one did not, 2 if none could be run.</returns>
    public static async Task<int> RunAsync(string[] args)
    {
        LabOptions options;
        try
        {
            options = new LabOptions(args);
        }
        catch (FormatException exception)
        {
            await Console.Error.WriteLineAsync($"{exception.Message}\n{LabOptions.Usage}");
            return 2;
        }
        if (Isolation.WhyUnavailable is { } why)
        {
            await Console.Error.WriteLineAsync(why);
            return 2;
        }
        if (options.Service is { } service)
        {
            ServiceProcess.Program = Path.GetFullPath(service);
        }

        var folder = Directory.CreateDirectory(options.Folder).FullName;
        ConcurrentQueue<RoundResult> results = [];
        await Parallel.ForEachAsync(
            options.Rounds,
            new ParallelOptions { MaxDegreeOfParallelism = options.Parallel },
            async (round, _) =>
            {
                var result = await Isolation.RunAsync(round, options.Stalls);
                results.Enqueue(result);
                await KeepAsync(result, folder);
            }
        );
        foreach (var line in Report.Lines([.. results]))
        {
            Console.WriteLine(line);
        }
        return results.All(result => result.Wrongs.Count == 0) ? 0 : 1;
    }

    private static async Task KeepAsync(RoundResult result, string folder)
    {
        var round = result.Round;
        var file = Path.Combine(folder, $"{RoundStory.Name(round.Engine)}-{round.Seed}");
        round.Write(file + ".json");
        await File.WriteAllTextAsync(file + ".txt", $"{result}\n\n{result.Log}");
        var hasPassed = result.Wrongs.Count == 0;
        string[] lines =
        [
            $"{(hasPassed ? "pass " : "WRONG")} {round.Seed, 6} {result.Took.TotalSeconds, 4:0} s  load {result.Load, 4:0.0}  outage {result.Outage?.TotalSeconds, 6:0.00} s  {RoundStory.Summary(round)}",
            .. result.Wrongs.Select(wrong => $"      {wrong}"),
            .. hasPassed ? Array.Empty<string>() : [$"      story and log: {file}.txt"],
        ];
        // One write, because rounds end at the same time.
        Console.WriteLine(string.Join('\n', lines));
    }
}
