using Ham4Db.Core.Gtid;
using Ham4Db.Core.Model;
using Ham4Db.Engines.MySql.Connections;
using Ham4Db.Engines.MySql.Probing;

namespace Ham4Db.Engines.MySql.Sessions;

/// <summary>
/// Reads which transactions a server has executed or received. A full probe would not do: on a new primary it can wait
/// behind commits that need the very replica that is asking.
/// </summary>
internal static class HeldTransactions
{
    /// <summary>The transactions, leaving out what the server does not tell, and whether it is still receiving more.</summary>
    public static async Task<(GtidSet Held, bool IsReceiving)> ReadAsync(
        ServerConnection connection,
        GtidKind kind,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var executed = connection.Dialect.IsMariaDb
            ? "SELECT @@global.gtid_binlog_pos, @@global.gtid_slave_pos"
            : "SELECT @@global.gtid_executed";
        // The channels come first: a transaction moves from received to executed, never back.
        var answer = await connection.QueryAsync(
            $"{connection.Dialect.ChannelStatus}; {executed}",
            timeout,
            cancellationToken
        );
        var held = GtidSet.Empty(kind);
        if (answer.Tables is not [var status, { Count: > 0 } positions])
        {
            return (held, false);
        }

        var channels = ChannelReader.Read(status);
        string?[] sets =
        [
            positions.At(0, 0),
            positions.FindAt(0, 1),
            .. channels.Select(channel => channel.RetrievedGtidSet),
        ];
        foreach (var text in sets)
        {
            if (GtidSet.TryParse(kind, text, out var set))
            {
                held = held.Union(set);
            }
        }

        return (held, channels.Exists(channel => channel.IsConnected));
    }
}
