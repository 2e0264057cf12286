using Ham4Db.Bench;

namespace Ham4Db.Production.Tests;

/// <summary>The results of a benchmark's rounds, by name.</summary>
internal sealed class Figures
{
    private readonly Dictionary<string, List<double>> _rounds = [];

    public void Add(string name, double figure)
    {
        _rounds[name] = [.. _rounds.GetValueOrDefault(name, []), figure];
        Console.Error.WriteLine($"{name}: {figure:F2}, load {File.ReadAllText("/proc/loadavg").Split(' ')[0]}");
    }

    public void Print(string title)
    {
        Console.WriteLine($"{title}: median (range)");
        foreach (var (name, figures) in _rounds)
        {
            var all = Statistics.Of(figures);
            Console.WriteLine($"  {name}: {all.Median:F2} ({all.Min:F2} to {all.Max:F2})");
        }
    }
}
