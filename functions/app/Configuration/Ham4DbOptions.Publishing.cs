namespace Ham4Db.Functions.Configuration;

public sealed partial record Ham4DbOptions
{
    /// <summary>Consul in whose key-value store the keys of primaries are kept too: <c>host:port</c>. Default none.</summary>
    public string ConsulAddress { get; init; } = "";

    /// <summary>How Consul is reached: <c>http</c> or <c>https</c>. Default <c>http</c>.</summary>
    [OptionRule(Allowed = ["http", "https"])]
    public string ConsulScheme { get; init; } = "http";

    /// <summary>ACL token for Consul. Default none.</summary>
    [OptionRule(Secret = true)]
    public string ConsulAclToken { get; init; } = "";

    /// <summary>Write the keys to every datacentre that Consul knows, and not only to the agent's own. Default false.</summary>
    public bool ConsulCrossDataCenterDistribution { get; init; }

    /// <summary>PEM file of the certificate authorities that are trusted for Consul, in place of the system's. Implies https. Default none.</summary>
    [OptionRule(File = true)]
    public string ConsulCAFile { get; init; } = "";

    /// <summary>PEM file of the client certificate for Consul. Implies https. Default none.</summary>
    [OptionRule(File = true)]
    public string ConsulCertFile { get; init; } = "";

    /// <summary>PEM file of the private key of <c>ConsulCertFile</c>. Default none.</summary>
    [OptionRule(File = true)]
    public string ConsulKeyFile { get; init; } = "";

    /// <summary>ZooKeeper servers to which the keys of primaries are written: <c>host</c> or <c>host:port</c>, separated by commas. Default none.</summary>
    public string ZkAddress { get; init; } = "";

    /// <summary>User for ZooKeeper's digest authentication. New nodes are then writable only by this user, and readable by all. Default none.</summary>
    public string ZkUser { get; init; } = "";

    /// <summary>Password of <c>ZkUser</c>. Default none.</summary>
    [OptionRule(Secret = true)]
    public string ZkPassword { get; init; } = "";

    /// <summary>Members of the etcd cluster in which the keys of primaries are kept too, each as <c>host:port</c> or with <c>http://</c> or <c>https://</c>. Default none.</summary>
    public IReadOnlyList<string> EtcdAddresses { get; init; } = [];

    /// <summary>PEM file of the certificate authorities that are trusted for etcd, in place of the system's. Implies https. Default none.</summary>
    [OptionRule(File = true)]
    public string EtcdCAFile { get; init; } = "";

    /// <summary>PEM file of the client certificate for etcd. Implies https. Default none.</summary>
    [OptionRule(File = true)]
    public string EtcdCertFile { get; init; } = "";

    /// <summary>PEM file of the private key of <c>EtcdCertFile</c>. Default none.</summary>
    [OptionRule(File = true)]
    public string EtcdKeyFile { get; init; } = "";

    /// <summary>User of etcd. Default none.</summary>
    public string EtcdUser { get; init; } = "";

    /// <summary>Its password. Default none.</summary>
    [OptionRule(Secret = true)]
    public string EtcdPassword { get; init; } = "";

    /// <summary>
    /// ProxySQL servers whose hostgroups follow the primaries: a list of <c>{"Address": "host:6032", "User": …, "Password": …, "Clusters": […], "WriterHostgroup": 10, "ReaderHostgroup": 20}</c>.
    /// Default none.
    /// </summary>
    [OptionRule(Secret = true)]
    public IReadOnlyList<ProxySqlAdmin> ProxySQLAdmins { get; init; } = [];
}
