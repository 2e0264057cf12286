using System.Text.Json;
using Ham4Db.Agent.Tests.Registration;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Agent.Tests.Real;

public sealed class SettingCheckTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory, InlineData(ServerFlavor.MariaDb), LongData(ServerFlavor.MySql)]
    public async Task The_check_lists_what_a_failover_or_a_restart_would_change(ServerFlavor flavor)
    {
        await using var topology = await Topology.StartAsync(
            new()
            {
                Flavor = flavor,
                Layout = new([-1, 0]),
                SemiSync = false,
            },
            Token
        );
        await using var app = new ServiceApp(options =>
            options with
            {
                MySQLTopologyUser = topology.ManagerUser,
                MySQLTopologyPassword = topology.ManagerPassword,
                AgentToken = NodeAgent.Token,
                RecoverMasterClusterFilters = [],
            }
        );
        await app.StartHostAsync(Token);
        var replica = topology.Servers[1];
        var name = $"{replica.Host}:{replica.Port}";
        using var http = new HttpClient { BaseAddress = new($"http://{app.Options.ListenAddress}") };
        await using var agent = await MySqlAgent.StartAsync(replica, http.BaseAddress);
        var cluster = "";
        await app.WaitForAsync(
            "both servers are discovered",
            async () =>
            {
                cluster = await app.Store.Clusters.ListAsync(Token) is [var only] ? only.ClusterId : "";
                return cluster.Length > 0 && (await app.Store.Members.ListAsync(cluster, Token)).Count == 2;
            },
            TimeSpan.FromSeconds(120)
        );
        Assert.Empty(await ReadAsync());

        await topology.Primary.ExecuteAsync("SET GLOBAL time_zone = '+00:00'", Token);
        await replica.ExecuteAsync("SET GLOBAL time_zone = '+02:00', max_connections = 5000", Token);
        await replica.AddSettingsAsync(["innodb-read-io-threads = 7"], Token);
        Assert.Equal(
            [
                $"A failover to {name} would change time_zone from '+00:00' to '+02:00'.",
                $"{name} needs a restart to apply innodb_read_io_threads.",
            ],
            await ReadAsync()
        );

        async Task<IEnumerable<string>> ReadAsync()
        {
            var check = await http.GetFromJsonAsync<JsonElement>(
                $"/api/v2/clusters/{cluster}/check?login=false",
                Token
            );
            return check
                .GetProperty("lines")
                .EnumerateArray()
                .Select(line => $"{line.GetProperty("description")}")
                .Where(text =>
                    text.Contains("would change", StringComparison.Ordinal)
                    || text.Contains("needs a restart", StringComparison.Ordinal)
                );
        }
    }
}
