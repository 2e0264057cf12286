using Ham4Db.Core.Model;

namespace Ham4Db.Core.Protection;

/// <summary>The remedies that differ between engines.</summary>
internal static class Remedies
{
    public static string UseGtids(InstanceSnapshot server) =>
        server switch
        {
            { Flavor: ServerFlavor.MariaDb } => "Run 'ham4db enable-gtid' on the replica.",
            { Key.Engine: DatabaseEngine.MySql } =>
                "Set gtid_mode=ON and enforce_gtid_consistency=ON on every server, then run 'ham4db enable-gtid' on each replica.",
            _ => "Grant the manager pg_monitor and EXECUTE on pg_read_file(text), so that it can read the timeline.",
        };

    public static string LogEverything(InstanceSnapshot server) =>
        $"Set log_bin and log_{Replica(server)}_updates=ON in my.cnf, and restart the server.";

    public static string PointAgent(InstanceSnapshot server) =>
        server.Key.Engine == DatabaseEngine.MySql
            ? "Set the agent's Database:Socket and Database:DataFolder to those of this server, and let Database:ManagerUser log in."
            : "Set the agent's Database:Port and Database:DataFolder to those of this server, and let Database:ManagerUser log in.";

    public static string WaitForReplica(InstanceSnapshot primary, string clusterId) =>
        primary.Key.Engine == DatabaseEngine.OpenGauss
            ? "List the standbys in synchronous_standby_names on every server, with gs_guc reload."
            : $"Run 'ham4db desired {clusterId} --acknowledgers 1'.";

    public static string Acknowledge(InstanceSnapshot primary) =>
        primary.Key.Engine == DatabaseEngine.MySql
            ? $"On each, set rpl_semi_sync_{Replica(primary)}_enabled=ON globally and in my.cnf, and restart replication."
            : "List each in synchronous_standby_names, and neither delay nor pause its replay.";

    public static string ExcludeOutsiders(InstanceSnapshot primary) =>
        primary.Key.Engine == DatabaseEngine.MySql
            ? "Discover that client, or disable semi-synchronous replication on it."
            : "List only the members in synchronous_standby_names, by name and without *.";

    public static string AllowWaiting(InstanceSnapshot server) =>
        server.Key.Engine == DatabaseEngine.MySql
            ? $"Load the plugins semisync_{Source(server)} and semisync_{Replica(server)}."
            : "Remove synchronous_standby_names from the command line, and leave allow_alter_system on.";

    public static string WaitForever(InstanceSnapshot server) =>
        SetGlobal($"rpl_semi_sync_{Source(server)}_timeout=4294967295");

    public static string NeverCommitAlone(InstanceSnapshot server) =>
        server.Key.Engine switch
        {
            DatabaseEngine.MySql => SetGlobal($"rpl_semi_sync_{Source(server)}_wait_no_{Replica(server)}=ON"),
            DatabaseEngine.OpenGauss =>
                $"Set most_available_sync=off and enable_stream_replication=on, with gs_guc reload. {CommitSynchronously}",
            _ => CommitSynchronously,
        };

    public static string WaitUntilStored(InstanceSnapshot server) =>
        server.Key.Engine == DatabaseEngine.MySql
            ? SetGlobal($"rpl_semi_sync_{Source(server)}_wait_point=AFTER_SYNC")
            : CommitSynchronously;

    public static string StartReadOnly(InstanceSnapshot server) =>
        server switch
        {
            { Flavor: ServerFlavor.MariaDb } => "Set read_only=ON in a my.cnf that the agent can read.",
            { Key.Engine: DatabaseEngine.MySql } =>
                "Set super_read_only=ON in a my.cnf that the agent can read, and do not override it with SET PERSIST.",
            _ => "Upgrade the agent, so that it can make a replaced primary start as a standby.",
        };

    public static string ShowAccounts(InstanceSnapshot server) =>
        server.Key.Engine == DatabaseEngine.MySql
            ? "GRANT SELECT ON mysql.* to the manager's account. This also lets it read password hashes."
            : "Let the manager's role open new connections, and read pg_roles and pg_db_role_setting.";

    public static string Revoke(InstanceSnapshot server) =>
        server switch
        {
            { Flavor: ServerFlavor.MariaDb } => "Revoke SUPER and READ_ONLY ADMIN from application accounts.",
            { Key.Engine: DatabaseEngine.MySql } =>
                "Revoke SUPER, CONNECTION_ADMIN and SYSTEM_VARIABLES_ADMIN from application accounts.",
            { Key.Engine: DatabaseEngine.OpenGauss } => "Run ALTER USER with NOSYSADMIN for application accounts.",
            _ => "Revoke SUPERUSER, and the membership in superuser roles, from application accounts.",
        };

    private static string CommitSynchronously =>
        "Set synchronous_commit=on for the server, and reset it for every role and database that lowers it.";

    private static string SetGlobal(string assignment) => $"Run SET GLOBAL {assignment}, and set the same in my.cnf.";

    private static string Source(InstanceSnapshot server) => HasNewNames(server) ? "source" : "master";

    private static string Replica(InstanceSnapshot server) => HasNewNames(server) ? "replica" : "slave";

    private static bool HasNewNames(InstanceSnapshot server) =>
        server.Flavor != ServerFlavor.MariaDb
        && Version.TryParse(server.Version.Split('-')[0], out var version)
        && version >= new Version(8, 0, 26);
}
