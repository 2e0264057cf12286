using System.CommandLine;
using System.Text.Json;
using Ham4Db.Simulator.Scenarios;

namespace Ham4Db.Simulator.Commands;

/// <summary>./bench.sh replay</summary>
internal sealed class ReplayCommand : Command
{
    private readonly Argument<string> _round = new("round") { Description = "A seed, or a scenario file." };
    private readonly Option<bool> _whole = new("--whole") { Description = "Does not shrink the round." };
    private readonly Option<bool> _verbose = new("--verbose") { Description = "Adds the logs of managers and agents." };
    private readonly Option<string> _keep = new("--keep") { Description = "Writes the scenario to this file." };

    public ReplayCommand()
        : base(
            "replay",
            "Shrinks a round to the fewest faults that still cause its first violation, and prints its transcript."
        )
    {
        Arguments.Add(_round);
        Option[] options = [_whole, _verbose, _keep];
        Array.ForEach(options, Options.Add);
        SetAction(RunOrExplain);
    }

    private int RunOrExplain(ParseResult arguments)
    {
        try
        {
            return Run(arguments);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or JsonException)
        {
            Console.Error.WriteLine($"The scenario file cannot be used: {exception.Message}");
            return SimulatorCommands.BadInput;
        }
    }

    private int Run(ParseResult arguments)
    {
        var scenario = Scenario.Load(arguments.GetRequiredValue(_round));
        using var player = new Player();
        if (!arguments.GetValue(_whole) && player.Play(scenario).Violations is [var first, ..])
        {
            var drawn = scenario.Faults.Count;
            scenario = new Shrinker(simpler =>
                player.Play(simpler).Violations.Any(one => one.Kind == first.Kind)
            ).Shrink(scenario);
            Console.WriteLine($"{scenario.Faults.Count} of {drawn} faults suffice for {first.Kind}.");
        }

        var result = player.Play(scenario, arguments.GetValue(_verbose) ? Detail.EventsAndLogs : Detail.Events);
        Console.WriteLine($"{scenario.Setup}.\n");
        Console.WriteLine(string.Join('\n', result.Transcript));
        Console.WriteLine($"\nViolations: {result.Violations.Count}. Trace {result.Trace}, {result.Steps} steps.");
        if (arguments.GetValue(_keep) is { } file)
        {
            scenario.Write(file);
        }

        return result.Violations.Count == 0 ? 0 : 1;
    }
}
