using System.Globalization;
using System.Text.Json;
using Ham4Db.Agent.Commands;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Parsing;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.PostgreSql;

/// <summary>The server that a rejoin follows, reached as <c>Database:ManagerUser</c>.</summary>
internal sealed class RejoinSource(
    DatabaseOptions options,
    DatabasePrograms programs,
    ActRequest request,
    string standbyConnection
)
{
    public string Connection { get; } =
        ConnInfo.Build([
            ("host", request.SourceHost),
            ("port", request.SourcePort.ToString(CultureInfo.InvariantCulture)),
            ("user", options.ManagerUser),
            ("dbname", "postgres"),
            ("passfile", options.PassFile),
            ("options", ConnInfo.SessionOptions),
            ("connect_timeout", "5"),
            .. Verification(standbyConnection, options.DataFolder),
        ]);

    private string Address =>
        ConnInfo.Build([
            ("host", request.SourceHost),
            ("port", request.SourcePort.ToString(CultureInfo.InvariantCulture)),
        ]);

    /// <returns>Null if the source does not answer this account; a base backup may still work.</returns>
    public async Task<SourceFacts?> ReadAsync(Action<string> warn, CancellationToken cancellationToken)
    {
        var result = await RunAsync(SourceFacts.Sql, cancellationToken);
        if (!result.Succeeded)
        {
            warn($"The source does not respond to Database:ManagerUser: {result.Error.Trim()}");
            return null;
        }

        return JsonSerializer.Deserialize(result.Output, PostgreSqlFactsContext.Default.SourceFacts);
    }

    /// <summary>Throws if the source is down or starting. This needs no account.</summary>
    public async Task EnsureReadyAsync(CancellationToken cancellationToken)
    {
        const int Rejecting = 1;
        const int NoResponse = 2;
        var result = await programs.TryAsync(
            "pg_isready",
            ["-t", "5", "-d", Address],
            options.ActionTimeout,
            cancellationToken
        );
        if (result.ExitCode is Rejecting or NoResponse)
        {
            throw new ActionFailedException(
                $"The source accepts no connections, so the data was not changed: {result.Tail}"
            );
        }
    }

    /// <summary>Creates a physical slot unless it exists. A slot that has lost its WAL is replaced.</summary>
    public Task<CommandResult> KeepSlotAsync(string slot, CancellationToken cancellationToken)
    {
        var name = PostgreSqlServer.Quote(slot);
        var create =
            $"SELECT 'created' FROM pg_create_physical_replication_slot({name}, true) WHERE NOT EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = {name})";
        return RunAsync($"{DropIdle(slot)} AND wal_status = 'lost'; {create}", cancellationToken);
    }

    public Task DropSlotAsync(string slot, CancellationToken cancellationToken) =>
        RunAsync(DropIdle(slot), cancellationToken);

    // The source is verified as the WAL receiver verifies it. A client certificate belongs to the replication account.
    private static IEnumerable<(string, string)> Verification(string connection, string dataFolder)
    {
        foreach (var (name, value) in ConnInfoParser.Parse(connection))
        {
            if ((name, value) is ("sslmode", "require" or "verify-ca" or "verify-full") or ("sslrootcert", "system"))
            {
                yield return (name, value);
            }
            else if (name is "sslrootcert" or "sslcrl" or "sslcrldir" && value.Length > 0)
            {
                yield return (name, Path.Combine(dataFolder, value));
            }
        }
    }

    private static string DropIdle(string slot) =>
        $"SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = {PostgreSqlServer.Quote(slot)} AND slot_type = 'physical' AND NOT active";

    private Task<CommandResult> RunAsync(string sql, CancellationToken cancellationToken) =>
        programs.TryAsync(
            "psql",
            PostgreSqlServer.SqlArguments(Connection, sql),
            options.ActionTimeout,
            cancellationToken
        );
}
