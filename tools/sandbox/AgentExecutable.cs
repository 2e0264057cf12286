using System.Diagnostics;
using System.Reflection;

namespace Ham4Db.Topologies;

/// <summary>The agent's own program.</summary>
public static class AgentExecutable
{
    /// <summary>The agent that was built with this, or else the package's. A benchmark can name another.</summary>
    public static string[] Command { get; set; } =
        typeof(AgentExecutable)
            .Assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
            .SingleOrDefault(m => m.Key == "Agent")
            ?.Value
            is { } built
            ? ["dotnet", Choose(built)]
            : ["ham4db-agent"];

    /// <summary>False where only the service's package is installed.</summary>
    public static bool IsInstalled =>
        (Environment.GetEnvironmentVariable("PATH") ?? "")
            .Split(':')
            .Any(directory => File.Exists(Path.Combine(directory, Command[0])));

    /// <summary>Starts one and returns at once.</summary>
    /// <param name="configuration">Its configuration's file.</param>
    /// <param name="keepsOutput">What it logs is the caller's to read.</param>
    public static Process Start(string configuration, bool keepsOutput = false) =>
        Process.Start(
            new ProcessStartInfo(Command[0], [.. Command[1..], "--config", configuration])
            {
                UseShellExecute = false,
                RedirectStandardOutput = keepsOutput,
            }
        )!;

    /// <summary>Starts one that ends when this process does, however that ends.</summary>
    /// <param name="configuration">Its configuration's file.</param>
    /// <param name="logFile">What it logs.</param>
    /// <param name="host">The host that it runs on; null for this machine's own network.</param>
    public static Task<Process> StartWithUsAsync(string configuration, string logFile, NetworkHost? host = null) =>
        ServerLauncher.StartAsync([.. host?.Enter ?? [], .. Command, "--config", configuration], logFile);

    // The form that is compiled ahead starts faster, but not every build makes it.
    private static string Choose(string built)
    {
        var folder = Path.GetDirectoryName(built)!;

        // A change of a library alone does not rewrite the agent's own file.
        var libraries = Directory.Exists(folder) ? Directory.GetFiles(folder, "Ham4Db.*.dll") : [];
        var isCurrent = libraries
            .Append(built)
            .All(file => File.GetLastWriteTimeUtc(Ahead(file)) >= File.GetLastWriteTimeUtc(file));
        return isCurrent ? Ahead(built) : built;

        string Ahead(string file) => Path.Combine(folder, "ahead", Path.GetFileName(file));
    }
}
