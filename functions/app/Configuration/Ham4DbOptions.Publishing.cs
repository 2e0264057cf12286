namespace Ham4Db.Functions.Configuration;

public sealed partial record Ham4DbOptions
{
    /// <summary>Prefix of the keys that name primaries.</summary>
    public string KVClusterMasterPrefix { get; init; } = "mysql/master";

    /// <summary>Consul's <c>host:port</c>.</summary>
    public string ConsulAddress { get; init; } = "";

    /// <summary>Either <c>http</c> or <c>https</c>.</summary>
    [OptionRule(Allowed = ["http", "https"])]
    public string ConsulScheme { get; init; } = "http";

    /// <summary>ACL token for Consul.</summary>
    [OptionRule(Secret = true)]
    public string ConsulAclToken { get; init; } = "";

    /// <summary>Publishes to every Consul data center.</summary>
    public bool ConsulCrossDataCenterDistribution { get; init; }

    /// <summary>CAs for Consul, instead of the system's. Implies HTTPS.</summary>
    [OptionRule(File = true)]
    public string ConsulCAFile { get; init; } = "";

    /// <summary>Client certificate for Consul. Implies HTTPS.</summary>
    [OptionRule(File = true)]
    public string ConsulCertFile { get; init; } = "";

    /// <summary>Private key of <see cref="ConsulCertFile"/>.</summary>
    [OptionRule(File = true)]
    public string ConsulKeyFile { get; init; } = "";

    /// <summary>Comma-separated ZooKeeper servers, as <c>host</c> or <c>host:port</c>.</summary>
    public string ZkAddress { get; init; } = "";

    /// <summary>ZooKeeper digest user. New nodes are writable only by this user, and readable by all.</summary>
    public string ZkUser { get; init; } = "";

    /// <summary>Password of <see cref="ZkUser"/>.</summary>
    [OptionRule(Secret = true)]
    public string ZkPassword { get; init; } = "";

    /// <summary>etcd members, as <c>host:port</c> or URLs.</summary>
    public IReadOnlyList<string> EtcdAddresses { get; init; } = [];

    /// <summary>CAs for etcd, instead of the system's. Implies HTTPS.</summary>
    [OptionRule(File = true)]
    public string EtcdCAFile { get; init; } = "";

    /// <summary>Client certificate for etcd. Implies HTTPS.</summary>
    [OptionRule(File = true)]
    public string EtcdCertFile { get; init; } = "";

    /// <summary>Private key of <see cref="EtcdCertFile"/>.</summary>
    [OptionRule(File = true)]
    public string EtcdKeyFile { get; init; } = "";

    /// <summary>Account in etcd.</summary>
    public string EtcdUser { get; init; } = "";

    /// <summary>Password of <see cref="EtcdUser"/>.</summary>
    [OptionRule(Secret = true)]
    public string EtcdPassword { get; init; } = "";
}
