using Ham4Db.Topologies;

namespace Ham4Db.Packages.Tests;

/// <summary>The container image, built and run in a storage of the test's own.</summary>
public sealed class ContainerTests
{
    public static bool RunsAll => Environment.GetEnvironmentVariable("HAM4DB_ALL_TESTS") == "1";

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact(Skip = "Set HAM4DB_ALL_TESTS=1 to run it.", SkipUnless = nameof(RunsAll))]
    public async Task The_image_replaces_a_dead_primary_and_its_volume_keeps_the_recovery()
    {
        using var work = new TemporaryFolder();
        string[] storage = ["env", $"CONTAINERS_STORAGE_CONF={work.Path}/storage.conf"];
        await BuildAsync(work.Path, storage);
        await using var servers = await Topology.StartAsync(
            new TopologyOptions { Layout = TopologyLayout.ThreeNodes },
            Cancelled
        );
        var address = $"127.0.0.1:{FreePorts.Choose()}";
        var ham4db = $"podman exec --env HAM4DB_API=http://{address} manager ham4db";
        // Podman would raise these limits, which a confined machine does not allow, and crun refuses hybrid cgroups.
        var start = $"""
            podman --runtime runc run --detach --name manager --pull never --network host --cap-drop all --read-only \
              --ulimit nofile=$(ulimit -Hn) --ulimit nproc=4096 \
              --volume data:/var/lib/ham4db --volume {work.Path}/ham4db.conf.json:/etc/ham4db.conf.json:ro \
              --env Ham4Db__ListenAddress={address} localhost/ham4db
            """;
        await File.WriteAllTextAsync(
            $"{work.Path}/ham4db.conf.json",
            $$"""
            {
              "MySQLTopologyUser": "{{servers.ManagerUser}}",
              "MySQLTopologyPassword": "{{servers.ManagerPassword}}",
              "DiscoverySeeds": ["127.0.0.1:{{servers.Primary.Port}}"],
              "DiscoveryAllowedHosts": ["127.0.0.1"],
              "RecoverMasterClusterFilters": ["*"]
            }
            """,
            Cancelled
        );
        try
        {
            var run = await ProgramRun.OfAsync("env", [storage[1], "bash", "-ec", start]);
            Assert.SkipWhen(
                run.Errors.Contains("OCI permission denied", StringComparison.Ordinal),
                $"The image was built, but this machine refuses to run it: {run.Errors}"
            );
            Assert.True(run.Code == 0, run.Errors);
            Assert.Equal(
                "1654",
                await Bash.RunAsync("stat -c %u /proc/$(podman inspect -f {{.State.Pid}} manager)", storage)
            );
            await UntilAsync(
                $"{ham4db} clusters --json | jq -en 'input[0] | .instances == 3 and .outlook.candidate != null'"
            );

            servers.Primary.Kill();
            await UntilAsync($"{ham4db} recoveries --json | grep -w succeeded");
            var readOnly = await Task.WhenAll(
                servers.Servers.Skip(1).Select(server => server.QueryAsync<int>("SELECT @@read_only", Cancelled))
            );
            Assert.Equal([0, 1], readOnly.Order());

            Assert.Equal("0", await Bash.RunAsync("podman stop --time 60 manager >&2; podman wait manager", storage));
            await Bash.RunAsync($"podman rm manager; {start}", storage);
            await UntilAsync($"{ham4db} recoveries --json | grep -w succeeded");
        }
        finally
        {
            // Not through Bash: it must also run after a cancellation.
            await Shell.RunAsync(
                "env",
                [storage[1], "podman", "rm", "--force", "--ignore", "manager"],
                CancellationToken.None
            );
        }

        Task UntilAsync(string script) =>
            Bash.RunAsync(
                $"until {script}; do [ $SECONDS -lt 120 ] || {{ podman logs manager; exit 1; }}; sleep 1; done",
                storage
            );
    }

    private static async Task BuildAsync(string work, string[] storage)
    {
        await DebianPackages.NeedAsync("buildah podman runc mmdebstrap");
        // vfs works on any file system, and leaves no mounts.
        await File.WriteAllTextAsync(
            $"{work}/storage.conf",
            $"[storage]\ndriver = 'vfs'\ngraphroot = '{work}/images'\nrunroot = '{work}/run'\n",
            Cancelled
        );
        var (archive, release) = await DebianArchive.FindArchiveAsync("The image's base", Cancelled);
        await Bash.RunAsync(
            $"""
            packaging/publish.sh {work}/programs {BuiltPackages.Runtime}
            HAM4DB_DEBIAN_MIRROR={archive} HAM4DB_DEBIAN_RELEASE={release} packaging/image.sh {work}/programs
            """,
            storage
        );
    }
}
