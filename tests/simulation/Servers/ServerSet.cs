using Ham4Db.Simulator.Scenarios;

namespace Ham4Db.Simulator.Servers;

/// <summary>Creates the servers of a setup, replicating as it describes.</summary>
internal static class ServerSet
{
    private static readonly TimeSpan Distance = TimeSpan.FromMilliseconds(20);

    public static void Provision(World world, Setup setup)
    {
        var count = setup.SourceOf.Count;
        for (var number = 1; number <= count; number++)
        {
            var isDistant = setup.HasDistantServer && number == count;
            var host = world.AddHost($"db{number}", isDistant ? Distance : default);
            host.IsAtSecondSite = setup.SiteOf(number) != setup.SiteOf(1);
            world.Servers.Add(Create(world, host, setup));
        }

        foreach (var (server, source) in world.Servers.Zip(setup.SourceOf))
        {
            server.Provision(source < 0 ? null : world.Servers[source]);
        }
    }

    private static Server Create(World world, Host host, Setup setup) =>
        setup.Engine switch
        {
            SimEngine.MySql => new MySqlServer(world, host, setup),
            SimEngine.MariaDb => new MariaDbServer(world, host, setup),
            SimEngine.PostgreSql => new PostgreSqlServer(world, host, setup),
            _ => new OpenGaussServer(world, host, setup),
        };
}
