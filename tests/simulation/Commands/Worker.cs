using System.Text.Json;
using Ham4Db.Simulator.Contracts;
using Ham4Db.Simulator.Faults;
using Ham4Db.Simulator.Scenarios;

namespace Ham4Db.Simulator.Commands;

/// <summary>How much of a round's transcript is returned.</summary>
internal enum Detail
{
    None,
    Events,
    EventsAndLogs,
}

/// <param name="Contract">Runs this contract on the scenario's servers, instead of a round.</param>
internal sealed record WorkerRequest(
    Scenario Scenario,
    Detail Detail = Detail.None,
    Sabotage Sabotage = Sabotage.None,
    string? Contract = null
);

/// <summary>
/// The process in which rounds run, because the scheduler takes over its thread pool. It reads one request from each
/// line of its input, and writes one result to each line of its output.
/// </summary>
internal static class Worker
{
    public const string Command = "worker";

    public static int Serve()
    {
        // The embedded host warms itself up once in each process, which would give the first round another trace.
        _ = new Round(new Scenario(Seed: 0, new Setup(SimEngine.MySql), Faults: []), Detail.None).Play();
        while (Console.ReadLine() is { } line)
        {
            var (scenario, detail, sabotage, contract) = JsonSerializer.Deserialize<WorkerRequest>(
                line,
                Scenario.Json
            )!;
            var result = contract is null
                ? new Round(scenario, detail, sabotage).Play()
                : SimulatedRig.Run(scenario, contract);
            Console.WriteLine(JsonSerializer.Serialize(result, Scenario.Json));
        }

        return 0;
    }
}
