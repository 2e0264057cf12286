namespace Ham4Db.Core.Health;

/// <summary>The values of <see cref="CheckLine.Topic"/>.</summary>
public static class CheckTopic
{
    /// <summary>Whether the primary accepts writes.</summary>
    public const string Primary = "primary";

    /// <summary>Whether a failover starts automatically.</summary>
    public const string Automatic = "automatic";

    /// <summary>The quorum and the data loss policy.</summary>
    public const string Gate = "gate";

    /// <summary>Whom a failover would promote, and who could follow.</summary>
    public const string Candidate = "candidate";

    /// <summary>What a failover would lose.</summary>
    public const string DataLoss = "data-loss";

    /// <summary>Whether the new primary's commits would be acknowledged.</summary>
    public const string Acknowledgers = "acknowledgers";

    /// <summary>Whether the configured hooks would run.</summary>
    public const string Hooks = "hooks";

    /// <summary>A server's settings.</summary>
    public const string Settings = "settings";

    /// <summary>Whether a server accepts a new connection.</summary>
    public const string Connection = "connection";

    /// <summary>The privileges of the manager's account.</summary>
    public const string Privileges = "privileges";

    /// <summary>Whether the replication account can log in.</summary>
    public const string ReplicationLogin = "replication-login";

    /// <summary>Whether the manager can call the agents, and whether the primary fences itself.</summary>
    public const string Agents = "agents";

    /// <summary>Whether all managers are running.</summary>
    public const string Managers = "managers";

    /// <summary>Whether a manager has enough processor time.</summary>
    public const string Load = "load";

    /// <summary>Whether a certificate of a manager or an agent is about to expire.</summary>
    public const string Certificates = "certificates";

    /// <summary>Whether a router follows the cluster.</summary>
    public const string Router = "router";

    /// <summary>Whether a server has enough disk space.</summary>
    public const string Disk = "disk";

    /// <summary>Long transactions and locks, before a switchover.</summary>
    public const string Transactions = "transactions";

    /// <summary>Writers that read-only mode does not stop, before a switchover.</summary>
    public const string Writers = "writers";

    /// <summary>Whether the candidate of a switchover reaches the primary's position.</summary>
    public const string Position = "position";

    /// <summary>What the loss of a zone would cost.</summary>
    public const string Zones = "zones";

    /// <summary>What the promotion of a standby site would lose.</summary>
    public const string Sites = "sites";

    /// <summary>When a failover was last rehearsed.</summary>
    public const string Drill = "drill";
}
