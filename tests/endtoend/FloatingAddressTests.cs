using System.Diagnostics;
using Ham4Db.EndToEnd.Tests.Support;
using Ham4Db.Topologies;

namespace Ham4Db.EndToEnd.Tests;

/// <summary>Runs the files of docs/routing.md with keepalived on three hosts.</summary>
public sealed class FloatingAddressTests : IAsyncDisposable
{
    private const string Floating = "192.0.2.100";

    private readonly string _folder = Directory.CreateTempSubdirectory("ham4db-keepalived-").FullName;
    private readonly List<Process> _daemons = [];

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        foreach (var daemon in _daemons)
        {
            daemon.Kill(entireProcessTree: true);
            await daemon.WaitForExitAsync(CancellationToken.None);
            daemon.Dispose();
        }

        foreach (var log in Directory.EnumerateFiles(_folder, "log", SearchOption.AllDirectories))
        {
            Output.Write(await File.ReadAllTextAsync(log, CancellationToken.None));
        }

        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task The_address_follows_the_primary_and_stays_without_a_manager()
    {
        Assert.Null(await TopologyNetwork.WhyUnavailableAsync(Cancelled));
        var root = await ServiceProgram.UnpackAsync("keepalived", "keepalived", suite: null, Cancelled);
        var topology = new TopologyOptions { Layout = TopologyLayout.ThreeNodes, UseNetworkNamespaces = true };
        await using var fleet = await Fleet.StartAsync(topology, o => o with { InstancePollSeconds = 1 }, Cancelled);
        var network = fleet.Topology.Network!;
        await fleet.RestartHostAsync(o =>
            o with
            {
                ListenAddress = $"{network.HostAddress}:{FreePorts.Choose()}",
                AuthenticationMethod = "basic",
                HTTPAuthUser = "admin",
                HTTPAuthPassword = Guid.NewGuid().ToString(),
                AnonymousLoadBalancerChecks = true,
            }
        );
        for (var host = 0; host < 3; host++)
        {
            await StartKeepalivedAsync(fleet, host, root);
        }

        await WaitForHolderAsync(fleet, 0);
        await fleet.EndHostAsync();
        for (var watch = Stopwatch.StartNew(); watch.Elapsed.TotalSeconds < 3; )
        {
            Assert.Equal([0], await HoldersAsync(network));
            await Task.Delay(200, Cancelled);
        }

        await fleet.StartHostAsync(Cancelled);
        Assert.Empty((await fleet.SwitchOverAsync(fleet.Key(1))).Errors);
        await WaitForHolderAsync(fleet, 1);
        await fleet.WaitUntilWellAsync(1);

        // This host never learns that it has lost the role, and must be outbid.
        await network.CutFromManagerAsync(1, Cancelled);
        fleet.Server(1).Kill();
        await fleet.WaitForAsync("only the new primary has the address", async () =>
            await HoldersAsync(network) is [var holder and not 1]
            && await fleet.Server(holder).QueryAsync<bool>("SELECT NOT @@read_only", Cancelled)
        );
    }

    private static Task WaitForHolderAsync(Fleet fleet, int host) =>
        fleet.WaitForAsync($"only host {host} has the address", async () =>
            (await HoldersAsync(fleet.Topology.Network!)).SequenceEqual([host])
        );

    private static async Task<List<int>> HoldersAsync(TopologyNetwork network)
    {
        var shown = await Task.WhenAll(
            Enumerable
                .Range(0, 3)
                .Select(host =>
                    Shell.RunAsync(
                        "ip",
                        ["-n", network.NamespaceOf(host), "address", "show", "to", Floating],
                        Cancelled
                    )
                )
        );
        return [.. Enumerable.Range(0, 3).Where(host => shown[host].Contains(Floating, StringComparison.Ordinal))];
    }

    private async Task StartKeepalivedAsync(Fleet fleet, int host, string root)
    {
        var folder = Directory.CreateDirectory($"{_folder}/{host}").FullName;
        var page = await File.ReadAllTextAsync(Path.Combine(AppContext.BaseDirectory, "routing.md"), Cancelled);
        var blocks = page[page.IndexOf("## A floating IP address", StringComparison.Ordinal)..]
            .Replace("/run/", $"{folder}/", StringComparison.Ordinal)
            .Replace("/etc/keepalived", folder, StringComparison.Ordinal)
            .Replace("192.0.2.11:3306", $"{fleet.Key(host)}", StringComparison.Ordinal)
            .Replace(
                "https://ham4db.example.com:3000",
                $"http://{fleet.Options.ListenAddress}",
                StringComparison.Ordinal
            )
            .Split("```");
        await File.WriteAllTextAsync($"{folder}/ham4db-primary", blocks[1]["sh\n".Length..], Cancelled);
        await File.WriteAllTextAsync($"{folder}/keepalived.conf", blocks[3]["conf\n".Length..], Cancelled);
        await Shell.RunAsync("chmod", ["755", $"{folder}/ham4db-primary"], Cancelled);

        var libraries = new[] { $"{root}/lib", $"{root}/usr/lib" }
            .Where(Directory.Exists)
            .SelectMany(lib => Directory.GetDirectories(lib, "*-linux-gnu"))
            .ToList();
        var loader = libraries.SelectMany(lib => Directory.GetFiles(lib, "ld-linux*")).First();
        string[] enter = ["ip", "netns", "exec", fleet.Topology.Network!.NamespaceOf(host)];
        string[] program = [loader, "--library-path", string.Join(':', libraries), $"{root}/usr/sbin/keepalived"];
        string[] arguments =
        [
            "-nlPG",
            "-f",
            $"{folder}/keepalived.conf",
            "-p",
            $"{folder}/pid",
            "-r",
            $"{folder}/vrrp",
        ];
        _daemons.Add(await CompanionProcess.StartAsync([.. enter, .. program, .. arguments], $"{folder}/log"));
    }
}
