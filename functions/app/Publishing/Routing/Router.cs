using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Publishing;

/// <summary>One configured router of any kind.</summary>
/// <param name="Name">Its kind and address.</param>
/// <param name="Part">The backend, databases or hostgroups that serve the cluster.</param>
/// <param name="Clusters">The filters that choose the cluster.</param>
/// <param name="OpenAsync">Connects and reads its state, given the cluster's members.</param>
internal sealed record Router(
    string Name,
    string Part,
    IReadOnlyList<string> Clusters,
    Func<IReadOnlyList<InstanceKey>, CancellationToken, Task<IRouterSession>> OpenAsync
)
{
    public string Id => $"{Name} {Part} {string.Join(',', Clusters)}";

    /// <summary>How often its state is read while nothing changes. A restarted router may have forgotten the primary.</summary>
    public TimeSpan ReadBack { get; private init; }

    /// <summary>The host on which <c>router add</c> has set it up; empty for any other router.</summary>
    public string JoinedHost { get; private init; } = "";

    public Func<DatabaseEngine, bool> Speaks { get; private init; } = _ => true;

    public static bool AreConfigured(Ham4DbOptions options) =>
        options.HAProxyAdmins.Count
            + options.Stored.Routers.Count
            + options.PgBouncerAdmins.Count
            + options.Stored.Poolers.Count
            + options.ProxySQLAdmins.Count
        > 0;

    public static Router Of(HAProxyAdmin admin) =>
        new($"HAProxy {admin.Address}", admin.WriterBackend, admin.Clusters, (members, stop) =>
            HAProxySession.OpenAsync(admin, members, stop)
        )
        {
            JoinedHost = JoinedHostOf(admin),
        };

    public static Router Of(PgBouncerAdmin admin) =>
        new($"PgBouncer {admin.Address}", string.Join(',', admin.Databases), admin.Clusters, (_, stop) =>
            PgBouncerSession.OpenAsync(admin, stop)
        )
        {
            Speaks = engine => engine != DatabaseEngine.MySql,
            JoinedHost = JoinedHostOf(admin),
        };

    public static Router Of(ProxySqlAdmin admin, int listedNodes) =>
        new(
            $"ProxySQL {admin.Address}",
            $"{admin.WriterHostgroup},{admin.ReaderHostgroup}",
            admin.Clusters,
            (members, stop) => ProxySqlSession.OpenAsync(admin, listedNodes, members, stop)
        )
        {
            Speaks = engine => engine == DatabaseEngine.MySql,
            ReadBack = TimeSpan.FromSeconds(10),
        };

    private static string JoinedHostOf(RouterAdmin admin) =>
        admin.Fingerprint.Length > 0 && RouterText.TryParseAddress(admin.Address, 0, out var address)
            ? address.Host
            : "";
}
