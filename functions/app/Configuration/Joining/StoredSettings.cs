using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.Shared.Tls;

namespace Ham4Db.Functions.Configuration;

/// <summary>What the setup commands have stored in place of a configuration file, as last read from the store.</summary>
internal sealed class StoredSettings
{
    private readonly Dictionary<string, JoinedHost> _hosts;
    private readonly Dictionary<string, (ManagedCluster Cluster, ClusterAccounts? Accounts)> _members = new(
        StringComparer.OrdinalIgnoreCase
    );
    private readonly string _authorityFile;

    public StoredSettings(
        IReadOnlyList<JoinedHost> hosts,
        IReadOnlyList<ManagedCluster> clusters,
        Func<string?, ClusterAccounts?> decrypt,
        string authorityFile,
        string managerFile
    )
    {
        Clusters = clusters;
        _authorityFile = authorityFile;
        Hosts = hosts;
        _hosts = hosts.Where(host => !host.IsManager).ToDictionary(host => host.Name, StringComparer.OrdinalIgnoreCase);
        foreach (var cluster in clusters)
        {
            var accounts = decrypt(cluster.Accounts);
            foreach (var host in cluster.Hosts)
            {
                _members[host] = (cluster, accounts);
            }
        }

        Routers =
        [
            .. clusters.SelectMany(cluster =>
                cluster.Routers.Select(router => AdminOf(cluster.Name, router, authorityFile, managerFile))
            ),
        ];
    }

    public static StoredSettings None { get; } = new([], [], _ => null, "", "");

    /// <summary>The database hosts and the managers.</summary>
    public IReadOnlyList<JoinedHost> Hosts { get; }

    public IReadOnlyList<ManagedCluster> Clusters { get; }

    public IReadOnlyList<HAProxyAdmin> Routers { get; }

    public IReadOnlyList<PgBouncerAdmin> Poolers { get; init; } = [];

    public static HAProxyAdmin AdminOf(string cluster, JoinedRouter router, string authorityFile, string managerFile) =>
        new()
        {
            Address = new InstanceKey(DatabaseEngine.MySql, router.Host, router.AdminPort).ToString(),
            Clusters = [$"alias={cluster}"],
            WriterBackend = $"{cluster}-primary",
            ReaderBackend = $"{cluster}-replicas",
            CAFile = authorityFile,
            CertFile = managerFile,
            Fingerprint = router.Fingerprint,
        };

    /// <summary>The database host of this name.</summary>
    public JoinedHost? FindHost(string name) => _hosts.GetValueOrDefault(name);

    public JoinedHost? FindManager(string name) =>
        Hosts.FirstOrDefault(host => host.IsManager && host.Name.Equals(name, StringComparison.OrdinalIgnoreCase));

    public ManagedCluster? FindCluster(string name) => Clusters.FirstOrDefault(cluster => cluster.Name == name);

    /// <summary>A host's name for what an operator has typed. "ham4db hosts" and "ham4db topology" print it with its port.</summary>
    public string NameOf(string? typed)
    {
        var given = (typed ?? "").ToLowerInvariant();
        return Hosts.FirstOrDefault(host => given == $"{host.Name}:{host.Port}" || given == $"{host.Key}")?.Name
            ?? given;
    }

    /// <summary>The servers of a cluster's hosts; none for an unknown cluster.</summary>
    public List<InstanceKey> ServersOf(string cluster) =>
        [.. HostsBeside(FindCluster(cluster)?.Hosts ?? []).Select(host => host.Key)];

    public ManagedCluster? ClusterOf(string host) => _members.GetValueOrDefault(host).Cluster;

    public ManagedCluster? ClusterOf(ClusterTopology topology) => MemberOf(topology).Cluster;

    /// <summary>Passwords go only to the server that a host has joined with, never to another port there.</summary>
    public ClusterAccounts? AccountsOf(InstanceKey key) => MemberAt(key).Accounts;

    public ClusterAccounts? AccountsOf(ClusterTopology topology) => MemberOf(topology).Accounts;

    /// <summary>The CA that must have issued a server's certificate; empty if that is up to the configuration.</summary>
    public string AuthorityFileOf(InstanceKey key) => MemberAt(key).Cluster is { UsesTls: true } ? _authorityFile : "";

    public ReplicationCredentials? ReplicationOf(ClusterTopology topology) =>
        MemberOf(topology) switch
        {
            ({ UsesTls: true }, { } accounts) => accounts.Replica with
            {
                Tls = new() { CaFile = $"{AuthorityPin.HostFolder}/{Authority.CertificateFile}", VerifiesHost = true },
            },
            (_, var accounts) => accounts?.Replica,
        };

    public DataLossPolicy? DataLossOf(ClusterTopology topology) => MemberOf(topology).Cluster?.DataLoss;

    /// <summary>The policy of the cluster that has this alias, or whose primary has this address.</summary>
    public DataLossPolicy? DataLossOf(string name, string alias) =>
        (
            FindCluster(alias)
            ?? Hosts.Where(host => $"{host.Key}" == name).Select(host => ClusterOf(host.Name)).FirstOrDefault()
        )?.DataLoss;

    public bool IsRemoved(InstanceKey key) =>
        FindHost(key.Host) is { RemovedAt: not null } host && host.Port == key.Port;

    /// <summary>The hosts of the cluster that contains one of these servers.</summary>
    public IEnumerable<JoinedHost> HostsBeside(IEnumerable<string> names) =>
        names.SelectMany(name => ClusterOf(name)?.Hosts ?? []).Distinct().Select(FindHost).OfType<JoinedHost>();

    /// <summary>These servers, and those of their cluster's hosts that are no members at present.</summary>
    public List<InstanceKey> ServersBeside(IReadOnlyCollection<InstanceKey> members) =>
        [.. members.Union(HostsBeside(members.Select(key => key.Host)).Select(host => host.Key))];

    private (ManagedCluster? Cluster, ClusterAccounts? Accounts) MemberAt(InstanceKey key) =>
        FindHost(key.Host) is { RemovedAt: null } host && (host.Port, host.Key.Engine) == (key.Port, key.Engine)
            ? _members.GetValueOrDefault(host.Name)
            : default;

    private (ManagedCluster? Cluster, ClusterAccounts? Accounts) MemberOf(ClusterTopology topology) =>
        _members.Count == 0
            ? default
            : topology.Members.Keys.Select(MemberAt).FirstOrDefault(member => member.Cluster is not null);
}
