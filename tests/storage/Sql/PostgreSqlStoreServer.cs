using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Storage.Tests.Sql;

public sealed class PostgreSqlStoreServer : StoreServer
{
    private PostgreSqlTopology? _topology;

    public override string Scheme => "postgresql";

    public override string Host => $"{Node.Host}:{Node.Port}";

    public PostgreSqlNode Node => _topology!.Primary;

    /// <summary>What makes the account of a store; it may make databases, as rights on one that does not exist yet cannot be given.</summary>
    public static string Account =>
        $"CREATE ROLE {User} LOGIN CREATEDB PASSWORD '{AccountPassword.Replace("'", "''", StringComparison.Ordinal)}'";

    public override async Task ExecuteAsync(string schema, string sql)
    {
        await using var connection = new Npgsql.NpgsqlConnection(
            new Npgsql.NpgsqlConnectionStringBuilder(Node.ConnectionString) { Database = schema }.ConnectionString
        );
        await connection.OpenAsync(TestContext.Current.CancellationToken);
        await using var command = new Npgsql.NpgsqlCommand(sql, connection);
        await command.ExecuteNonQueryAsync(TestContext.Current.CancellationToken);
    }

    public override async ValueTask InitializeAsync()
    {
        _topology = await PostgreSqlTopology.StartAsync(new PostgreSqlTopologyOptions { Layout = new([-1]) });
        await Node.ExecuteAsync(Account, CancellationToken.None);
    }

    protected override async ValueTask StopAsync()
    {
        if (_topology is not null)
        {
            await _topology.DisposeAsync();
        }
    }
}
