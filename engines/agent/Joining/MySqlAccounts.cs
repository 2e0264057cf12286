using System.Security.Cryptography;
using System.Text;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.Joining;

/// <summary>The statements for Ham4Db's accounts on MySQL and MariaDB. Each can be repeated.</summary>
internal static class MySqlAccounts
{
    private const string MariaDbManager =
        "BINLOG MONITOR, REPLICA MONITOR, PROCESS, REPLICATION MASTER ADMIN, REPLICATION SLAVE ADMIN, RELOAD, READ_ONLY ADMIN, CONNECTION ADMIN, BINLOG ADMIN, BINLOG REPLAY, EVENT, SET USER";
    private const string MySqlManager =
        "REPLICATION CLIENT, REPLICATION SLAVE, PROCESS, REPLICATION_SLAVE_ADMIN, RELOAD, SYSTEM_VARIABLES_ADMIN, CONNECTION_ADMIN, BINLOG_ADMIN, BACKUP_ADMIN, CLONE_ADMIN, SYSTEM_USER, EVENT";
    private const string MariaDbAgent =
        "RELOAD, PROCESS, LOCK TABLES, BINLOG MONITOR, REPLICA MONITOR, READ_ONLY ADMIN, REPLICATION SLAVE ADMIN, CONNECTION ADMIN";
    private const string MySqlAgent =
        "RELOAD, REPLICATION CLIENT, BACKUP_ADMIN, SYSTEM_VARIABLES_ADMIN, REPLICATION_SLAVE_ADMIN";

    /// <summary>The replication account is last, because managers take it as the sign that all have arrived.</summary>
    public static IEnumerable<string> Add(SetupRequest request, bool isMariaDb, Version version)
    {
        var tls = request.RequiresTls ? " REQUIRE SSL" : "";
        var manager = $"'{request.Manager.User}'@'%'";
        var replica = $"'{request.Replica.User}'@'%'";
        var definer = version >= new Version(8, 2) ? "SET_ANY_DEFINER" : "SET_USER_ID";
        return
        [
            .. Create(manager, Identify(request.Manager, isMariaDb) + tls),
            $"GRANT {(isMariaDb ? MariaDbManager : $"{MySqlManager}, {definer}")} ON *.* TO {manager}",
            $"GRANT SELECT ON mysql.* TO {manager}",
            $"GRANT SELECT ON performance_schema.* TO {manager}",
            .. AddAgent(request, isMariaDb),
            .. Create(replica, Identify(request.Replica, isMariaDb) + tls),
            $"GRANT REPLICATION SLAVE ON *.* TO {replica}",
        ];
    }

    public static IEnumerable<string> AddAgent(SetupRequest request, bool isMariaDb) =>
        [
            .. Create(AgentOf(request, isMariaDb), Identify(request.Agent, isMariaDb)),
            $"GRANT {(isMariaDb ? MariaDbAgent : MySqlAgent)} ON *.* TO {AgentOf(request, isMariaDb)}",
        ];

    public static IEnumerable<string> Drop(SetupRequest request, bool isMariaDb) =>
        [
            $"DROP USER IF EXISTS '{request.Manager.User}'@'%', {AgentOf(request, isMariaDb)}, '{request.Replica.User}'@'%'",
        ];

    public static IEnumerable<string> AddDatabase(SetupRequest request, bool isMariaDb) =>
        [
            $"CREATE DATABASE IF NOT EXISTS `{request.Database}`",
            $"CREATE USER IF NOT EXISTS '{request.Owner.User}'@'%' {Identify(request.Owner, isMariaDb)}",
            $"GRANT ALL ON `{request.Database.Replace("_", @"\_", StringComparison.Ordinal)}`.* TO '{request.Owner.User}'@'%'",
        ];

    // MySQL's clone plugin logs in to the donor with the agent's account.
    private static string AgentOf(SetupRequest request, bool isMariaDb) =>
        $"'{request.Agent.User}'@'{(isMariaDb ? "localhost" : "%")}'";

    private static string[] Create(string account, string options) =>
        [$"CREATE USER IF NOT EXISTS {account} {options}", $"ALTER USER {account} {options}"];

    // Unlike MySQL, MariaDB writes such a statement to its binary log unchanged, so it gets the password's hash.
    private static string Identify(Login login, bool isMariaDb)
    {
#pragma warning disable CA5350 // mysql_native_password is defined by this hash.
        var hash = SHA1.HashData(SHA1.HashData(Encoding.UTF8.GetBytes(login.Password)));
#pragma warning restore CA5350
        return isMariaDb
            ? $"IDENTIFIED BY PASSWORD '*{Convert.ToHexString(hash)}'"
            : $"IDENTIFIED BY '{login.Password}'";
    }
}
