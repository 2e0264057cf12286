using System.Data.Common;
using Ham4Db.Faults.Tests.Servers;
using MySqlConnector;

namespace Ham4Db.Faults.Tests.Judging;

/// <summary>All rows that a server has, by table.</summary>
internal sealed class Contents
{
    private readonly Dictionary<string, Dictionary<long, string>> _tables = [];

    /// <param name="server">It runs.</param>
    /// <param name="fleet">Its fleet.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public static async Task<Contents> ReadAsync(LabServer server, LabFleet fleet, CancellationToken cancellationToken)
    {
        var contents = new Contents();
        await using var connection = await server.ConnectAsync(cancellationToken);
        foreach (var table in fleet.Compared)
        {
            contents._tables[table] = await ReadAsync(connection, fleet.Schema + table, cancellationToken);
        }
        return contents;
    }

    public bool Has(string table, long id) => _tables[table].ContainsKey(id);

    /// <summary>How this server differs from another, a sentence for each table; empty where it does not.</summary>
    /// <param name="other">The primary's.</param>
    /// <param name="left">Tables that it leaves out on purpose.</param>
    public IReadOnlyList<string> DifferencesFrom(Contents other, IReadOnlyCollection<string> left) =>
        [
            .. _tables
                .Where(table => !left.Contains(table.Key))
                .Select(table => Difference(table.Key, table.Value, other._tables[table.Key]))
                .OfType<string>(),
        ];

    private static string? Difference(string table, Dictionary<long, string> own, Dictionary<long, string> others)
    {
        long[] lacking = [.. others.Keys.Except(own.Keys).Order()],
            more = [.. own.Keys.Except(others.Keys).Order()];
        var changed = own.Where(row => others.TryGetValue(row.Key, out var text) && text != row.Value)
            .Select(row => row.Key)
            .Order()
            .ToArray();
        return lacking.Length + more.Length + changed.Length == 0
            ? null
            : $"{table}: {lacking.Length} rows are missing{Some(lacking)}, {more.Length} are its own{Some(more)}, {changed.Length} differ{Some(changed)}";
    }

    /// <summary>The first and the last of some numbers, in brackets.</summary>
    public static string Some(IReadOnlyList<long> ids) =>
        ids.Count == 0 ? ""
        : ids.Count == 1 ? $" ({ids[0]})"
        : $" ({ids[0]} to {ids[^1]})";

    private static async Task<Dictionary<long, string>> ReadAsync(
        DbConnection connection,
        string table,
        CancellationToken cancellationToken
    )
    {
        await using var command = connection.CreateCommand();
        command.CommandText = $"SELECT id, writer, note FROM {table}";
        var rows = new Dictionary<long, string>();
        try
        {
            await using var reader = await command.ExecuteReaderAsync(cancellationToken);
            while (await reader.ReadAsync(cancellationToken))
            {
                rows[reader.GetInt64(0)] = $"{reader.GetInt32(1)} {reader.GetString(2)}";
            }
        }
        catch (MySqlException exception) when (exception.ErrorCode == MySqlErrorCode.NoSuchTable)
        {
            // Who leaves it out never had it made: there is nothing in it.
        }

        return rows;
    }
}
