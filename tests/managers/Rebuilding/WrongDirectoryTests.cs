using System.Text.Json.Nodes;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Managers.Tests.Rebuilding;

/// <summary>An agent that has the port of one server and the data directory of another.</summary>
public sealed class WrongDirectoryTests
{
    private const string Refusal = "may hold the data of another server";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory, LongData("postgresql"), InlineData("mariadb")]
    public async Task A_rebuild_leaves_another_copy_of_the_cluster_alone_whichever_server_runs(string engine)
    {
        await using var lab = await RebuildLab.StartAsync(engine);
        var (member, other) = (lab.Servers[1], lab.Servers[2]);
        var own = await ReadDataFolderAsync(lab, 1);
        var foreign = await ReadDataFolderAsync(lab, 2);
        var marker = Path.Combine(foreign, "only-copy");
        await File.WriteAllTextAsync(marker, "", Token);
        lab.KillAgent(2);
        await SetDataFolderAsync(lab, 1, foreign);

        await lab.AssertFailsAsync(Refusal, "rebuild", lab.Address(1), "--confirm");
        member.Kill();
        await lab.AssertFailsAsync(Refusal, "rebuild", lab.Address(1), "--confirm");
        other.Kill();
        await lab.AssertFailsAsync(Refusal, "rebuild", lab.Address(1), "--confirm");
        Assert.True(File.Exists(marker));

        // The member's own directory is replaced even if it is too damaged to identify itself.
        File.Delete(Path.Combine(own, member is PostgreSqlNode ? "global/pg_control" : "ibdata1"));
        await SetDataFolderAsync(lab, 1, own);
        await lab.Manager.RunAsync("rebuild", lab.Address(1), "--confirm");
        await lab.AssertFollowAsync(1);
    }

    [Fact]
    public async Task A_rebuild_names_and_keeps_what_was_never_logged()
    {
        await using var lab = await RebuildLab.StartAsync("mariadb");
        await lab.AssertFollowAsync(1, 2);
        await lab.QueryAsync(1, "SET sql_log_bin = 0; CREATE SCHEMA reports; CREATE TABLE reports.t (v int)");
        await File.WriteAllTextAsync(
            Path.Combine(await ReadDataFolderAsync(lab, 1), "dump.sql"),
            "the only dump",
            Token
        );

        var said = await lab.Manager.RunAsync("rebuild", lab.Address(1), "--confirm");

        Assert.Contains("dump.sql, reports", said.ReplaceLineEndings(" "), StringComparison.Ordinal);
        Assert.True(File.Exists(Path.Combine(Assert.Single(lab.Leftovers(1)), "dump.sql")));
    }

    private static string ConfigurationOf(RebuildLab lab, int server) => Path.Combine(lab.Folder(server), "agent.json");

    private static async Task<string> ReadDataFolderAsync(RebuildLab lab, int server)
    {
        var configuration = JsonNode.Parse(await File.ReadAllTextAsync(ConfigurationOf(lab, server), Token))!;
        return $"{configuration["Database"]!["DataFolder"]}";
    }

    private static async Task SetDataFolderAsync(RebuildLab lab, int server, string folder)
    {
        var file = ConfigurationOf(lab, server);
        var configuration = JsonNode.Parse(await File.ReadAllTextAsync(file, Token))!;
        configuration["Database"]!["DataFolder"] = folder;
        await File.WriteAllTextAsync(file, configuration.ToJsonString(), Token);
        await lab.RestartAgentAsync(server);
        await lab.WaitAsync("the agent listens", async () =>
        {
            using var client = new System.Net.Sockets.TcpClient();
            var connecting = client.ConnectAsync($"{configuration["ListenAddress"]}", (int)configuration["Port"]!);
            await Task.WhenAny(connecting);
            return connecting.IsCompletedSuccessfully;
        });
    }
}
