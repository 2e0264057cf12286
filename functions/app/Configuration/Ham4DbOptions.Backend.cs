namespace Ham4Db.Functions.Configuration;

/// <content>What Ham4DB and orchestrator say of their backend, for files that are theirs. <see cref="Storage"/> says the same in one key, and is stronger.</content>
public sealed partial record Ham4DbOptions
{
    /// <summary>
    /// Store type if <see cref="Storage"/> is unset: <c>sqlite</c>, or <c>mysql</c>, which <see cref="BackendDBHost"/>
    /// implies.
    /// </summary>
    [OptionRule(Backend = true)]
    public string BackendDB { get; init; } = "";

    /// <summary>MySQL server of the store.</summary>
    [OptionRule(Backend = true, Alias = "MySQLOrchestratorHost")]
    public string BackendDBHost { get; init; } = "";

    /// <summary>Port of <see cref="BackendDBHost"/>.</summary>
    [OptionRule(Backend = true, Alias = "MySQLOrchestratorPort", Min = 1, Max = 65535)]
    public int BackendDBPort { get; init; } = 3306;

    /// <summary>Schema on <see cref="BackendDBHost"/>; empty means <c>ham4db</c>.</summary>
    [OptionRule(Backend = true, Alias = "MySQLOrchestratorDatabase")]
    public string BackendDatabase { get; init; } = "";

    /// <summary>Account on <see cref="BackendDBHost"/>.</summary>
    [OptionRule(Backend = true, Alias = "MySQLOrchestratorUser")]
    public string BackendDBUser { get; init; } = "";

    /// <summary>Password of <see cref="BackendDBUser"/>.</summary>
    [OptionRule(Backend = true, Alias = "MySQLOrchestratorPassword", Secret = true)]
    public string BackendDBPassword { get; init; } = "";

    /// <summary>
    /// A <c>my.cnf</c> that replaces <see cref="BackendDBUser"/> and <see cref="BackendDBPassword"/>.
    /// </summary>
    [OptionRule(Backend = true, Alias = "MySQLOrchestratorCredentialsConfigFile")]
    public string MySQLCredentialsConfigFile { get; init; } = "";

    /// <summary>
    /// Requires verified TLS to <see cref="BackendDBHost"/>. Otherwise TLS is optional and unverified.
    /// </summary>
    [OptionRule(Backend = true, Alias = "MySQLOrchestratorUseMutualTLS")]
    public bool MySQLUseMutualTLS { get; init; }

    /// <summary>Makes <see cref="MySQLUseMutualTLS"/> accept any certificate.</summary>
    [OptionRule(Backend = true, Alias = "MySQLOrchestratorSSLSkipVerify")]
    public bool MySQLSSLSkipVerify { get; init; }

    /// <summary>CAs for <see cref="MySQLUseMutualTLS"/>, instead of the system's.</summary>
    [OptionRule(Backend = true, Alias = "MySQLOrchestratorSSLCAFile")]
    public string MySQLSSLCAFile { get; init; } = "";

    /// <summary>Client certificate for <see cref="MySQLUseMutualTLS"/>.</summary>
    [OptionRule(Backend = true, Alias = "MySQLOrchestratorSSLCertFile")]
    public string MySQLSSLCertFile { get; init; } = "";

    /// <summary>Private key of <see cref="MySQLSSLCertFile"/>.</summary>
    [OptionRule(Backend = true, Alias = "MySQLOrchestratorSSLPrivateKeyFile")]
    public string MySQLSSLPrivateKeyFile { get; init; } = "";
}
