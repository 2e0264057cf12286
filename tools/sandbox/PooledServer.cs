using MySqlConnector;

namespace Ham4Db.Topologies;

/// <summary>
/// A MySQL server that outlives its topology. What tests commonly change is undone: connections, replication, logs, schemas and variables.
/// Then it is compared with how it started, and any difference ends it, as does a kill, a restart or a hang that lasts.
/// </summary>
internal sealed class PooledServer : IAsyncDisposable
{
    private const string Others =
        "SELECT id, user FROM information_schema.processlist WHERE id <> CONNECTION_ID() AND command <> 'Daemon'";
    private const string Variables = "SHOW GLOBAL VARIABLES";
    private const string Schemas =
        "SELECT schema_name, '' FROM information_schema.schemata WHERE schema_name NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    private static readonly string[] Compared =
    [
        Variables,
        Schemas,
        Others,
        "SHOW REPLICA STATUS",
        "XA RECOVER",
        "SHOW PLUGINS",
        "CHECKSUM TABLE mysql.user, mysql.db, mysql.global_grants, mysql.tables_priv, mysql.procs_priv, mysql.role_edges, mysql.default_roles, mysql.component",
        // These leave no other trace, and no reset undoes them.
        "SHOW GLOBAL STATUS WHERE variable_name IN ('Com_change_repl_filter', 'Com_alter_instance')",
    ];

    private readonly Janitor _janitor;
    private Start? _start;

    public PooledServer(ServerInstallation installation, TopologyOptions options, int index, string configuration)
    {
        var folder = DataFolder.Create(chosen: null);
        _janitor = new Janitor(folder, "");
        Server = DatabaseServer.Create(installation, options, index, folder, network: null);
        Configuration = configuration;
    }

    public DatabaseServer Server { get; }

    public string Configuration { get; }

    private bool IsUnharmed =>
        Server.IsRunning && Server.Pid == _start?.Pid && PostgreSql.ProcessTree.State(Server.Pid) != 'T';

    /// <summary>Starts it unless it runs already.</summary>
    public async Task StartAsync(string template, CancellationToken cancellationToken)
    {
        if (_start is not null)
        {
            return;
        }
        await Server.StartAsync(template, cancellationToken);
        await using var connection = await Server.OpenAsync(cancellationToken);
        _start = new Start(Server.Pid, await DescribeAsync(connection, cancellationToken));
    }

    /// <summary>Kills it where that cannot be done otherwise.</summary>
    public async Task StopReplicatingAsync()
    {
        var stopped = await TryAsync(
            async (connection, token) =>
            {
                // Lets commits go that wait for a replica.
                await RunAsync(connection, "SET GLOBAL rpl_semi_sync_source_enabled = OFF", token);
                await EndConnectionsAsync(connection, Others + " AND user <> 'system user'", token);
                await RunAsync(connection, "STOP REPLICA", token);
                return true;
            }
        );
        if (!stopped)
        {
            Server.Kill();
        }
    }

    /// <returns>Whether it is as it started.</returns>
    public Task<bool> TryResetAsync() =>
        TryAsync(
            async (connection, token) =>
            {
                await EndConnectionsAsync(connection, Others, token);
                await RunAsync(
                    connection,
                    "RESET REPLICA ALL; SET GLOBAL super_read_only = OFF; SET sql_log_bin = OFF",
                    token
                );
                foreach (var schema in await ReadAsync(connection, Schemas, token))
                {
                    await RunAsync(connection, $"DROP DATABASE `{schema[0]}`", token);
                }
                // FLUSH PRIVILEGES also forgets who has logged in: a first login takes another way than later ones.
                await RunAsync(connection, "RESET PERSIST; FLUSH LOCAL PRIVILEGES; RESET BINARY LOGS AND GTIDS", token);
                var now = (await ReadAsync(connection, Variables, token)).ToDictionary(row => row[0], row => row[1]);
                foreach (var row in _start!.Rows[Variables].Where(row => now.GetValueOrDefault(row[0]) != row[1]))
                {
                    await RunAsync(
                        connection,
                        $"SET GLOBAL {row[0]} = {(decimal.TryParse(row[1], out _) ? row[1] : $"'{MySqlHelper.EscapeString(row[1])}'")}",
                        token
                    );
                }
                var rows = await DescribeAsync(connection, token);
                return Compared.All(query => Lines(rows[query]).SequenceEqual(Lines(_start.Rows[query])));

                static IEnumerable<string> Lines(List<string[]> rows) => rows.Select(row => string.Join('\t', row));
            }
        );

    public async ValueTask DisposeAsync()
    {
        await Server.EndAsync();
        await _janitor.DisposeAsync();
    }

    private static async Task<Dictionary<string, List<string[]>>> DescribeAsync(
        MySqlConnection connection,
        CancellationToken cancellationToken
    )
    {
        Dictionary<string, List<string[]>> rows = [];
        foreach (var query in Compared)
        {
            rows[query] = await ReadAsync(connection, query, cancellationToken);
        }
        return rows;
    }

    private static async Task EndConnectionsAsync(
        MySqlConnection connection,
        string query,
        CancellationToken cancellationToken
    )
    {
        while (await ReadAsync(connection, query, cancellationToken) is [_, ..] others)
        {
            foreach (var other in others)
            {
                try
                {
                    await RunAsync(connection, $"KILL {other[0]}", cancellationToken);
                }
                catch (MySqlException e) when (e.ErrorCode == MySqlErrorCode.NoSuchThread)
                {
                    // It has ended by itself.
                }
            }

            await Task.Delay(5, cancellationToken);
        }
    }

    private static async Task RunAsync(MySqlConnection connection, string sql, CancellationToken cancellationToken)
    {
        await using var command = new MySqlCommand(sql, connection);
        await command.ExecuteNonQueryAsync(cancellationToken);
    }

    private static async Task<List<string[]>> ReadAsync(
        MySqlConnection connection,
        string sql,
        CancellationToken cancellationToken
    )
    {
        await using var command = new MySqlCommand(sql, connection);
        await using var reader = await command.ExecuteReaderAsync(cancellationToken);
        List<string[]> rows = [];
        while (await reader.ReadAsync(cancellationToken))
        {
            rows.Add([
                .. Enumerable
                    .Range(0, reader.FieldCount)
                    .Select(column => Convert.ToString(reader.GetValue(column)) ?? ""),
            ]);
        }
        return rows;
    }

    private async Task<bool> TryAsync(Func<MySqlConnection, CancellationToken, Task<bool>> work)
    {
        if (!IsUnharmed)
        {
            return false;
        }
        using var deadline = new CancellationTokenSource(Patience);
        // Some statements cannot be cancelled.
        await using var kill = deadline.Token.Register(Server.Kill);
        try
        {
            await using var connection = await Server.OpenAsync(deadline.Token);
            return await work(connection, deadline.Token) && deadline.TryReset();
        }
        catch (Exception e)
            when (e is MySqlException or OperationCanceledException or IOException or System.Net.Sockets.SocketException
            )
        {
            return false;
        }
    }

    private sealed record Start(int Pid, Dictionary<string, List<string[]>> Rows);
}
