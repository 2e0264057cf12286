using Ham4Db.Agent.Protocol;
using Ham4Db.Engines.Shared.Joining;

namespace Ham4Db.Agent.Joining;

/// <summary>The statements for Ham4Db's accounts on MySQL and MariaDB. Each can be repeated.</summary>
internal sealed class MySqlAccounts(bool isMariaDb, Version version, MySqlPasswordHash hash)
{
    private const string MariaDbManager =
        "BINLOG MONITOR, REPLICA MONITOR, PROCESS, REPLICATION MASTER ADMIN, REPLICATION SLAVE ADMIN, RELOAD, READ_ONLY ADMIN, CONNECTION ADMIN, BINLOG ADMIN, BINLOG REPLAY, EVENT, SET USER";
    private const string MySqlManager =
        "REPLICATION CLIENT, REPLICATION SLAVE, PROCESS, REPLICATION_SLAVE_ADMIN, RELOAD, SYSTEM_VARIABLES_ADMIN, CONNECTION_ADMIN, BINLOG_ADMIN, BACKUP_ADMIN, CLONE_ADMIN, SYSTEM_USER, EVENT";
    private const string MariaDbAgent =
        "RELOAD, PROCESS, LOCK TABLES, BINLOG MONITOR, REPLICA MONITOR, READ_ONLY ADMIN, REPLICATION SLAVE ADMIN, CONNECTION ADMIN";
    private const string MySqlAgent =
        "RELOAD, REPLICATION CLIENT, BACKUP_ADMIN, SYSTEM_VARIABLES_ADMIN, REPLICATION_SLAVE_ADMIN, CONNECTION_ADMIN";

    /// <summary>The replication account is last, because managers take it as the sign that all have arrived.</summary>
    public IEnumerable<string> Add(SetupRequest request)
    {
        var tls = request.RequiresTls ? " REQUIRE SSL" : "";
        var manager = $"'{request.Manager.User}'@'%'";
        var replica = $"'{request.Replica.User}'@'%'";
        var definer = version >= new Version(8, 2) ? "SET_ANY_DEFINER" : "SET_USER_ID";
        return
        [
            .. Create(manager, hash.Identify(request.Manager.Password) + tls),
            $"GRANT {(isMariaDb ? MariaDbManager : $"{MySqlManager}, {definer}")} ON *.* TO {manager}",
            $"GRANT SELECT ON mysql.* TO {manager}",
            $"GRANT SELECT ON performance_schema.* TO {manager}",
            .. AddAgent(request),
            .. Create(replica, hash.Identify(request.Replica.Password) + tls),
            $"GRANT REPLICATION SLAVE ON *.* TO {replica}",
        ];
    }

    public IEnumerable<string> AddAgent(SetupRequest request) =>
        [
            .. Create(AgentOf(request), hash.Identify(request.Agent.Password)),
            $"GRANT {(isMariaDb ? MariaDbAgent : MySqlAgent)} ON *.* TO {AgentOf(request)}",
        ];

    /// <summary>Elections create an account for each term. The agent owns the data directory, so this gives it nothing new.</summary>
    public IEnumerable<string> AdmitVoter(SetupRequest request) =>
        [
            .. Create($"'{request.Agent.User}'@'localhost'", hash.Identify(request.Agent.Password)),
            $"GRANT ALL ON *.* TO '{request.Agent.User}'@'localhost' WITH GRANT OPTION",
        ];

    public IEnumerable<string> Drop(SetupRequest request) =>
        [$"DROP USER IF EXISTS '{request.Manager.User}'@'%', {AgentOf(request)}, '{request.Replica.User}'@'%'"];

    public IEnumerable<string> AddDatabase(SetupRequest request) =>
        AddOwner(request).Prepend($"CREATE DATABASE IF NOT EXISTS `{request.Database}`");

    /// <summary>The same for a server that may have the owner with an older password.</summary>
    public IEnumerable<string> RestoreDatabase(SetupRequest request) =>
        AddDatabase(request).Append($"ALTER USER '{request.Owner.User}'@'%' {hash.Identify(request.Owner.Password)}");

    /// <summary>The accounts of the request, and the owner of the managers' store if it names one.</summary>
    public IEnumerable<string> Restore(SetupRequest request) =>
        request.Owner is null ? Add(request) : Add(request).Concat(AddOwner(request));

    /// <summary>The same for a server that may lack the store's database, or have its owner with an older password.</summary>
    public IEnumerable<string> RestoreAll(SetupRequest request) =>
        request.Owner is null ? Add(request) : Add(request).Concat(RestoreDatabase(request));

    private IEnumerable<string> AddOwner(SetupRequest request) =>
        [
            $"CREATE USER IF NOT EXISTS '{request.Owner.User}'@'%' {hash.Identify(request.Owner.Password)}",
            $"GRANT ALL ON `{request.Database.Replace("_", @"\_", StringComparison.Ordinal)}`.* TO '{request.Owner.User}'@'%'",
            .. GrantUnloggedWrites(request),
        ];

    // The managers keep their heartbeats out of the binary log. An application must not be able to do that.
    private IEnumerable<string> GrantUnloggedWrites(SetupRequest request) =>
        request.Database == SharedStoreDatabase.Name
            ? [$"GRANT {(isMariaDb ? "BINLOG ADMIN" : "SESSION_VARIABLES_ADMIN")} ON *.* TO '{request.Owner.User}'@'%'"]
            : [];

    // MySQL's clone plugin logs in to the donor with the agent's account.
    private string AgentOf(SetupRequest request) => $"'{request.Agent.User}'@'{(isMariaDb ? "localhost" : "%")}'";

    private static string[] Create(string account, string options) =>
        [$"CREATE USER IF NOT EXISTS {account} {options}", $"ALTER USER {account} {options}"];
}
