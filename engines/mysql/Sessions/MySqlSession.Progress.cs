using Ham4Db.Core.Ports;
using Ham4Db.Engines.MySql.Probing;

namespace Ham4Db.Engines.MySql.Sessions;

/// <content>What a replica has heard of its source.</content>
internal sealed partial class MySqlSession
{
    private const string Heartbeats =
        "SELECT COUNT_RECEIVED_HEARTBEATS FROM performance_schema.replication_connection_status";

    /// <inheritdoc/>
    public async Task<ReceiverProgress?> ReadReceiverProgressAsync(CancellationToken cancellationToken)
    {
        var status = (await RunAsync("reading replication", Dialect.ChannelStatus, cancellationToken)).Tables[0];
        if (status.Count != 1 || ChannelReader.Read(status) is not [{ IsConnected: true } channel])
        {
            return null;
        }
        await UseChannelAsync(channel.Channel, cancellationToken);
        var count = status.Find(0, "Slave_received_heartbeats");
        if (
            !Dialect.IsMariaDb
            && await connection.QueryAsync(Heartbeats, options.OperationTimeout, cancellationToken)
                is { Tables: [{ Count: 1 } table] }
        )
        {
            count = table.At(0, 0);
        }
        // One that waits for its own disk hears nothing of a healthy source either.
        var isListening = (status.Find(0, "Replica_IO_State") ?? status.Find(0, "Slave_IO_State") ?? "").EndsWith(
            "to send event",
            StringComparison.Ordinal
        );
        var period =
            isListening && count is not null ? await ReadHeartbeatAsync(status, row: 0, cancellationToken) : null;
        return new(
            Key,
            $"{channel.Source} {channel.Read} {count}",
            period > 0 ? TimeSpan.FromSeconds((double)period) : null
        );
    }
}
