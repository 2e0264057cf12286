using Ham4Db.Topologies;

namespace Ham4Db.Storage.Tests.Sql;

/// <summary>One server of the MySQL family.</summary>
public abstract class MySqlStoreServer(ServerFlavor flavor) : StoreServer
{
    private Topology? _topology;

    public override string Scheme => "mysql";

    public override string Host => $"{Server.Host}:{Server.Port}";

    public DatabaseServer Server => _topology!.Primary;

    public override Task ExecuteAsync(string schema, string sql) =>
        Server.ExecuteAsync($"USE {schema}; {sql}", TestContext.Current.CancellationToken);

    /// <summary>Ends all sessions of the stores' account.</summary>
    public async Task EndSessionsAsync()
    {
        foreach (
            var session in await Server.QueryRowsAsync(
                $"SELECT id FROM information_schema.processlist WHERE user = '{User}'"
            )
        )
        {
            await Server.ExecuteAsync($"KILL {session["id"]}");
        }
    }

    public override async ValueTask InitializeAsync()
    {
        var options = new TopologyOptions
        {
            Flavor = flavor,
            Layout = new([-1]),
            SemiSync = false,
        };
        if (options.WhyUnavailable is { } why)
        {
            Assert.Skip(why);
        }
        _topology = await Topology.StartAsync(options);
        await Server.ExecuteAsync(Account);
    }

    /// <summary>What makes the account of a store.</summary>
    public static string Account =>
        $@"CREATE USER {User}@'%' IDENTIFIED BY '{AccountPassword.Replace("'", "''", StringComparison.Ordinal)}'; GRANT ALL ON `ham4db\_%`.* TO {User}@'%'";

    protected override async ValueTask StopAsync()
    {
        if (_topology is not null)
        {
            await _topology.DisposeAsync();
        }
    }
}
