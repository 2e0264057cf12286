using System.Globalization;
using System.Text.RegularExpressions;
using Ham4Db.Core.Model;
using Ham4Db.Engines.Shared.Joining;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Publishing;

namespace Ham4Db.Cli.Commands.Setup;

/// <summary>The files of the PgBouncer that serves one cluster. docs/routing.md gives the reason for each line.</summary>
internal sealed partial class PgBouncerConfiguration(string cluster)
{
    public const int DefaultPort = 6432;
    public const string StockFile = "/etc/pgbouncer/pgbouncer.ini";
    public const string UnitFile = "/etc/systemd/system/ham4db-pgbouncer@.service";

    public const string OwnSettings = """
        ; Your settings for this PgBouncer, which 'ham4db router add' keeps. Reload its unit after a change.
        ;default_pool_size = 20

        """;

    private const string Header = "; Written by 'ham4db router add'. Put your own settings in local.ini.";

    public string Unit => $"ham4db-pgbouncer@{cluster}.service";

    public string CommonFile => $"{Folder}/common.ini";

    public string OwnFile => $"{Folder}/local.ini";

    public string CertificateFile => $"{Folder}/tls.pem";

    public string UsersFile => $"{Folder}/userlist.txt";

    private string Folder => JoinedPoolers.FolderOf(cluster);

    [GeneratedRegex(@"^listen_port = (?<port>[0-9]{1,5})$", RegexOptions.Multiline, matchTimeoutMilliseconds: 1000)]
    private static partial Regex ListenPort { get; }

    public static int? PortIn(string? common) =>
        ListenPort.Match(common ?? "") is { Success: true } line
            ? int.Parse(line.Groups["port"].Value, CultureInfo.InvariantCulture)
            : null;

    /// <summary>Whether a configuration may lead to a database. The packages' own does not.</summary>
    public static bool HasDatabases(string text)
    {
        var section = "";
        foreach (
            var line in text.Split('\n', StringSplitOptions.TrimEntries).Where(line => line is [not (';' or '#'), ..])
        )
        {
            section = line[0] == '[' ? line : section;
            if (line[0] == '%' || (section.StartsWith("[databases]", StringComparison.Ordinal) && line[0] != '['))
            {
                return true;
            }
        }

        return false;
    }

    public static string Users(string password) => $"\"{PoolerAccount.Name}\" \"{password}\"\n";

    public static string Service(string program, string user) =>
        $"""
            # Written by 'ham4db router add'.
            [Unit]
            Description=PgBouncer for the Ham4Db cluster %i
            After=network.target
            StartLimitIntervalSec=0

            [Service]
            User={user}
            ExecStart={program} {JoinedPoolers.FolderOf("%i")}/pgbouncer.ini
            ExecReload=/bin/sh -c 'kill -HUP $MAINPID'
            # This signal lets open transactions finish.
            KillSignal=SIGINT
            TimeoutStopSec=10
            Restart=always
            RestartSec=1
            LimitNOFILE=16384
            NoNewPrivileges=true

            [Install]
            WantedBy=multi-user.target

            """;

    /// <summary>The text of each file. The one with which PgBouncer starts leads nowhere, so never to a former primary.</summary>
    public IEnumerable<(string Path, string Text)> Files(IReadOnlyList<InstanceKey> servers, int port) =>
        servers
            .Select(server =>
                (JoinedPoolers.FileOf(cluster, server.Host, $"{server.Port}"), Route(server.Host, server.Port))
            )
            .Prepend((CommonFile, Common(servers, port)))
            .Append(($"{Folder}/pgbouncer.ini", Route("127.0.0.1", 1)));

    private string Route(string host, int port) =>
        $"""
            {Header}
            [databases]
            * = host={host} port={port}
            {PoolerAccount.Name} = host={host} port={port}

            %include {CommonFile}

            """;

    // A test database names no user, or every client could connect as that one.
    private string Common(IReadOnlyList<InstanceKey> servers, int port)
    {
        var tests = servers.Select(
            (server, index) =>
                $"{PgBouncerSession.TestDatabasePrefix}{index + 1} = host={server.Host} port={server.Port} dbname={PoolerAccount.Name}\n"
        );
        return $"""
            {Header}
            [databases]
            {string.Concat(tests)}
            [pgbouncer]
            listen_addr = *
            listen_port = {port}
            unix_socket_dir =
            client_tls_sslmode = prefer
            client_tls_cert_file = {CertificateFile}
            client_tls_key_file = {CertificateFile}
            server_tls_sslmode = prefer
            auth_type = scram-sha-256
            auth_file = {UsersFile}
            auth_user = {PoolerAccount.Name}
            auth_dbname = {PoolerAccount.Name}
            auth_query = SELECT rolname, rolpassword FROM {PoolerAccount.Logins} WHERE rolname = $1
            admin_users = {PoolerAccount.Name}
            pool_mode = transaction
            max_client_conn = 1000
            max_prepared_statements = 200
            ignore_startup_parameters = extra_float_digits
            server_login_retry = 0.02
            log_connections = 0
            log_disconnections = 0
            log_stats = 0

            %include {OwnFile}

            """;
    }
}
