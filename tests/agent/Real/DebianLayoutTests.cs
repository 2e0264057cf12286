using System.Globalization;
using Ham4Db.Agent.Protocol;
using Ham4Db.Agent.Tests.Support;
using Ham4Db.Topologies.PostgreSql;
using Action = Ham4Db.Agent.Protocol.Action;

namespace Ham4Db.Agent.Tests.Real;

/// <summary>A PostgreSQL whose configuration is not in its data folder, as Debian has it, and an account that is no superuser.</summary>
public sealed class DebianLayoutTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private const string CreateCluster = "/usr/bin/pg_createcluster";

    [Theory, InlineData(true, false), InlineData(false, false), InlineData(true, true), InlineData(false, true)]
    public async Task An_old_primary_is_set_back_and_started_with_its_own_configuration(bool rewinds, bool isDebians)
    {
        Assert.SkipUnless(!isDebians || File.Exists(CreateCluster), "This takes Debian's postgresql-common.");
        await using var topology = await PostgreSqlTopology.StartAsync(new() { Layout = new([-1, 0]) }, Token);
        var (old, successor) = (topology.Nodes[0], topology.Nodes[1]);
        await old.ExecuteAsync(DocumentedRights.Statements, Token);
        await RunningAgent.EventuallyAsync("the standby has the account", async () =>
            await successor.QueryAsync<long>(
                $"SELECT count(*) FROM pg_roles WHERE rolname = '{DocumentedRights.User}'",
                Token
            ) == 1
        );
        await old.StopAsync(Token);
        var configuration = await (isDebians ? MakeClusterAsync(old) : MoveConfigurationAsync(topology, old));

        var options = NodeAgents.OptionsFor(topology, old);
        await File.AppendAllTextAsync(
            options.Database.PassFile,
            $"*:*:*:{DocumentedRights.User}:{DocumentedRights.Password}\n",
            Token
        );
        await using var agent = await RunningAgent.StartAsync(
            options with
            {
                Database = options.Database with { ManagerUser = DocumentedRights.User },
            }
        );
        Succeeded(await agent.ActAsync(new() { Action = Action.Restart }));
        Assert.Equal(configuration, await old.QueryAsync<string>("SHOW config_file", Token));

        // Ended as by a crash, so that pg_rewind has to recover it first: for that it needs the configuration too.
        await old.ExecuteAsync("INSERT INTO writes VALUES (1, 'errant')", Token);
        await successor.RunAsync("pg_ctl", ["promote", "-D", successor.DataFolder, "-w"], Token);
        await old.RunAsync("pg_ctl", ["stop", "-D", old.DataFolder, "-m", "immediate", "-w"], Token);
        Succeeded(
            await agent.ActAsync(
                new()
                {
                    Action = Action.Build,
                    BuildMode = rewinds ? BuildMode.BuildIncremental : BuildMode.BuildFull,
                    SourceHost = successor.Host,
                    SourcePort = successor.Port,
                }
            )
        );
        Assert.Equal(configuration, await old.QueryAsync<string>("SHOW config_file", Token));
        Assert.True(await old.QueryAsync<bool>("SELECT pg_is_in_recovery()", Token));
        Assert.Empty(Directory.GetFileSystemEntries(old.Folder, "*ham4db-*"));
        // Clients' processes are the first that the kernel ends when memory runs out, and not the server's first.
        Assert.Contains(
            "PG_OOM_ADJUST_FILE=/proc/self/oom_score_adj",
            await File.ReadAllTextAsync($"/proc/{old.Pid}/environ", Token),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task A_failed_start_leads_with_the_cause_from_the_log_of_pg_ctlcluster()
    {
        Assert.SkipUnless(File.Exists(CreateCluster), "This takes Debian's postgresql-common.");
        await using var topology = await PostgreSqlTopology.StartAsync(new() { Layout = new([-1]) }, Token);
        var node = topology.Primary;
        await node.StopAsync(Token);
        await File.AppendAllTextAsync(await MakeClusterAsync(node), "ssl = on\nssl_cert_file = 'absent.crt'\n", Token);
        var options = NodeAgents.OptionsFor(topology, node);
        var database = options.Database with { LogFile = Path.Combine(node.Folder, "unused.log") };
        await using var agent = await RunningAgent.StartAsync(options with { Database = database });

        var restart = await agent.ActAsync(new() { Action = Action.Restart });

        Assert.Matches("^.{0,80}could not start server: FATAL: .*absent.crt", restart.Message);
    }

    // Debian's own program takes over what is there, and puts the configuration where its others look for it.
    private static async Task<string> MakeClusterAsync(PostgreSqlNode node)
    {
        var (version, root) = (
            node.MajorVersion.ToString(CultureInfo.InvariantCulture),
            Path.Combine(node.Folder, "etc", "postgresql")
        );
        Environment.SetEnvironmentVariable("PG_CLUSTER_CONF_ROOT", root);
        await node.RunAsync(
            CreateCluster,
            [
                "-d",
                node.DataFolder,
                "-p",
                node.Port.ToString(CultureInfo.InvariantCulture),
                "-s",
                node.SocketFolder,
                "-l",
                node.LogPath,
                version,
                node.Name,
            ],
            Token
        );
        await node.RunAsync(
            "/usr/bin/pg_ctlcluster",
            ["--skip-systemctl-redirect", version, node.Name, "start"],
            Token
        );
        return Path.Combine(root, version, node.Name, "postgresql.conf");
    }

    // The server runs as it was; from now on its data folder has no configuration.
    private static async Task<string> MoveConfigurationAsync(PostgreSqlTopology topology, PostgreSqlNode node)
    {
        var folder = Directory.CreateDirectory(Path.Combine(node.Folder, "it's etc")).FullName;
        foreach (var name in new[] { "postgresql.conf", "pg_hba.conf", "pg_ident.conf" })
        {
            File.Move(Path.Combine(node.DataFolder, name), Path.Combine(folder, name));
            topology.GiveToServers(Path.Combine(folder, name));
        }

        var file = Path.Combine(folder, "postgresql.conf");
        var quoted = folder.Replace("'", "''", StringComparison.Ordinal);
        await File.AppendAllTextAsync(
            file,
            $"data_directory = '{node.DataFolder}'\nhba_file = '{quoted}/pg_hba.conf'\nident_file = '{quoted}/pg_ident.conf'\n",
            Token
        );
        await node.RunAsync(
            "pg_ctl",
            ["start", "-D", node.DataFolder, "-l", node.LogPath, "-w", "-o", $"-c config_file=\"{file}\""],
            Token
        );
        return file;
    }

    private static void Succeeded(Operation operation) =>
        Assert.True(operation.Status == OperationStatus.OperationSucceeded, $"{operation.Action}: {operation.Message}");
}
