using System.Text;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Engines;

/// <summary>Writes entries in the GTID notations of MySQL and MariaDB.</summary>
internal static class Gtids
{
    public static string Uuid(int origin) => $"00000000-0000-0000-0000-{origin:D12}";

    public static string Position(Entry? entry) => entry is { } last ? $"0-{last.Origin}-{last.Number}" : "";

    /// <summary>gtid_binlog_state: the last transaction of each server.</summary>
    public static string State(IEnumerable<Entry> entries) =>
        string.Join(
            ',',
            entries.Reverse().DistinctBy(entry => entry.Origin).Reverse().Select(entry => Position(entry))
        );

    public static string Set(IEnumerable<Entry> entries)
    {
        var text = new StringBuilder();
        var origin = 0;
        foreach (var run in Runs(entries))
        {
            if (run.Origin != origin)
            {
                text.Append(origin == 0 ? "" : ",").Append(Uuid(run.Origin));
                origin = run.Origin;
            }

            text.Append(':').Append(run.First).Append(run.Last == run.First ? "" : $"-{run.Last}");
        }

        return text.ToString();
    }

    private static List<Run> Runs(IEnumerable<Entry> entries) =>
        Join(
            Join(entries.Select(entry => new Run(entry.Origin, entry.Number, entry.Number)))
                .OrderBy(run => (run.Origin, run.First))
        );

    private static List<Run> Join(IEnumerable<Run> runs)
    {
        List<Run> joined = [];
        foreach (var run in runs)
        {
            if (joined is [.., var last] && last.Origin == run.Origin && last.Last + 1 == run.First)
            {
                joined[^1] = last with { Last = run.Last };
            }
            else
            {
                joined.Add(run);
            }
        }

        return joined;
    }

    private readonly record struct Run(int Origin, long First, long Last);
}
