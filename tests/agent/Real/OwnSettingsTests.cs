using Ham4Db.Agent.Instances;
using Ham4Db.Agent.PostgreSql;
using Ham4Db.Agent.Protocol;
using Ham4Db.Agent.Tests.Support;
using Ham4Db.Topologies.PostgreSql;
using Action = Ham4Db.Agent.Protocol.Action;

namespace Ham4Db.Agent.Tests.Real;

/// <summary>What a server keeps, and what it must lose, when the agent makes it a standby.</summary>
public sealed class OwnSettingsTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_rebuilt_server_has_its_own_disk_key_and_settings_and_no_recovery_target(bool isFull)
    {
        await using var topology = await PostgreSqlTopology.StartAsync(new() { Layout = new([-1, 0]) }, Token);
        var (old, successor) = (topology.Nodes[0], topology.Nodes[1]);
        foreach (var node in topology.Nodes)
        {
            var key = Path.Combine(node.DataFolder, "server.key");
            await File.WriteAllTextAsync(key, node.Name, Token);
            topology.GiveToServers(key);
            File.SetUnixFileMode(key, UnixFileMode.UserRead);
            await node.ExecuteAsync(
                $"COPY (SELECT 'cluster_name = own_{node.Name}') TO PROGRAM 'mkdir conf.d; cat > conf.d/{node.Name}.conf'",
                Token
            );
        }

        old.Kill();
        await File.AppendAllTextAsync(
            Path.Combine(old.DataFolder, "postgresql.conf"),
            "\ninclude_dir 'conf.d'\n",
            Token
        );
        await File.AppendAllTextAsync(
            Path.Combine(old.DataFolder, "conf.d", "n1.conf"),
            "recovery_target 'immediate' # restore\nrecovery_target_action = promote\nrecovery_target_timeline=current\n",
            Token
        );
        var disk = Path.Combine(old.Folder, "disk");
        Directory.Move(old.DataFolder, disk);
        Directory.CreateSymbolicLink(old.DataFolder, disk);
        await successor.RunAsync("pg_ctl", ["promote", "-D", successor.DataFolder, "-w"], Token);
        await using var agent = await RunningAgent.StartAsync(NodeAgents.OptionsFor(topology, old));

        var build = await agent.ActAsync(
            new()
            {
                Action = Action.Build,
                BuildMode = isFull ? BuildMode.BuildFull : BuildMode.BuildIncremental,
                SourceHost = successor.Host,
                SourcePort = successor.Port,
            }
        );

        Assert.True(build.Status == OperationStatus.OperationSucceeded, build.Message);
        Assert.True(await old.QueryAsync<bool>("SELECT pg_is_in_recovery()", Token));
        Assert.Equal("own_n1", await old.QueryAsync<string>("SHOW cluster_name", Token));
        Assert.Equal(disk, new DirectoryInfo(old.DataFolder).LinkTarget);
        Assert.Equal("n1", await File.ReadAllTextAsync(Path.Combine(disk, "server.key"), Token));
        Assert.Equal(UnixFileMode.UserRead, File.GetUnixFileMode(Path.Combine(disk, "server.key")));
    }

    [Fact]
    public async Task The_environment_outlives_the_postmaster_and_the_agent()
    {
        await using var topology = await PostgreSqlTopology.StartAsync(new() { Layout = new([-1]) }, Token);
        var node = topology.Primary;
        new ServerEnvironment(node.Folder).Remember(Postmaster.Read(node.DataFolder));
        node.Kill();

        var later = new ServerEnvironment(node.Folder);
        later.Remember(Postmaster.Read(node.DataFolder));

        Assert.Equal("C.UTF-8", later.Read()["LC_ALL"]);
        Assert.Equal(DurableFile.Private, File.GetUnixFileMode(Path.Combine(node.Folder, "environment")));
    }
}
