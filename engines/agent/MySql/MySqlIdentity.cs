using System.Globalization;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Instances;

namespace Ham4Db.Agent.MySql;

/// <summary>Reads the identity of a MySQL or MariaDB data directory.</summary>
internal sealed class MySqlIdentity(DatabaseOptions options, MySqlServer server)
{
    private const long MicrosecondsPerSecond = 1_000_000;

    public async Task<DataIdentity> ReadAsync(CancellationToken cancellationToken)
    {
        // Both terms use the statement's start time, so the manager gets exactly the same result.
        var status = options.MySql.IsMariaDb ? "information_schema.GLOBAL_STATUS" : "performance_schema.global_status";
        var sql =
            $"SELECT @@port, (SELECT UNIX_TIMESTAMP() - CAST(VARIABLE_VALUE AS SIGNED) FROM {status} WHERE VARIABLE_NAME = 'Uptime'), @@server_id";
        try
        {
            var row = (await server.QueryAsync(sql, cancellationToken))[0];
            return new(ReadUuid(), (int?)Number(row[0]), Number(row[1]) * MicrosecondsPerSecond)
            {
                ServerNumber = Number(row[2]) ?? 0,
            };
        }
        catch (ActionFailedException)
        {
            return new(ReadUuid(), null, null);
        }
    }

    private static long? Number(string text) =>
        long.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;

    private string ReadUuid()
    {
        try
        {
            return File.ReadLines(Path.Combine(options.DataFolder, "auto.cnf"))
                .Select(line => line.Split('=', StringSplitOptions.TrimEntries))
                .LastOrDefault(pair => pair is ["server-uuid" or "server_uuid", _])
                ?[1]
                ?? "";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
