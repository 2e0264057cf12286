using Ham4Db.Engines.PostgreSql.Tests.Support;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;
using Npgsql;

namespace Ham4Db.Engines.PostgreSql.Tests.Sessions;

public sealed class ClientTests
{
    private static readonly PostgreSqlTopologyOptions Alone = new() { Layout = new TopologyLayout([-1]) };

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_superusers_session_keeps_nobody_elses_and_is_told()
    {
        await using var lab = await EngineLab.StartAsync(Alone);
        await using var root = await lab.ConnectAsync(
            0,
            PostgreSqlAccounts.ManagerUser,
            PostgreSqlAccounts.ManagerPassword
        );
        await using var idle = await lab.ConnectAsync(0, PostgreSqlAccounts.AppUser, PostgreSqlAccounts.AppPassword);
        // Both would go on writing on a server that is read-only.
        await using var begun = await lab.ConnectAsync(0, PostgreSqlAccounts.AppUser, PostgreSqlAccounts.AppPassword);
        await using var insistent = await lab.ConnectAsync(
            0,
            PostgreSqlAccounts.AppUser,
            PostgreSqlAccounts.AppPassword,
            "-c default_transaction_read_only=off"
        );
        await ExecuteAsync(begun, "BEGIN; INSERT INTO writes VALUES (1, 'begun before')");

        await using var session = await lab.OpenAsync(0);
        await session.SetReadOnlyAsync(readOnly: true, Cancelled);
        await ExecuteAsync(insistent, "INSERT INTO writes VALUES (2, 'read-only alone is not enough')");
        var clients = await session.KillClientConnectionsAsync(Cancelled);

        Assert.Equal(3, clients.Ended);
        var left = Assert.Single(clients.Left);
        Assert.Contains($"{PostgreSqlAccounts.ManagerUser} from 127.0.0.1", left, StringComparison.Ordinal);
        Assert.Contains("only a superuser may terminate", left, StringComparison.Ordinal);
        foreach (var client in new[] { idle, begun, insistent })
        {
            await Assert.ThrowsAnyAsync<NpgsqlException>(() =>
                ExecuteAsync(client, "COMMIT; INSERT INTO writes VALUES (3, 'after')")
            );
        }
        Assert.Equal(1, await lab.Topology.Primary.QueryAsync<long>("SELECT count(*) FROM writes", Cancelled));
        // Who is left is a reader now, unless it asks for more.
        var refused = await Assert.ThrowsAsync<PostgresException>(() =>
            ExecuteAsync(root, "INSERT INTO writes VALUES (4, 'superuser')")
        );
        Assert.Equal(PostgresErrorCodes.ReadOnlySqlTransaction, refused.SqlState);
    }

    [Fact]
    public async Task What_they_committed_without_waiting_for_the_disk_is_in_the_position_afterwards()
    {
        await using var lab = await EngineLab.StartAsync(
            Alone with
            {
                ExtraSettings = ["wal_writer_delay = 10s", "wal_writer_flush_after = 64MB"],
            }
        );
        await using var client = await lab.ConnectAsync(
            0,
            PostgreSqlAccounts.AppUser,
            PostgreSqlAccounts.AppPassword,
            "-c default_transaction_read_only=off -c synchronous_commit=off"
        );
        await using var session = await lab.OpenAsync(0);
        await session.SetReadOnlyAsync(readOnly: true, Cancelled);

        // The WAL writer flushes once in ten seconds, which can hit one insert but not two in a row.
        var (before, after) = await InsertAsync(firstId: 1);
        (before, after) = before == after ? (before, after) : await InsertAsync(firstId: 101);
        Assert.Equal(before, after);
        Assert.Equal(1, (await session.KillClientConnectionsAsync(Cancelled)).Ended);
        Assert.True((await session.ProbeAsync(Cancelled)).BinlogPosition.Position > before + 5000);

        async Task<(long Before, long After)> InsertAsync(int firstId)
        {
            var position = (await session.ProbeAsync(Cancelled)).BinlogPosition.Position;
            await ExecuteAsync(
                client,
                $"INSERT INTO writes SELECT {firstId} + g, 'acknowledged' FROM generate_series(0, 99) g"
            );
            return (position, (await session.ProbeAsync(Cancelled)).BinlogPosition.Position);
        }
    }

    [Fact]
    public async Task Fencing_ends_clients_too_though_a_superuser_is_connected()
    {
        await using var lab = await EngineLab.StartAsync(Alone);
        await using var root = await lab.ConnectAsync(
            0,
            PostgreSqlAccounts.ManagerUser,
            PostgreSqlAccounts.ManagerPassword
        );
        await using var client = await lab.ConnectAsync(0, PostgreSqlAccounts.AppUser, PostgreSqlAccounts.AppPassword);
        Assert.True(await lab.Engine.TryFenceAsync(lab.Key(0), TimeSpan.FromSeconds(20), Cancelled));
        await Assert.ThrowsAnyAsync<NpgsqlException>(() => ExecuteAsync(client, "SELECT 1"));
        await ExecuteAsync(root, "SELECT 1");
    }

    [Fact]
    public async Task An_account_without_the_right_says_whom_it_leaves()
    {
        await using var lab = await EngineLab.StartAsync(Alone);
        await lab.Topology.Primary.ExecuteAsync($"REVOKE pg_signal_backend FROM {DocumentedRights.User}", Cancelled);
        await using var client = await lab.ConnectAsync(0, PostgreSqlAccounts.AppUser, PostgreSqlAccounts.AppPassword);
        await using var session = await lab.OpenAsync(0);
        var clients = await session.KillClientConnectionsAsync(Cancelled);
        Assert.Equal(0, clients.Ended);
        Assert.Contains("lacks pg_signal_backend", Assert.Single(clients.Left), StringComparison.Ordinal);
        await ExecuteAsync(client, "SELECT 1");
    }

    [Fact]
    public async Task A_subscription_goes_on_writing_on_a_read_only_server_and_is_told()
    {
        await using var publisher = await EngineLab.StartAsync(Alone with { ExtraSettings = ["wal_level = logical"] });
        await using var subscriber = await EngineLab.StartAsync(Alone);
        await publisher.Topology.Primary.ExecuteAsync("CREATE PUBLICATION shop FOR TABLE writes", Cancelled);
        await subscriber.Topology.Primary.ExecuteAsync(
            $"CREATE SUBSCRIPTION shop CONNECTION 'host=127.0.0.1 port={publisher.Topology.Primary.Port} dbname=postgres user={PostgreSqlAccounts.ManagerUser} password={PostgreSqlAccounts.ManagerPassword}' PUBLICATION shop",
            Cancelled
        );
        Task<long> RowsAsync() =>
            subscriber.Topology.Primary.QueryAsync<long>("SELECT count(*) FROM writes", Cancelled);
        await publisher.Topology.Primary.ExecuteAsync("INSERT INTO writes VALUES (1, 'x')", Cancelled);
        await EngineLab.EventuallyAsync("it subscribes", async () => await RowsAsync() == 1);

        await using var session = await subscriber.OpenAsync(0);
        await session.SetReadOnlyAsync(readOnly: true, Cancelled);
        var clients = await session.KillClientConnectionsAsync(Cancelled);
        await publisher.Topology.Primary.ExecuteAsync("INSERT INTO writes VALUES (2, 'x')", Cancelled);
        await EngineLab.EventuallyAsync("it writes all the same", async () => await RowsAsync() == 2);
        Assert.Contains(clients.Left, left =>
            left.Contains("until the subscription is disabled", StringComparison.Ordinal)
        );
        // A subscriber is no member of its publisher's cluster.
        Assert.Empty((await publisher.ProbeAsync(0)).Replicas);
    }

    private static async Task ExecuteAsync(NpgsqlConnection connection, string sql)
    {
        await using var command = new NpgsqlCommand(sql, connection);
        await command.ExecuteNonQueryAsync(Cancelled);
    }
}
