using System.CommandLine;
using System.Text.Json;
using Ham4Db.Simulator.Scenarios;

namespace Ham4Db.Simulator.Commands;

/// <summary>./bench.sh simulate</summary>
internal sealed class SimulateCommand : Command
{
    private const int SearchedSeeds = 100_000;
    private const int ProgressInterval = 500;

    private readonly Option<int> _seed = Number("--seed", "The first seed.", standard: 1, most: 1_000_000_000);
    private readonly Option<int> _rounds = Number(
        "--rounds",
        "The number of rounds.",
        standard: 1000,
        most: 10_000_000
    );
    private readonly Option<int> _jobs = Number(
        "--jobs",
        "The number of processes.",
        Environment.ProcessorCount,
        most: 256
    );
    private readonly Option<SimEngine?> _engine = new("--engine") { Description = "Skips the seeds of other engines." };
    private readonly Option<FaultKind[]> _faults = new("--fault")
    {
        Description = "Skips the seeds that draw none of these faults.",
        AllowMultipleArgumentsPerToken = true,
    };
    private readonly Option<bool> _protected = new("--protected")
    {
        Description = "Skips the seeds of unprotected clusters.",
    };
    private readonly Option<bool> _unprotected = new("--unprotected")
    {
        Description = "Skips the seeds of protected clusters.",
    };

    private readonly Option<bool> _first = new("--first") { Description = "Stops at the first violation." };
    private readonly Option<int[]> _only = new("--only")
    {
        Description = "Plays these seeds instead of consecutive ones.",
        AllowMultipleArgumentsPerToken = true,
    };
    private readonly Option<string[]> _vary = new("--vary")
    {
        Description =
            "Takes the clusters and faults in turn from these seeds or scenario files, so that only the timing varies.",
        AllowMultipleArgumentsPerToken = true,
    };
    private readonly Option<DirectoryInfo> _transcripts = new Option<DirectoryInfo>("--transcripts")
    {
        Description =
            "Writes the scenario, the verbose transcript and the final API responses of each round with a violation to this directory.",
    }.AcceptExistingOnly();

    public SimulateCommand()
        : base("simulate", "Plays the rounds that consecutive seeds draw. The exit code is 1 after any violation.")
    {
        Option[] options =
        [
            _seed,
            _rounds,
            _jobs,
            _engine,
            _faults,
            _protected,
            _unprotected,
            _first,
            _only,
            _vary,
            _transcripts,
        ];
        Array.ForEach(options, Options.Add);
        SetAction(Run);
    }

    private static Option<int> Number(string name, string description, int standard, int most)
    {
        var option = new Option<int>(name) { Description = description, DefaultValueFactory = _ => standard };
        option.Validators.Add(result =>
        {
            if (
                result.Tokens is [var token]
                && !(int.TryParse(token.Value, out var value) && value >= 1 && value <= most)
            )
            {
                result.AddError($"{name} must be a number from 1 to {most}.");
            }
        });
        return option;
    }

    private int Run(ParseResult arguments)
    {
        List<Scenario> models;
        try
        {
            models = [.. (arguments.GetValue(_vary) ?? []).Select(Scenario.Load)];
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or JsonException)
        {
            Console.Error.WriteLine($"The scenario file cannot be used: {exception.Message}");
            return SimulatorCommands.BadInput;
        }

        return Play(
            arguments,
            models.Count == 0 ? ScenarioDrawer.Draw : seed => models[seed % models.Count] with { Seed = seed }
        );
    }

    private int Play(ParseResult arguments, Func<int, Scenario> draw)
    {
        var engine = arguments.GetValue(_engine);
        var kinds = arguments.GetValue(_faults) ?? [];
        var seeds = arguments.GetValue(_only) is [_, ..] chosen
            ? chosen
            : Enumerable.Range(arguments.GetValue(_seed), int.MaxValue - arguments.GetValue(_seed));
        var transcripts = arguments.GetValue(_transcripts);
        if (!seeds.Take(SearchedSeeds).Select(draw).Any(IsWanted))
        {
            Console.Error.WriteLine("No seed matches --engine, --fault, --protected and --unprotected.");
            return SimulatorCommands.BadInput;
        }

        var scenarios = seeds.Select(draw).Where(IsWanted).Take(arguments.GetValue(_rounds));
        var campaign = new Campaign(
            arguments.GetValue(_jobs),
            transcripts is null ? Detail.None : Detail.EventsAndLogs
        );
        var played = 0;
        var results = campaign.Play(scenarios, Report);

        var hours = campaign.ProcessorTime.TotalHours;
        var simulatedHours = results.Sum(result => result.SimulatedSeconds) / 3600;
        Console.WriteLine(Tally.Of(results));
        Console.WriteLine(
            $"{results.Count} rounds, {simulatedHours:0.0} simulated hours, {results.Count / hours:N0} rounds per core-hour."
        );
        if (results.Find(result => result.Violations.Count > 0) is not { } failed)
        {
            return 0;
        }

        var hint = arguments.GetValue(_vary) is [_, ..]
            ? "replay a file that --transcripts has written"
            : $"./bench.sh replay {failed.Seed}";
        Console.WriteLine($"To see what happened: {hint}");
        return 1;

        bool IsWanted(Scenario scenario) =>
            (engine is null || scenario.Setup.Engine == engine)
            && (kinds.Length == 0 || scenario.Faults.Any(fault => kinds.Contains(fault.Kind)))
            && !arguments.GetValue(scenario.Setup.IsProtected ? _unprotected : _protected);

        void Report(RoundResult result)
        {
            played++;
            if (played % ProgressInterval == 0)
            {
                Console.Error.WriteLine($"{played} rounds have ended.");
            }

            if (result.Violations.Count == 0)
            {
                return;
            }

            Console.WriteLine(result);
            if (transcripts is not null)
            {
                var scenario = draw(result.Seed);
                scenario.Write(Path.Combine(transcripts.FullName, $"{result.Seed}.json"));
                File.WriteAllLines(
                    Path.Combine(transcripts.FullName, $"{result.Seed}.txt"),
                    [$"{scenario.Setup}.", .. result.Transcript]
                );
                File.WriteAllLines(Path.Combine(transcripts.FullName, $"{result.Seed}.api"), result.Postmortem);
            }

            if (arguments.GetValue(_first))
            {
                campaign.Stop();
            }
        }
    }
}
