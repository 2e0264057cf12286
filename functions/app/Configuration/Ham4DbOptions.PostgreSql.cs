namespace Ham4Db.Functions.Configuration;

public sealed partial record Ham4DbOptions
{
    /// <summary>Account on managed PostgreSQL servers.</summary>
    public string PostgreSQLTopologyUser { get; init; } = "";

    /// <summary>Password of <see cref="PostgreSQLTopologyUser"/>.</summary>
    [OptionRule(Secret = true)]
    public string PostgreSQLTopologyPassword { get; init; } = "";

    /// <summary>Database that the manager connects to.</summary>
    public string PostgreSQLTopologyDatabase { get; init; } = "postgres";

    /// <summary>libpq's <c>sslmode</c>.</summary>
    [OptionRule(Allowed = ["disable", "prefer", "require", "verify-ca", "verify-full"])]
    public string PostgreSQLTopologySSLMode { get; init; } = "prefer";

    /// <summary>CAs for managed servers, instead of the system's.</summary>
    [OptionRule(File = true)]
    public string PostgreSQLTopologySSLCAFile { get; init; } = "";

    /// <summary>A former primary's replication account, if no standby supplies one.</summary>
    public string PostgreSQLReplicationUser { get; init; } = "";

    /// <summary>Password of <see cref="PostgreSQLReplicationUser"/>.</summary>
    [OptionRule(Secret = true)]
    public string PostgreSQLReplicationPassword { get; init; } = "";

    /// <summary>Keeps the physical slots of backup tools across a change of the primary, and retains WAL for standbys without a slot.</summary>
    public bool PostgreSQLKeepSlots { get; init; } = true;
}
