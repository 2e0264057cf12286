using Ham4Db.Agent.Protocol;
using Ham4Db.Storage;

namespace Ham4Db.Functions.Configuration;

/// <summary>The account of a shared store that <c>ham4db storage share</c> has put on a cluster.</summary>
internal static class HostedStoreAccount
{
    /// <summary>Adds the store's database and its owner to a request that restores accounts, if this cluster holds them.</summary>
    public static SetupRequest WithStoreOn(this SetupRequest request, ManagedCluster cluster, Ham4DbOptions options)
    {
        if (
            StoreAddress.IsOne(options.Storage)
            && StoreAddress.Parse(options.Storage) is var store
            && cluster.Databases.ContainsKey(store.User)
            && store.Hosts.Any(host => cluster.Hosts.Contains(host.Name))
        )
        {
            request.Database = store.Schema;
            request.Owner = new() { User = store.User, Password = store.Password };
        }

        return request;
    }
}
