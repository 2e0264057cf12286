using Ham4Db.Core.Health;
using Ham4Db.Core.Planning;
using Ham4Db.Engines.PostgreSql.Tests.Support;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;
using Npgsql;

namespace Ham4Db.Engines.PostgreSql.Tests.EndToEnd;

/// <summary>Switchovers without an agent, with the documented privileges.</summary>
public sealed class SwitchoverTests
{
    private const string Names = "ANY 1 (\"n2\", n3)";

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_old_primary_acknowledges_no_commit_and_require_refuses_where_it_would()
    {
        await using var fleet = await StartAsync([-1, 0, 0], "");
        var old = fleet.Topology.Primary;
        await old.ExecuteAsync("CREATE TABLE orders (id int); GRANT ALL ON orders TO PUBLIC", Cancelled);
        await old.ExecuteAsync($"ALTER ROLE {PostgreSqlAccounts.AppUser} SET synchronous_commit = off", Cancelled);
        var refused = (await fleet.SwitchOverAsync(fleet.Key(1))).Plan!;
        Assert.Equal(
            (CheckTopic.DataLoss, LossVerdict.Possible),
            (Assert.Single(refused.Blockers).Code, refused.Loss.Verdict)
        );

        await old.ExecuteAsync($"ALTER ROLE {PostgreSqlAccounts.AppUser} RESET ALL", Cancelled);
        var outcome = await fleet.SwitchOverAsync(fleet.Key(1));
        Assert.Equal(fleet.Key(1), outcome.Successor);
        Assert.Contains("their own synchronous_commit", outcome.Plan!.Loss.Description, StringComparison.Ordinal);

        await using var client = new NpgsqlConnection(
            $"Host={old.Host};Port={old.Port};Database=postgres;Username={PostgreSqlAccounts.AppUser};Password={PostgreSqlAccounts.AppPassword};Pooling=false"
        );
        await client.OpenAsync(Cancelled);
        await using var write = new NpgsqlCommand("BEGIN READ WRITE; INSERT INTO orders VALUES (1); COMMIT", client);
        await Assert.ThrowsAnyAsync<NpgsqlException>(() => write.ExecuteNonQueryAsync(Cancelled));

        // The row is there, so only its acknowledgment was withheld.
        await fleet.WaitForAsync("the commit has ended", async () =>
            await old.QueryAsync<long>("SELECT count(*) FROM orders", Cancelled) == 1
        );
        await fleet.WaitForAsync("the recovery reports the commit", async () =>
            (await fleet.StateAsync()).LastRecovery!.Plan!.Loss
                is { Verdict: LossVerdict.Possible, Correction: not null }
        );
        await fleet.WaitForFollowersAsync(fleet.Key(1), 2);
    }

    [Fact]
    public async Task A_long_index_build_refuses_it_and_unlogged_rows_are_only_named()
    {
        await using var fleet = await StartAsync([-1, 0], "");
        var old = fleet.Topology.Primary;
        await old.ExecuteAsync(
            """
            CREATE UNLOGGED TABLE carts AS SELECT 1 id; CREATE UNLOGGED TABLE unused (id int);
            CREATE FUNCTION slow(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT $1 FROM pg_sleep(60)'
            """,
            Cancelled
        );
        const string Builder =
            "FROM pg_stat_activity WHERE query LIKE 'CREATE INDEX%' AND query_start < now() - interval '5 s'";
        var building = old.ExecuteAsync("CREATE INDEX CONCURRENTLY ON carts (slow(id))", Cancelled);
        await fleet.WaitForAsync("the build is older than the budget", () =>
            old.QueryAsync<bool>($"SELECT count(*) > 0 {Builder}", Cancelled)
        );
        var refused = (await fleet.SwitchOverAsync(fleet.Key(1))).Plan!;
        Assert.Equal(CheckTopic.Transactions, Assert.Single(refused.Blockers).Code);
        Assert.Contains("lost: postgres.public.carts.", refused.Loss.Description, StringComparison.Ordinal);

        await old.ExecuteAsync($"SELECT pg_cancel_backend(pid) {Builder}", Cancelled);
        await Assert.ThrowsAnyAsync<NpgsqlException>(() => building);
        Assert.Equal(fleet.Key(1), (await fleet.SwitchOverAsync(fleet.Key(1))).Successor);
    }

    [Fact]
    public async Task A_higher_limit_on_the_candidate_refuses_it_and_only_warns_in_a_failover()
    {
        await using var fleet = await StartAsync([-1, 0], "");
        const string Limit = "max_locks_per_transaction";
        var candidate = fleet.Topology.Nodes[1];
        await candidate.ExecuteAsync($"ALTER SYSTEM SET {Limit} = 200", Cancelled);
        await candidate.RestartAsync(Cancelled);
        await fleet.WaitForAsync("it streams again", () =>
            candidate.QueryAsync<bool>(
                "SELECT count(*) > 0 FROM pg_stat_wal_receiver WHERE status = 'streaming'",
                Cancelled
            )
        );
        var refused = (await fleet.SwitchOverAsync(fleet.Key(1))).Plan!;
        Assert.Contains(Limit, Assert.Single(refused.Blockers).Reason, StringComparison.Ordinal);

        using var http = new HttpClient { BaseAddress = new Uri($"http://{fleet.Options.ListenAddress}") };
        var check = await http.GetStringAsync($"/api/v2/clusters/{refused.ClusterId}/check", Cancelled);
        Assert.Contains(Limit, check, StringComparison.Ordinal);
    }

    [Fact]
    public async Task It_is_refused_if_only_the_old_primary_could_acknowledge_commits()
    {
        await using var fleet = await StartAsync([-1, 0], "n2");
        var outcome = await fleet.SwitchOverAsync(fleet.Key(1));
        Assert.Equal(CheckTopic.Acknowledgers, Assert.Single(outcome.Plan!.Blockers).Code);
    }

    [Theory, InlineData(""), InlineData(Names)]
    public async Task An_undo_restores_the_synchronous_standbys(string names)
    {
        await using var fleet = await StartAsync([-1, 0, 0], names);
        var old = fleet.Topology.Primary;

        // The sibling can no longer be stopped, which shows only after writes have.
        var sibling = fleet.Node(fleet.Key(2));
        Directory.CreateDirectory(Path.Combine(sibling.DataFolder, "postgresql.auto.conf.tmp"));
        var outcome = await fleet.SwitchOverAsync(fleet.Key(1));

        Assert.Contains("was undone", Assert.Single(outcome.Errors), StringComparison.Ordinal);
        Assert.Equal(names, await old.QueryAsync<string>("SHOW synchronous_standby_names", Cancelled));
        await old.ExecuteAsync("CREATE TABLE orders (id int)", Cancelled);
    }

    private static Task<PostgreSqlFleet> StartAsync(int[] layout, string names) =>
        PostgreSqlFleet.StartAsync(
            new PostgreSqlTopologyOptions { Layout = new TopologyLayout(layout), SynchronousStandbyNames = names },
            options =>
                options with
                {
                    PostgreSQLTopologyUser = DocumentedRights.User,
                    PostgreSQLTopologyPassword = DocumentedRights.Password,
                    DataLossPolicy = DataLossPolicy.Require,
                },
            DocumentedRights.Statements
        );
}
