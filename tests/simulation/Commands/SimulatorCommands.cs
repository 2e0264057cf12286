using System.CommandLine;

namespace Ham4Db.Simulator.Commands;

/// <summary>The simulator's part of ./bench.sh.</summary>
internal static class SimulatorCommands
{
    /// <summary>An exit code of its own, because 1 means a violation.</summary>
    public const int BadInput = 2;

    public static int Run(string[] arguments)
    {
        var root = new RootCommand { new SimulateCommand(), new ReplayCommand() };
        var parsed = root.Parse(arguments);
        var exitCode = parsed.Invoke();
        return parsed.Errors.Count > 0 ? BadInput : exitCode;
    }
}
