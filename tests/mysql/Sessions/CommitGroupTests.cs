using Ham4Db.Engines.MySql.Tests.Support;
using MySqlConnector;
using Flavor = Ham4Db.Topologies.ServerFlavor;

namespace Ham4Db.Engines.MySql.Tests.Sessions;

/// <summary>On MariaDB, the leader of a commit group waits for the acknowledgment on behalf of all members.</summary>
public sealed class CommitGroupTests
{
    private const int Clients = 400;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Killing_the_clients_lets_no_unreplicated_commit_succeed()
    {
        await using var lab = await Lab.StartAsync(Flavor.MariaDb, servers: 2);
        await lab.Replica.ExecuteAsync("STOP SLAVE", Token);
        await lab.Primary.ExecuteAsync(
            $"SET GLOBAL max_connections = 500, GLOBAL binlog_commit_wait_count = {Clients}, GLOBAL binlog_commit_wait_usec = 60000000",
            Token
        );
        List<MySqlConnection> clients = [];
        while (clients.Count < Clients)
        {
            clients.Add(await lab.Primary.OpenAsync(Token));
        }

        // The leader is in the middle of the process list, so that members follow it in either order.
        var leader = clients[Clients / 2];
        List<Task<bool>> commits = [TryInsertAsync(lab, leader)];
        await WaitForStateAsync(lab, "Commit");
        commits.AddRange(clients.Except([leader]).Select(client => TryInsertAsync(lab, client)));
        await WaitForStateAsync(lab, "Waiting for semi-sync ACK%");

        await using var session = await lab.SessionAsync(lab.Primary);
        await session.KillClientConnectionsAsync(Token);

        var results = await Task.WhenAll(commits);
        Assert.Equal(0, results.Count(succeeded => succeeded));
    }

    [Fact]
    public async Task Probes_do_not_pile_up_behind_a_commit_that_is_never_acknowledged()
    {
        await using var lab = await Lab.StartAsync(Flavor.MariaDb, servers: 2);
        await Lab.HangAsync(lab.Replica);
        var waiting = TryInsertAsync(lab, await lab.Primary.OpenAsync(Token));
        await WaitForStateAsync(lab, "Waiting for semi-sync ACK%");
        var queued = TryInsertAsync(lab, await lab.Primary.OpenAsync(Token));
        await WaitForStateAsync(lab, "Commit");

        var first = await lab.Engine.ProbeAsync(Lab.Key(lab.Primary), Lab.Second * 3, Token);
        var second = await lab.ProbeAsync(lab.Primary);

        Assert.True(first.Failure?.IsPartial);
        Assert.NotNull(second.SemiSync.WaitingCommit);
        lab.Primary.Kill();
        await Task.WhenAll(waiting, queued);
    }

    [Fact]
    public async Task A_probe_sees_an_account_statement_that_waits_for_its_acknowledgment()
    {
        await using var lab = await Lab.StartAsync(Flavor.MariaDb, servers: 2);
        await lab.ProbeAsync(lab.Primary);
        await lab.Replica.ExecuteAsync("STOP SLAVE", Token);
        var waiting = lab.Primary.ExecuteAsync("CREATE USER reports", Token);
        await WaitForStateAsync(lab, "Waiting for semi-sync ACK%");

        var outcome = await lab.Engine.ProbeAsync(Lab.Key(lab.Primary), Lab.Second * 5, Token);

        await lab.Replica.ExecuteAsync("START SLAVE", Token);
        await waiting;
        Assert.NotNull(outcome.Snapshot?.SemiSync.WaitingCommit);
    }

    private static Task WaitForStateAsync(Lab lab, string state)
    {
        var count = $"SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE STATE LIKE '{state}'";

        // Hundreds of commits queue slowly on a busy machine. The limit stays below the clients' timeout of 30 s.
        return Lab.EventuallyAsync(state, async () => await lab.Primary.QueryAsync<int>(count, Token) > 0, seconds: 25);
    }

    private static async Task<bool> TryInsertAsync(Lab lab, MySqlConnection client)
    {
        await using var connection = client;
        var insert =
            $"INSERT INTO {lab.Topology.DemoSchema}.writes (id, token) VALUES ({client.ServerThread}, 'group')";
        await using var command = new MySqlCommand(insert, connection);
        try
        {
            await command.ExecuteNonQueryAsync(Token);
            return true;
        }
        catch (MySqlException)
        {
            return false;
        }
    }
}
