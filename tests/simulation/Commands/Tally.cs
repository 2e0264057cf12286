using System.Text;
using Ham4Db.Simulator.Scenarios;

namespace Ham4Db.Simulator.Commands;

/// <summary>Counts the rounds with a violation, by guarantee, engine and setup.</summary>
internal static class Tally
{
    private static readonly SimEngine[] Engines = Enum.GetValues<SimEngine>();

    public static string Of(IReadOnlyList<RoundResult> results)
    {
        var table = new StringBuilder();
        foreach (var setup in results.GroupBy(result => result.IsProtected).OrderByDescending(group => group.Key))
        {
            table.AppendLine();
            table.AppendLine(Line(setup.Key ? "Protected" : "Unprotected", [.. Engines.Cast<object>(), "All"]));
            table.AppendLine(Row("Rounds", setup));
            table.AppendLine(Row("With a violation", setup.Where(result => result.Violations.Count > 0)));
            var byKind = setup
                .SelectMany(result => result.Violations.Select(violation => (violation, result)))
                .OrderBy(found => found.violation.Kind)
                .GroupBy(found => $"  {found.violation.Guarantee, -3} {found.violation.Kind}", found => found.result);
            foreach (var kind in byKind)
            {
                table.AppendLine(Row(kind.Key, kind));
            }
        }

        return table.ToString();
    }

    private static string Row(string name, IEnumerable<RoundResult> rounds)
    {
        var engines = rounds.Select(round => round.Engine).ToList();
        var counts = Engines.Select(engine => (object)engines.Count(one => one == engine));
        return Line(name, [.. counts, engines.Count]);
    }

    private static string Line(string name, object[] cells) =>
        $"{name, -26}{string.Concat(cells.Select(cell => $"{cell, 12}"))}";
}
