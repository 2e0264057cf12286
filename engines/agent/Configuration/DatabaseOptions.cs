using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.Configuration;

/// <summary>The instance beside the agent.</summary>
internal sealed record DatabaseOptions
{
    public Engine Engine { get; init; } = Engine.Opengauss;

    public string DataFolder { get; init; } = "";

    /// <summary>Where its programs are; empty: in PATH.</summary>
    public string BinFolder { get; init; } = "";

    /// <summary>That clients reach it at.</summary>
    public int Port { get; init; }

    /// <summary>Of its Unix socket; empty: as postmaster.pid says.</summary>
    public string SocketFolder { get; init; } = "";

    /// <summary>Account of the database for questions, checkpoints and pg_rewind; empty: that of the system.</summary>
    public string ManagerUser { get; init; } = "";

    /// <summary>Account that standbys stream as.</summary>
    public string ReplicationUser { get; init; } = "";

    /// <summary>Passwords, in the form of libpq's .pgpass; they are in no argument of any program. Empty: libpq's own.</summary>
    public string PassFile { get; init; } = "";

    /// <summary>The CA that must have issued a PostgreSQL source's certificate; empty to keep the standby's own settings.</summary>
    public string SourceAuthorityFile { get; init; } = "";

    /// <summary>Where a PostgreSQL that the agent starts writes its log; empty: <c>postgresql.log</c> in the state folder.</summary>
    public string LogFile { get; init; } = "";

    /// <summary>PostgreSQL's postgresql.conf where it is not in the data folder; empty: as the server was started the last time, or as Debian has it.</summary>
    public string ConfigFile { get; init; } = "";

    /// <summary>Starts PostgreSQL through its service manager; empty: with pg_ctl or pg_ctlcluster.</summary>
    public IReadOnlyList<string> StartCommand { get; init; } = [];

    /// <summary>Restores a backup into the directory that replaces <c>{folder}</c> in its arguments; empty for none.</summary>
    public IReadOnlyList<string> RestoreCommand { get; init; } = [];

    /// <summary>Files of the data folder that are this node's own, and stay when it is built from another.</summary>
    public IReadOnlyList<string> KeepFiles { get; init; } =
    ["postgresql.conf", "postgresql.auto.conf", "pg_hba.conf", "pg_ident.conf"];

    /// <summary>Who else decides over roles; unknown: it is found out.</summary>
    public ClusterManager Manager { get; init; }

    public TimeSpan QueryTimeout { get; init; } = TimeSpan.FromSeconds(5);

    public TimeSpan ActionTimeout { get; init; } = TimeSpan.FromSeconds(90);

    public TimeSpan BuildTimeout { get; init; } = TimeSpan.FromHours(24);

    public MySqlOptions MySql { get; init; } = new();
}
