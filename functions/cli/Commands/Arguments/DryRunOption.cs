using System.CommandLine;

namespace Ham4Db.Cli.Commands;

/// <summary><c>--dry-run</c>: shows a plan instead of running it.</summary>
internal static class DryRunOption
{
    public static Option<bool> Create() => new("--dry-run") { Description = "Show the plan and change nothing." };
}
