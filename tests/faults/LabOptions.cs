using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Faults.Tests.Stalls;

namespace Ham4Db.Faults.Tests;

/// <summary>The command line of <c>./bench.sh faults</c>.</summary>
/// <remarks>
/// <c>--draw switchovers</c> runs busy clusters without faults. With <c>agents</c>, an asynchronous primary must fence
/// itself before the promotion. With <c>handovers</c>, another manager must finish the failover. <c>--stalls</c> applies
/// stalls that must not start a recovery, and <c>--service</c> tests another manager build with the current agents.
/// </remarks>
internal sealed class LabOptions
{
    public const string Usage =
        "usage: ./bench.sh faults [--seed N] [--rounds M] [--parallel N] [--engine mariadb|mysql|postgresql] [--draw faults|switchovers|agents|handovers|protected] [--stalls N] [--round FILE|FOLDER] [--managers N] [--stores shared|separate] [--keep FOLDER] [--service ham4db.dll]";

    private static readonly string[] Names =
    [
        "--seed",
        "--rounds",
        "--parallel",
        "--engine",
        "--draw",
        "--stalls",
        "--round",
        "--managers",
        "--stores",
        "--keep",
        "--service",
    ];

    private readonly Dictionary<string, string> _values = [];

    /// <exception cref="FormatException">An option is unknown or has a wrong value.</exception>
    public LabOptions(string[] args)
    {
        foreach (var pair in args.Chunk(2))
        {
            if (pair.Length < 2 || !Names.Contains(pair[0]))
            {
                throw new FormatException($"'{pair[0]}' is no option, or has no value.");
            }
            _values[pair[0]] = pair[1];
        }
        Parallel = Number("--parallel", 1, 64) ?? 1;
        Stalls = Number("--stalls", 1, 10_000) ?? 0;
        Rounds = [.. ReadOrDraw().Select(round => Stalls > 0 ? StallRun.RoundFor(round) : WithManagers(round))];
    }

    public int Parallel { get; }

    public int Stalls { get; }

    public IReadOnlyList<Round> Rounds { get; }

    public string Folder => _values.GetValueOrDefault("--keep", Path.Combine("artifacts", "faults"));

    public string? Service => _values.GetValueOrDefault("--service");

    private IEnumerable<Round> ReadOrDraw()
    {
        if (_values.TryGetValue("--round", out var path))
        {
            string[] files = Directory.Exists(path) ? Directory.GetFiles(path, "*.json") : [path];
            return files.Length > 0 && files.All(File.Exists)
                ? files.Order().Select(Round.Read)
                : throw new FormatException($"There is no round in '{path}'.");
        }
        LabEngine? engine = Word("--engine", "mariadb", "mysql", "postgresql") is { } name
            ? Enum.Parse<LabEngine>(name, ignoreCase: true)
            : null;
        Func<long, LabEngine?, Round> draw = Word(
            "--draw",
            "faults",
            "switchovers",
            "agents",
            "handovers",
            "protected"
        ) switch
        {
            "switchovers" => RoundDrawer.DrawSwitchover,
            "agents" => RoundDrawer.DrawAgents,
            "handovers" => RoundDrawer.DrawHandover,
            "protected" => RoundDrawer.DrawProtected,
            _ => RoundDrawer.Draw,
        };
        long seed = Number("--seed", 0, int.MaxValue) ?? 1;
        return Enumerable.Range(0, Number("--rounds", 1, 100_000) ?? 1).Select(index => draw(seed + index, engine));
    }

    private Round WithManagers(Round round)
    {
        var count = Number("--managers", 1, 5);
        var stores = Word("--stores", "shared", "separate");
        if (count is null && stores is null)
        {
            return round;
        }
        var placement = round.Placement;
        var sides = Enumerable
            .Range(placement.Managers[0], count ?? placement.Managers.Count)
            .Select(side => side % placement.CountSides());
        var isShared = stores != "separate";
        // A store that is not there cannot be lost, and a shared one is not in the manager's data directory.
        var impossible = isShared ? FaultKind.ManagerRestore : FaultKind.StoreLoss;
        return round with
        {
            Placement = placement with { Managers = [.. sides], Store = isShared ? placement.Store ?? 0 : null },
            Faults =
            [
                .. round.Faults.Select(fault =>
                    fault.Kind == impossible ? fault with { Kind = FaultKind.Kill } : fault
                ),
            ],
        };
    }

    private int? Number(string name, int least, int most)
    {
        if (!_values.TryGetValue(name, out var text))
        {
            return null;
        }
        return int.TryParse(text, out var number) && number >= least && number <= most
            ? number
            : throw new FormatException($"{name} takes a number from {least} to {most}.");
    }

    private string? Word(string name, params string[] words) =>
        !_values.TryGetValue(name, out var text) || words.Contains(text)
            ? text
            : throw new FormatException($"{name} takes one of: {string.Join(", ", words)}.");
}
