using Ham4Db.Simulator.Scenarios;

namespace Ham4Db.Simulator.Commands;

/// <summary>Finds the smallest scenario that still fails.</summary>
internal sealed class Shrinker(Func<Scenario, bool> fails)
{
    // Removing a fault changes the order of all later steps, so a race needs several schedules to appear again.
    private const int Schedules = 6;

    public Scenario Shrink(Scenario failing)
    {
        while (Simplify(failing).SelectMany(OnSeveralSchedules).FirstOrDefault(fails) is { } simpler)
        {
            failing = simpler;
        }

        return failing;
    }

    private static IEnumerable<Scenario> OnSeveralSchedules(Scenario scenario) =>
        Enumerable.Range(0, Schedules).Select(offset => scenario with { Seed = unchecked(scenario.Seed + offset) });

    private static IEnumerable<Scenario> Simplify(Scenario scenario)
    {
        var withFewerFaults = Enumerable.Range(0, scenario.Faults.Count).Select(index => Without(scenario, index));
        var setup = scenario.Setup;
        Setup[] plainer =
        [
            setup with
            {
                Managers = 1,
            },
            setup with
            {
                HasRouter = false,
            },
            setup with
            {
                HasDistantServer = false,
            },
            setup with
            {
                HasPreferredServer = false,
            },
        ];
        var withPlainerSetup = plainer
            .Where(other => other != setup && scenario.Faults.All(fault => other.Allows(fault.Kind)))
            .Select(other => scenario with { Setup = other });
        return withFewerFaults.Concat(withPlainerSetup);
    }

    private static Scenario Without(Scenario scenario, int index)
    {
        var faults = scenario.Faults.ToList();
        var removed = faults[index];
        faults.RemoveAt(index);

        // The next fault keeps its moment, if both count the same thing.
        if (index < faults.Count && faults[index].Trigger == removed.Trigger)
        {
            faults[index] = faults[index] with { After = faults[index].After + removed.After };
        }

        return scenario with
        {
            Faults = faults,
        };
    }
}
