namespace Ham4Db.Engines.MySql.Dialects;

/// <summary>The words that servers of one flavour understand from one version on. One row of <see cref="DialectTable"/>.</summary>
internal sealed record MySqlDialect
{
    /// <summary>Name of the row, for logs and tests.</summary>
    public required string Name { get; init; }

    /// <summary>First version that the row holds for.</summary>
    public required Version Since { get; init; }

    /// <summary>MariaDB's GTIDs and clauses, as opposed to Oracle's.</summary>
    public bool IsMariaDb { get; init; }

    /// <summary>A binary log server, which understands next to nothing.</summary>
    public bool IsBinlogServer { get; init; }

    /// <summary>Whether a session can hold several named locks; otherwise the next one takes the place of the first.</summary>
    public bool HoldsSeveralLocks { get; init; }

    /// <summary>Whether super_read_only exists.</summary>
    public bool HasSuperReadOnly { get; init; }

    /// <summary>Whether offline_mode exists, which shuts ordinary clients out.</summary>
    public bool HasOfflineMode { get; init; }

    /// <summary>Session variable that ends statements which take too long; empty where there is none.</summary>
    public string StatementLimit { get; init; } = "";

    /// <summary>
    /// Makes a session independent of what the server's configuration presets for clients: a limit would end our waits and cut lists short, and without
    /// autocommit a connection that is kept would hold a transaction open, and <c>ALTER TABLE</c> wait for it.
    /// </summary>
    public string OwnSettings =>
        $"SET SESSION autocommit = 1, sql_select_limit = 18446744073709551615, sql_big_selects = 1{(StatementLimit.Length > 0 ? $", {StatementLimit} = 0" : "")}";

    /// <summary>Whether the options of the applier can be changed while the receiver runs, so that the relay logs stay.</summary>
    public bool ChangesApplierAlone { get; init; }

    /// <summary>Whether a receiver that is connecting stops only when that attempt has timed out.</summary>
    public bool FinishesConnecting { get; init; }

    /// <summary>Variable with the number of transactions that the applier leaves out.</summary>
    public required string SkipCounter { get; init; }

    /// <summary>Statement that removes all binary logs and the GTID history.</summary>
    public required string ResetBinaryLogs { get; init; }

    /// <summary>Whether performance_schema names the role of each member of a replication group.</summary>
    public bool HasGroupMembers { get; init; }

    /// <summary>Variable that says whether replicated changes are logged.</summary>
    public required string LogReplicaUpdates { get; init; }

    /// <summary>Table with the global status variables.</summary>
    public string StatusTable { get; init; } = "information_schema.GLOBAL_STATUS";

    /// <summary>
    /// Statement that returns the Unix time at which the server started. Both terms use the start time of the statement,
    /// so the result is the same for the life of the process.
    /// </summary>
    public string StartTime =>
        $"SELECT UNIX_TIMESTAMP() - CAST(VARIABLE_VALUE AS SIGNED) FROM {StatusTable} WHERE VARIABLE_NAME = 'Uptime'";

    /// <summary>Statement that lists all replication channels.</summary>
    public required string ChannelStatus { get; init; }

    /// <summary>Statement that tells the server's own binary log position.</summary>
    public required string BinlogStatus { get; init; }

    /// <summary>Statement that lists registered replicas.</summary>
    public required string Replicas { get; init; }

    /// <summary>REPLICA or SLAVE, as in STOP REPLICA.</summary>
    public required string Replica { get; init; }

    /// <summary>Statement that changes the source, up to its options.</summary>
    public required string ChangeSource { get; init; }

    /// <summary>SOURCE or MASTER, the first word of the options of <see cref="ChangeSource"/>.</summary>
    public required string Source { get; init; }

    /// <summary>SOURCE or MASTER, the first word of the positions of START REPLICA UNTIL.</summary>
    public string Until { get; init; } = "MASTER";

    /// <summary>The clause that limits a statement to one channel, the default one unless a session has chosen another. Empty on servers without it.</summary>
    public string ForChannel { get; init; } = "";

    /// <summary>Whether a channel has all of <see cref="Core.Model.ChannelOptions"/>.</summary>
    public bool HasChannelOptions { get; init; }

    /// <summary>Whether a replica can ask its source for its public key (caching_sha2_password without TLS).</summary>
    public bool HasGetPublicKey { get; init; }

    /// <summary>Function that waits for binary log coordinates.</summary>
    public required string PositionWait { get; init; }

    /// <summary>Function that waits for transactions.</summary>
    public required GtidWaitFunction GtidWait { get; init; }

    /// <summary>Stops both threads of the channel.</summary>
    public string Stop => $"STOP {Replica}{ForChannel}";

    /// <summary>Starts both threads of the channel.</summary>
    public string Start => $"START {Replica}{ForChannel}";

    /// <summary>Starts both threads of the channel; the applier stops at a position of the source's binary log.</summary>
    public string StartUntil(string fileLiteral, long position) =>
        $"START {Replica} UNTIL {Until}_LOG_FILE = {fileLiteral}, {Until}_LOG_POS = {position}{ForChannel}";

    /// <summary>Stops the receiver of the channel.</summary>
    public string StopReceiver => $"STOP {Replica} IO_THREAD{ForChannel}";

    /// <summary>Starts the receiver of the channel.</summary>
    public string StartReceiver => $"START {Replica} IO_THREAD{ForChannel}";

    /// <summary>Stops the applier of the channel.</summary>
    public string StopApplier => $"STOP {Replica} SQL_THREAD{ForChannel}";

    /// <summary>Starts the applier of the channel.</summary>
    public string StartApplier => $"START {Replica} SQL_THREAD{ForChannel}";

    /// <summary>Forgets the source of the channel.</summary>
    public string ResetAll => $"RESET {Replica} ALL{ForChannel}";
}
