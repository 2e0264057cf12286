using System.Text.Json.Nodes;
using Ham4Db.Engines.PostgreSql.Tests.Support;
using Ham4Db.Topologies.PostgreSql;
using Npgsql;

namespace Ham4Db.Engines.PostgreSql.Tests.EndToEnd;

public sealed class CrashRestartTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [LongFact]
    public async Task A_crashed_primary_that_cannot_be_replaced_is_restarted_and_gets_its_writes_from_the_manager()
    {
        await using var fleet = await PostgreSqlFleet.StartAsync(new() { Layout = new([-1, 0]) }, options =>
            options with
            {
                AgentToken = NodeAgent.Token,
                InstancePollSeconds = 1,
                PromotionIgnoreHostnameFilters = [".*"],
            }
        );
        var primary = fleet.Topology.Primary;
        using var agent = await AgentBeside.StartAsync(fleet, 0, settings =>
            settings["Restart"] = new JsonObject { ["Enabled"] = true, ["AfterSeconds"] = 2 }
        );
        await fleet.WaitForAsync("the agent has registered", async () =>
            (await fleet.Store.Agents.ListAsync(Cancelled)).Count == 1
        );
        await fleet.WaitForAsync("the term is stored", async () =>
            (await fleet.StateAsync()).Term is { Process: not null }
        );

        primary.Kill();

        await fleet.WaitForAsync("the primary accepts writes", AcceptsWritesAsync);
        await fleet.Topology.Nodes[1].WaitForRowAsync(1);
        Assert.Contains(
            "\"default_transaction_read_only\" changed to \"off\"",
            await File.ReadAllTextAsync(primary.LogPath, Cancelled),
            StringComparison.Ordinal
        );

        async Task<bool> AcceptsWritesAsync()
        {
            try
            {
                await primary.ExecuteAsync("INSERT INTO writes VALUES (1, 'a')", Cancelled);
                return true;
            }
            catch (NpgsqlException)
            {
                return false;
            }
        }
    }
}
