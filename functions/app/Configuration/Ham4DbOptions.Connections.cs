namespace Ham4Db.Functions.Configuration;

public sealed partial record Ham4DbOptions
{
    /// <summary>Account on managed MySQL and MariaDB servers.</summary>
    public string MySQLTopologyUser { get; init; } = "";

    /// <summary>Password of <see cref="MySQLTopologyUser"/>.</summary>
    [OptionRule(Secret = true)]
    public string MySQLTopologyPassword { get; init; } = "";

    /// <summary>
    /// A <c>my.cnf</c> that replaces <see cref="MySQLTopologyUser"/> and <see cref="MySQLTopologyPassword"/>.
    /// </summary>
    [OptionRule(File = true)]
    public string MySQLTopologyCredentialsConfigFile { get; init; } = "";

    /// <summary>Overrides <see cref="MySQLTopologyUser"/> for matching servers.</summary>
    [OptionRule(Secret = true)]
    public IReadOnlyList<TopologyCredentials> MySQLTopologyCredentials { get; init; } = [];

    /// <summary>CAs for managed servers. Enforces verified TLS.</summary>
    [OptionRule(File = true)]
    public string MySQLTopologySSLCAFile { get; init; } = "";

    /// <summary>Client certificate for managed servers.</summary>
    [OptionRule(File = true)]
    public string MySQLTopologySSLCertFile { get; init; } = "";

    /// <summary>Private key of <see cref="MySQLTopologySSLCertFile"/>.</summary>
    [OptionRule(File = true)]
    public string MySQLTopologySSLPrivateKeyFile { get; init; } = "";

    /// <summary>Accepts any server certificate, despite <see cref="MySQLTopologySSLCAFile"/>.</summary>
    public bool MySQLTopologySSLSkipVerify { get; init; }

    /// <summary>Requires TLS and presents <see cref="MySQLTopologySSLCertFile"/>.</summary>
    public bool MySQLTopologyUseMutualTLS { get; init; }

    /// <summary>Uses TLS where a server offers it.</summary>
    public bool MySQLTopologyUseMixedTLS { get; init; } = true;

    /// <summary>Connection timeout.</summary>
    [OptionRule(Min = 1, Max = 300, Alias = "ConnectTimeoutSeconds")]
    public int MySQLConnectTimeoutSeconds { get; init; } = 2;

    /// <summary>Longest probe timeout, for servers that prove slower than the usual 0.9 s.</summary>
    [OptionRule(Min = 1, Max = 3600)]
    public int MySQLDiscoveryReadTimeoutSeconds { get; init; } = 10;

    /// <summary>Timeout of a change, such as stopping replication.</summary>
    [OptionRule(Min = 1, Max = 86_400)]
    public int MySQLTopologyReadTimeoutSeconds { get; init; } = 600;

    /// <summary>Returns the replication user and password, and optionally CA, certificate and key.</summary>
    [OptionRule(Secret = true)]
    public string ReplicationCredentialsQuery { get; init; } = "";

    /// <summary>Replication account for servers that lack one.</summary>
    public string MySQLReplicationUser { get; init; } = "";

    /// <summary>Password of <see cref="MySQLReplicationUser"/>.</summary>
    [OptionRule(Secret = true)]
    public string MySQLReplicationPassword { get; init; } = "";

    /// <summary>Sets <c>super_read_only</c> with <c>read_only</c>, so that fences stop privileged accounts.</summary>
    public bool UseSuperReadOnly { get; init; } = true;
}
