using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Google.Protobuf;
using Ham4Db.Engines.Shared.Joining;
using Ham4Db.Engines.Shared.Tls;
using Ham4Db.OpenGaussAgent.Access;
using Ham4Db.OpenGaussAgent.Actions;
using Ham4Db.OpenGaussAgent.Commands;
using Ham4Db.OpenGaussAgent.Configuration;
using Ham4Db.OpenGaussAgent.Fencing;
using Ham4Db.OpenGaussAgent.Hosting;
using Ham4Db.OpenGaussAgent.Instances;
using Ham4Db.OpenGaussAgent.MySql;
using Ham4Db.OpenGaussAgent.PostgreSql;
using Ham4Db.OpenGaussAgent.Protocol;
using MySqlConnector;

namespace Ham4Db.OpenGaussAgent.Joining;

/// <summary>The statements and <c>pg_hba.conf</c> lines for Ham4Db's roles. Each statement can be repeated.</summary>
internal static class PostgreSqlAccounts
{
    private const string Begin = "# Begin of Ham4Db's lines, which it replaces";
    private const string End = "# End of Ham4Db's lines";
    private const string Managers = "ham4db_manager_a,ham4db_manager_b";
    private const string Replicas = "ham4db_replica_a,ham4db_replica_b";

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
        return ["BEGIN", .. Enable(request.Manager), .. grants, .. Enable(request.Replica), "COMMIT"];
    }

    // The roles stay, because dropping one would first need every grant revoked.
    public static IEnumerable<string> Drop(SetupRequest request) =>
        new[] { request.Manager, request.Replica }.SelectMany(login =>
            new[] { Create(login.User, ""), $"ALTER ROLE {Quote(login.User)} NOLOGIN NOSUPERUSER PASSWORD NULL" }
        );

    public static IEnumerable<string> AddDatabase(SetupRequest request) =>
        [
            Create(request.Owner.User, $"LOGIN PASSWORD '{request.Owner.Password}'"),
            $"""SELECT 'CREATE DATABASE {Quote(request.Database)} OWNER {Quote(request.Owner.User)} ENCODING ''UTF8'' TEMPLATE template0' WHERE NOT EXISTS (SELECT FROM pg_database WHERE datname = '{request.Database}') \gexec""",
        ];

    /// <summary>The file with Ham4Db's lines in front, because the first matching line decides.</summary>
    /// <param name="text">The present <c>pg_hba.conf</c>.</param>
    /// <param name="installs">Every role with a password may connect with TLS. Otherwise only Ham4Db's are added.</param>
    public static string Admit(string text, bool installs)
    {
        var lines = text.Split('\n');
        var own = lines.Contains(End)
            ? lines.SkipWhile(line => line != Begin).TakeWhile(line => line != End).Count() + 1
            : 0;
        var kept = lines.TakeWhile(line => line != Begin || own == 0).ToList();
        kept.AddRange(lines.Skip(kept.Count + own));
        string[] applications = installs
            ? ["hostssl all all all scram-sha-256"]
            : ["host ham4db_store ham4db_store all scram-sha-256"];
        string[] added =
        [
            Begin,
            $"local all {Managers} scram-sha-256",
            $"host all {Managers},{Replicas} all scram-sha-256",
            $"host replication {Replicas} all scram-sha-256",
            .. applications,
            End,
        ];
        return string.Join('\n', added.Concat(kept));
    }

    private static string[] Enable(Login login) =>
        [Create(login.User, ""), $"ALTER ROLE {Quote(login.User)} LOGIN REPLICATION PASSWORD '{login.Password}'"];

    private static string Create(string role, string options) =>
        $"DO $$ BEGIN CREATE ROLE {Quote(role)} {options}; EXCEPTION WHEN duplicate_object THEN NULL; END $$";

    private static string Quote(string name) => $"\"{name}\"";
}
