namespace Ham4Db.Core.Protection;

/// <summary>What an agent finds on its own host. The defaults stand for "unknown".</summary>
public sealed record AgentFindings
{
    /// <summary>The server answered the agent's login.</summary>
    public bool IsLoggedIn { get; init; }

    /// <summary>The database account of the agent.</summary>
    public string Account { get; init; } = "";

    /// <summary>The server_id of the MySQL or MariaDB server that answered.</summary>
    public long ServerNumber { get; init; }

    /// <summary>The system identifier of a PostgreSQL or openGauss server. All members of a cluster share it.</summary>
    public string SystemIdentifier { get; init; } = "";

    /// <summary>When the postmaster in the agent's data directory started, by the clock of its host.</summary>
    public DateTimeOffset? StartedAt { get; init; }

    /// <summary>The server that answered runs in the agent's data directory, so self-fencing would stop that process.</summary>
    public bool? ServesDataFolder { get; init; }

    /// <summary>The option files and arguments of a MySQL or MariaDB server set read_only.</summary>
    public bool? StartsReadOnly { get; init; }

    /// <summary>They make it acknowledge the commits of its source.</summary>
    public bool StartsAcknowledging { get; init; }

    /// <summary>The host of a MariaDB server keeps a connection for many minutes after its peer has vanished.</summary>
    public bool KeepsDeadConnections { get; init; }

    /// <summary>The agent can make a replaced PostgreSQL primary start as a standby.</summary>
    public bool CanDemote { get; init; }

    /// <summary>The accounts of an openGauss server, to which no manager connects.</summary>
    public AccountAudit? Accounts { get; init; }

    /// <summary>The settings of a MySQL or MariaDB server that a restart would change, separated by spaces.</summary>
    public string PendingRestart { get; init; } = "";
}
