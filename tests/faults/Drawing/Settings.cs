namespace Ham4Db.Faults.Tests.Drawing;

/// <summary>How the servers and the manager of a round are set up: what people run, and not only what is recommended.</summary>
internal sealed record Settings
{
    public Positioning Positioning { get; init; }

    public Waiting Waiting { get; init; }

    public Syncing Syncing { get; init; }

    /// <summary>Threads that apply what a replica receives; 0 is one.</summary>
    public int Appliers { get; init; }

    /// <summary>The first primary's configuration does not say read-only, so that it takes writes from its first moment on whenever it starts.</summary>
    public bool FirstPrimaryStartsWritable { get; init; }

    /// <summary>A job of the database's own scheduler writes a row each second.</summary>
    public bool HasJob { get; init; }

    /// <summary>An administrator's session stays open on the first primary, in a transaction that has read.</summary>
    public bool HasOpenSession { get; init; }

    /// <summary>The manager's configuration leaves out the five keys below, whose values here are the documented defaults.</summary>
    public bool UsesDefaults { get; init; }

    /// <summary>HangToleranceMilliseconds.</summary>
    public int ToleranceMilliseconds { get; init; } = 10_000;

    /// <summary>DataLossPolicy.</summary>
    public string LossPolicy { get; init; } = "prefer";

    /// <summary>RecoveryPeriodBlockSeconds.</summary>
    public int BlockSeconds { get; init; } = 1;

    /// <summary>RecoverNonWriteableMaster.</summary>
    public bool MakesPrimaryWritable { get; init; } = true;

    /// <summary>InstancePollSeconds.</summary>
    public int PollSeconds { get; init; } = 1;

    /// <summary>An agent is beside each server.</summary>
    public bool HasAgents { get; init; }

    /// <summary>The same servers with a manager that uses its documented defaults.</summary>
    public Settings WithDefaults() =>
        this with
        {
            UsesDefaults = true,
            ToleranceMilliseconds = 10_000,
            LossPolicy = "prefer",
            BlockSeconds = 3600,
            MakesPrimaryWritable = false,
            PollSeconds = 5,
        };
}

/// <summary>How replicas of MySQL and MariaDB know where they are.</summary>
internal enum Positioning
{
    /// <summary>GTIDs, on MariaDB <c>slave_pos</c> in one domain.</summary>
    Gtid,

    /// <summary>MariaDB: each server writes in a GTID domain of its own.</summary>
    OwnDomains,

    /// <summary>MariaDB: <c>MASTER_USE_GTID=current_pos</c>.</summary>
    CurrentPosition,

    /// <summary>No GTIDs.</summary>
    FileAndPosition,
}

/// <summary>Whom a commit waits for.</summary>
internal enum Waiting
{
    Nobody,

    /// <summary>One replica, for as long as it takes: semi-synchronous with a long time-out, or PostgreSQL's synchronous standbys.</summary>
    OneReplica,

    /// <summary>One replica, and after a second nobody.</summary>
    OneReplicaBriefly,
}

/// <summary>What a server has on its disk when the power fails.</summary>
internal enum Syncing
{
    /// <summary>Every commit.</summary>
    Everything,

    /// <summary>The tables' log but not the end of the binary log (<c>sync_binlog=0</c>, MariaDB's default).</summary>
    NotTheBinaryLog,

    /// <summary>What it was some time ago.</summary>
    Nothing,
}
