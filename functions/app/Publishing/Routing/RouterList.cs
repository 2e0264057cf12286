using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Publishing;

/// <summary>The configured routers. The simulator replaces the connections to them.</summary>
public class RouterList(Ham4DbOptions options)
{
    internal virtual List<Router> All() =>
        [
            .. options.HAProxyAdmins.Concat(options.Stored.Routers).Select(Router.Of),
            .. options.PgBouncerAdmins.Concat(options.Stored.Poolers).Select(Router.Of),
            .. options.ProxySQLAdmins.Select(admin => Router.Of(admin, CountNodes(admin))),
        ];

    private int CountNodes(ProxySqlAdmin admin) =>
        options.ProxySQLAdmins.Count(other =>
            other.WriterHostgroup == admin.WriterHostgroup && other.Clusters.SequenceEqual(admin.Clusters)
        );
}
