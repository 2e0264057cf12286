using Ham4Db.Topologies.Routing;
using Npgsql;

namespace Ham4Db.Storage.Tests.Sql;

/// <summary>The store behind PgBouncer with transaction pooling.</summary>
[Collection(PostgreSqlCollection.Name)]
public sealed class PoolerTests(PostgreSqlStoreServer server)
{
    private const string Settings = """
        concat_ws(' ', current_setting('idle_in_transaction_session_timeout'), current_setting('lock_timeout'),
            current_setting('synchronous_commit'), current_setting('enable_seqscan'))
        """;

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Every_write_has_its_settings_and_other_clients_inherit_none()
    {
        await server.ExecuteAsync(
            "postgres",
            "CREATE ROLE pooled LOGIN PASSWORD 'pooled'; ALTER ROLE pooled SET synchronous_commit = off"
        );
        await server.ExecuteAsync("postgres", "CREATE DATABASE pooled OWNER pooled TEMPLATE template0 ENCODING 'UTF8'");
        await using var pooler = new RouterProgram("pgbouncer");
        await pooler.StartAsync([server.Node], progress: null, Cancelled);
        var configuration = $"""
            [databases]
            pooled = host={server.Node.Host} port={server.Node.Port} user=pooled password=pooled pool_size=1
            [pgbouncer]
            listen_addr = {RouterProgram.Host}
            listen_port = {pooler.Port}
            unix_socket_dir =
            auth_type = any
            pool_mode = transaction
            """;
        await File.WriteAllTextAsync(Path.Combine(pooler.Folder, "pgbouncer.ini"), configuration, Cancelled);
        await pooler.RestartAsync(Cancelled);
        var address = $"{RouterProgram.Host}:{pooler.Port}";
        await using var store = new SqlTableStore(StoreAddress.Parse($"postgresql://pooled:pooled@{address}/pooled"));
        await using var other = NpgsqlDataSource.Create($"Host={address};Username=pooled;Pooling=false");
        await AskAsync($"ALTER TABLE ham4db_row ADD settings text DEFAULT {Settings}; RESET ALL");

        await store.WriteAsync("things", new RowWrite(WriteKind.Upsert, "a", "b", "{}"), Cancelled);
        Assert.NotNull(await store.GetAsync("things", "a", "b", Cancelled));

        Assert.Equal("3s 3s on off", await AskAsync("SELECT settings FROM ham4db_row"));
        Assert.Equal("0 0 off on", await AskAsync($"SELECT {Settings}"));

        async Task<object?> AskAsync(string sql)
        {
            await using var command = other.CreateCommand(sql);
            return await command.ExecuteScalarAsync(Cancelled);
        }
    }
}
