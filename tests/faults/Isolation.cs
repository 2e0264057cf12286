using System.Text.Json;
using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Faults.Tests.Judging;
using Ham4Db.Faults.Tests.Manager;
using Ham4Db.Faults.Tests.Reporting;
using Ham4Db.Faults.Tests.Stalls;
using Ham4Db.Topologies;

namespace Ham4Db.Faults.Tests;

/// <summary>
/// Runs each round in a process and a network namespace of its own, so that rounds reach neither one another nor the
/// machine's network, and their firewall rules end with them.
/// </summary>
internal static class Isolation
{
    /// <summary>The first argument of the process that runs a round.</summary>
    public const string Command = "isolated-round";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(12);
    private static readonly TimeSpan PerStall = TimeSpan.FromSeconds(15);

    // A round's processes live for about a minute and spend most of their processor time in the JIT compiler.
    private static readonly string[] CheapStart =
    [
        "env",
        "DOTNET_EnableWriteXorExecute=0",
        "DOTNET_TC_CallCountThreshold=800",
        "DOTNET_EnableDiagnostics=0",
    ];

    /// <summary>Null if this process can run rounds, else why not.</summary>
    public static string? WhyUnavailable =>
        Environment.IsPrivilegedProcess ? null : "Rounds need root for their network namespaces.";

    /// <param name="round">The round.</param>
    /// <param name="stalls">How many stalls to apply in place of its faults; 0 for an ordinary round.</param>
    public static async Task<RoundResult> RunAsync(Round round, int stalls = 0)
    {
        await InstallAsync(round);
        var folder = Directory.CreateTempSubdirectory("ham4db-round-").FullName;
        await using var scratch = new ScratchFolder(folder);
        round.Write(Path.Combine(folder, "round.json"));
        var output = Path.Combine(folder, "output.log");
        using var process = await CompanionProcess.StartAsync(
            [
                "unshare",
                "--net",
                .. CheapStart,
                "dotnet",
                typeof(Isolation).Assembly.Location,
                Command,
                folder,
                ServiceProcess.Program,
                $"{stalls}",
            ],
            output
        );
        using var limit = new CancellationTokenSource(Limit + (stalls * PerStall));
        await process.WaitForExitAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        process.Kill();
        var file = Path.Combine(folder, "result.json");
        return File.Exists(file)
            ? JsonSerializer.Deserialize<RoundResult>(await File.ReadAllTextAsync(file))!
            : new RoundResult(round)
            {
                Wrongs = [new Wrong(WrongKind.Lab, $"The round gave no result: {await File.ReadAllTextAsync(output)}")],
            };
    }

    /// <summary>The main method of the process that runs a round.</summary>
    public static async Task<int> ServeAsync(string folder, string service, int stalls)
    {
        ServiceProcess.Program = service;
        var round = Round.Read(Path.Combine(folder, "round.json"));
        var result = stalls > 0 ? await StallRun.RunAsync(round, stalls) : await LabRun.RunAsync(round);
        var load =
            double.Parse((await File.ReadAllTextAsync("/proc/loadavg")).Split(' ')[0]) / Environment.ProcessorCount;
        await File.WriteAllTextAsync(
            Path.Combine(folder, "result.json"),
            JsonSerializer.Serialize(result with { Load = load })
        );
        return 0;
    }

    // A round has no network to download its servers from.
    private static async Task InstallAsync(Round round)
    {
        if (round.Engine == LabEngine.PostgreSql)
        {
            await ServerBinaries.EnsurePostgreSqlAsync(CancellationToken.None);
        }
        if (round.Engine == LabEngine.MySql)
        {
            await ServerBinaries.EnsureAsync(ServerFlavor.MySql, progress: null, CancellationToken.None);
        }
        if (round.Settings.HasAgents && round.Engine != LabEngine.PostgreSql)
        {
            await MySqlAgent.UnpackProgramsAsync(
                round.Engine == LabEngine.MySql ? ServerFlavor.MySql : ServerFlavor.MariaDb
            );
        }
        // Stores and neighbors are MariaDB.
        await ServerBinaries.EnsureAsync(ServerFlavor.MariaDb, progress: null, CancellationToken.None);
    }
}
