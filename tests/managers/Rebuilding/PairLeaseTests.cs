using System.Data.Common;
using System.Text.Json.Nodes;
using Ham4Db.Topologies;

namespace Ham4Db.Managers.Tests.Rebuilding;

/// <summary>The write lease does not keep down a primary that no other server replaces.</summary>
public sealed class PairLeaseTests
{
    private const string Long = "Set HAM4DB_ALL_TESTS=1 to run it.";

    private static readonly TimeSpan TwoLeases = TimeSpan.FromSeconds(10);

    public static bool RunsAll => RoutingTests.RunsAll;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Skip = Long, SkipUnless = nameof(RunsAll))]
    public async Task A_replica_without_free_connections_renews_the_lease()
    {
        await using var lab = await StartAsync("mariadb");
        lab.Manager.Kill();
        await lab.QueryAsync(1, "SET GLOBAL max_connections = 10");
        List<DbConnection> readers = [];
        try
        {
            var refusal = await Assert.ThrowsAnyAsync<DbException>(async () =>
            {
                while (readers.Count < 20)
                {
                    readers.Add(await lab.Servers[1].ConnectAsync(Token));
                }
            });
            Assert.Contains("Too many connections", refusal.Message, StringComparison.Ordinal);
            await AssertKeepsWritingAsync(lab);

            await lab.RestartAgentAsync(0);
            await AssertKeepsWritingAsync(lab);
        }
        finally
        {
            readers.ForEach(reader => reader.Dispose());
        }
    }

    [Fact(Skip = Long, SkipUnless = nameof(RunsAll))]
    public async Task Losing_the_manager_and_the_agent_of_a_rebuilding_standby_does_not_suspend_the_primary()
    {
        await using var lab = await StartAsync("postgresql");
        await lab.BeginAsync(1);
        await lab.ReachAsync("install");
        lab.KillAgent(1);
        // A silent agent stops being a witness too, but only after 30 seconds.
        await WaitForGaugeAsync(lab, "lease_witnesses 0").WaitAsync(TwoLeases, Token);
        lab.Manager.Kill();

        await AssertKeepsWritingAsync(lab);

        await lab.RestartAgentAsync(1);
        await lab.Manager.StartAsync();
        Assert.Empty(await lab.ErrorAsync());
        await lab.AssertFollowAsync(1);
        Assert.Empty(lab.Leftovers(1));
        await lab.WaitForClusterAsync("\"isFailoverReady\":true");
        await WaitForGaugeAsync(lab, "lease_witnesses 1");
    }

    [Fact(Skip = Long, SkipUnless = nameof(RunsAll))]
    public async Task The_primary_accepts_writes_again_if_the_candidate_dies_during_the_wait()
    {
        await using var lab = await StartAsync("mariadb");
        lab.Servers[0].Hang();
        await lab.WaitForRecoveryAsync("wait-for-self-fencing");
        lab.Servers[1].Kill();

        // The agent takes over the suspension when the lease expires, and only the agent ends it.
        await lab.WaitForRecoveryAsync("\"status\":\"failed\"");

        // The manager's fence waits in the server's socket, and must not take effect late.
        await Task.Delay(TimeSpan.FromSeconds(3), Token);
        await using var connection = await lab.Servers[0].ConnectAsync(Token);
        Assert.True(await lab.Servers[0].IsWritableAsync(connection), $"{lab.Manager}");
    }

    [Fact(Skip = Long, SkipUnless = nameof(RunsAll))]
    public async Task The_primary_accepts_writes_again_if_the_candidate_fails_after_the_demotion()
    {
        await using var lab = await StartAsync("mariadb");
        // The replica applies this statement until after the lease has expired, and then stops at a duplicate key.
        await lab.QueryAsync(1, "SET sql_log_bin = 0; INSERT INTO shop.orders VALUES (0, 'own')");
        await lab.QueryAsync(
            0,
            "SET binlog_format = STATEMENT; INSERT INTO shop.orders VALUES (0, SLEEP(35 * @@read_only))"
        );
        await lab.WaitAsync("the applier sleeps", async () =>
            await lab.QueryAsync(1, "SELECT id FROM information_schema.processlist WHERE state = 'User sleep'") != ""
        );
        lab.Servers[0].Hang();

        await lab.WaitForRecoveryAsync("wait-for-apply");
        await lab.WaitForRecoveryAsync("unfence-old-primary");

        await lab.WaitAsync("the primary is writable", async () =>
            await lab.QueryAsync(0, "SELECT @@read_only") == "0"
        );
    }

    [Fact(Skip = Long, SkipUnless = nameof(RunsAll))]
    public async Task A_manager_with_an_empty_store_explains_how_to_resume_the_primary()
    {
        await using var lab = await StartAsync("postgresql");
        lab.Manager.Kill();
        lab.KillAgent(1);
        lab.Servers[1].Kill();
        await WaitForGaugeAsync(lab, "suspended 1");
        lab.DeleteStore();
        await lab.Manager.StartAsync();

        await lab.WaitAsync("the status names the remedy", async () =>
            (await ReadStatusAsync(lab)).Contains("Fencing:Enabled", StringComparison.Ordinal)
        );
        await WaitForGaugeAsync(lab, "suspended 1");

        var settings = await ReadSettingsAsync(lab);
        settings["Fencing"] = new JsonObject { ["Enabled"] = false };
        await File.WriteAllTextAsync(SettingsFile(lab), settings.ToJsonString(), Token);
        await lab.RestartAgentAsync(0);
        await WaitForGaugeAsync(lab, "suspended 0");
        await lab.WriteAsync("resumed");
        Assert.False(File.Exists(Path.Combine(lab.Folder(0), "data", "standby.signal")));
    }

    private static async Task<RebuildLab> StartAsync(string engine)
    {
        var lab = await RebuildLab.StartAsync(engine, isPair: true);
        try
        {
            await WaitForGaugeAsync(lab, "lease_witnesses 1");
            await lab.WaitAsync("the manager knows the witness", async () =>
            {
                var agents = await lab.Manager.TryGetAsync("api/v2/agents");
                return agents?.EnumerateArray().Any(agent => agent.GetProperty("selfFencingSeconds").GetDouble() > 0)
                    == true;
            });
            var stored = Path.Combine(lab.Folder(0), "agent", "lease.json");
            await lab.WaitAsync("the agent knows the writer", async () =>
                File.Exists(stored)
                && (int?)JsonNode.Parse(await File.ReadAllTextAsync(stored, Token))!["WriterPid"] > 0
            );
            return lab;
        }
        catch
        {
            await lab.DisposeAsync();
            throw;
        }
    }

    private static string SettingsFile(RebuildLab lab) => Path.Combine(lab.Folder(0), "agent.json");

    private static async Task<JsonNode> ReadSettingsAsync(RebuildLab lab) =>
        JsonNode.Parse(await File.ReadAllTextAsync(SettingsFile(lab), Token))!;

    private static async Task<string> ReadStatusAsync(RebuildLab lab)
    {
        try
        {
            return await lab.Manager.RunAsync("status");
        }
        catch (TopologyException unhealthy)
        {
            return unhealthy.Message;
        }
    }

    // Without a manager, nothing would end a suspension.
    private static async Task AssertKeepsWritingAsync(RebuildLab lab)
    {
        await Task.Delay(TwoLeases, Token);
        await lab.WriteAsync("alone");
    }

    private static async Task WaitForGaugeAsync(RebuildLab lab, string sample)
    {
        var port = (int)(await ReadSettingsAsync(lab))["Port"]! + 1;
        using var http = new HttpClient { BaseAddress = new($"http://{lab.Servers[0].Host}:{port}") };
        await lab.WaitAsync(sample, async () =>
        {
            try
            {
                var metrics = await http.GetStringAsync("metrics", Token);
                return metrics.Split('\n').Contains($"ham4db_agent_{sample}");
            }
            catch (HttpRequestException)
            {
                return false;
            }
        });
    }
}
