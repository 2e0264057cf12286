using Ham4Db.Engines.Shared.Joining;

namespace Ham4Db.Functions.Configuration;

/// <summary>The consoles of the PgBouncers that <c>ham4db router add</c> has configured.</summary>
internal static class JoinedPoolers
{
    /// <summary>The directory with a cluster's files on a router's host.</summary>
    public static string FolderOf(string cluster) => $"/etc/pgbouncer/ham4db/{cluster}";

    /// <summary>The file that sends a cluster's clients to one server.</summary>
    public static string FileOf(string cluster, string host, string port) => $"{FolderOf(cluster)}/{host}-{port}.ini";

    public static PgBouncerAdmin AdminOf(string cluster, JoinedRouter router, string password, string authorityFile) =>
        new()
        {
            Address = new InstanceKey(DatabaseEngine.PostgreSql, router.Host, router.AdminPort).ToString(),
            Clusters = [$"alias={cluster}"],
            User = PoolerAccount.Name,
            Password = password,
            Databases = [PoolerAccount.Name],
            ConfigFile = FileOf(cluster, "{host}", "{port}"),
            CAFile = authorityFile,
            Fingerprint = router.Fingerprint,
        };

    /// <summary>An entry that is unchanged since the last reading stays the same object, to which its connection belongs.</summary>
    public static List<PgBouncerAdmin> AdminsOf(
        IEnumerable<ManagedCluster> clusters,
        SharedSecret secret,
        string authorityFile,
        IReadOnlyList<PgBouncerAdmin> before
    ) =>
        [
            .. clusters
                .SelectMany(
                    cluster => cluster.Poolers,
                    (cluster, router) => AdminOf(cluster.Name, router, PasswordOf(cluster, secret), authorityFile)
                )
                .Select(admin => before.FirstOrDefault(known => IsSame(known, admin)) ?? admin),
        ];

    public static string PasswordOf(ManagedCluster cluster, SharedSecret secret) =>
        cluster.Databases.TryGetValue(PoolerAccount.Name, out var encrypted) ? secret.Decrypt(encrypted) : "";

    private static bool IsSame(PgBouncerAdmin one, PgBouncerAdmin other) =>
        one == other with { Clusters = one.Clusters, Databases = one.Databases };
}
