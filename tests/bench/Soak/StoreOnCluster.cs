using System.Text.Json;
using Ham4Db.Topologies;
using Ham4Db.Topologies.Routing;

namespace Ham4Db.Bench.Soak;

/// <summary>The recommended layout: the managers have a router, and their store is on the cluster itself.</summary>
internal static class StoreOnCluster
{
    /// <summary>Creates the store, and returns the managers' settings.</summary>
    public static async Task<Dictionary<string, object>> ConfigureAsync(Topology topology, RouterProgram router)
    {
        await topology.Primary.ExecuteAsync(
            "CREATE DATABASE ham4db; CREATE USER store@'%' IDENTIFIED BY 'secret'; GRANT ALL ON ham4db.* TO store@'%'"
        );
        var hosts = string.Join(',', topology.Servers.Select(server => $"{server.Host}:{server.Port}"));
        var settings = JsonSerializer.Deserialize<Dictionary<string, object>>(router.Settings)!;
        settings["Storage"] = $"mysql://store:secret@{hosts}/ham4db";
        return settings;
    }
}
