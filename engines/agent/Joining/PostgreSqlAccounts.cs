using Ham4Db.Agent.Protocol;
using Ham4Db.Engines.Shared.Joining;

namespace Ham4Db.Agent.Joining;

/// <summary>The statements for Ham4Db's roles. Each can be repeated.</summary>
internal static class PostgreSqlAccounts
{
    // The last four are for pg_rewind.
    private const string Functions =
        "pg_promote(boolean, integer), pg_reload_conf(), pg_wal_replay_resume(), pg_read_file(text), pg_ls_dir(text, boolean, boolean), pg_stat_file(text, boolean), pg_read_binary_file(text), pg_read_binary_file(text, bigint, bigint, boolean)";

    public static IEnumerable<string> Add(SetupRequest request, int version)
    {
        var manager = Quote(request.Manager.User);
        var slots = version >= 17 ? ", synchronized_standby_slots" : "";

        // Privileges on parameters came with PostgreSQL 15.
        string[] grants =
            version < 15
                ? [$"ALTER ROLE {manager} SUPERUSER"]
                :
                [
                    $"GRANT pg_monitor, pg_signal_backend, pg_checkpoint TO {manager}",
                    $"GRANT EXECUTE ON FUNCTION {Functions} TO {manager}",
                    $"GRANT SET, ALTER SYSTEM ON PARAMETER primary_conninfo, default_transaction_read_only, synchronous_standby_names, recovery_min_apply_delay{slots} TO {manager}",
                ];

        // Hardening guides revoke this from PUBLIC.
        var connect = $"GRANT CONNECT ON DATABASE postgres TO {manager}, {Quote(request.Replica.User)}";
        return ["BEGIN", .. Enable(request.Manager), .. grants, .. Enable(request.Replica), connect, "COMMIT"];
    }

    // The roles stay, because dropping one would first need every grant revoked. A removed server would keep its stream.
    public static IEnumerable<string> Drop(SetupRequest request) =>
        [
            .. Disable(request.Manager),
            .. Disable(request.Replica),
            $"SELECT pg_terminate_backend(pid) FROM pg_stat_replication WHERE usename = '{request.Replica.User}'",
        ];

    public static IEnumerable<string> AddDatabase(SetupRequest request) =>
        [
            Create(request.Owner.User, $"LOGIN {Identify(request.Owner)}"),
            $"""SELECT 'CREATE DATABASE {Quote(request.Database)} OWNER {Quote(request.Owner.User)} ENCODING ''UTF8'' TEMPLATE template0' WHERE NOT EXISTS (SELECT FROM pg_database WHERE datname = '{request.Database}') \gexec""",
        ];

    /// <summary>The same for a server that may have the owner with an older password.</summary>
    public static IEnumerable<string> RestoreDatabase(SetupRequest request) =>
        AddDatabase(request).Append($"ALTER ROLE {Quote(request.Owner.User)} LOGIN {Identify(request.Owner)}");

    /// <summary>PgBouncer's role and its view. The role owns nothing, so it cannot steer what the superuser runs here.</summary>
    public static IEnumerable<string> AddPooler(Login login)
    {
        const string Name = PoolerAccount.Name;
        const string Admitted =
            "rolcanlogin AND NOT rolsuper AND NOT rolreplication AND rolname !~ '^ham4db_' AND (rolvaliduntil IS NULL OR rolvaliduntil > now())";
        return
        [
            Create(Name, ""),
            $"ALTER ROLE {Name} LOGIN {Identify(login)}",
            $"SELECT 'CREATE DATABASE {Name} TEMPLATE template0' WHERE NOT EXISTS (SELECT FROM pg_database WHERE datname = '{Name}') \\gexec",
            $"ALTER DATABASE {Name} OWNER TO CURRENT_USER",
            $"\\connect {Name}",
            "SET search_path = pg_catalog",
            "BEGIN",
            "REVOKE CREATE ON SCHEMA public FROM PUBLIC",
            $"CREATE OR REPLACE VIEW {PoolerAccount.Logins} WITH (security_barrier) AS SELECT rolname, rolpassword FROM pg_authid WHERE {Admitted}",
            $"GRANT SELECT ON {PoolerAccount.Logins} TO {Name}",
            "COMMIT",
        ];
    }

    private static string[] Disable(Login login) =>
        [Create(login.User, ""), $"ALTER ROLE {Quote(login.User)} NOLOGIN NOSUPERUSER PASSWORD NULL"];

    private static string[] Enable(Login login) =>
        [Create(login.User, ""), $"ALTER ROLE {Quote(login.User)} LOGIN REPLICATION {Identify(login)}"];

    private static string Identify(Login login) => $"PASSWORD '{ScramVerifier.Of(login.Password)}'";

    private static string Create(string role, string options) =>
        $"DO $$ BEGIN CREATE ROLE {Quote(role)} {options}; EXCEPTION WHEN duplicate_object THEN NULL; END $$";

    private static string Quote(string name) => $"\"{name}\"";
}
