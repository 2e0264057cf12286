using Ham4Db.Core.Model;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Engines;

/// <summary>What a probe of MySQL or MariaDB returns.</summary>
internal static class BinlogSnapshot
{
    public const int HeaderSize = 200;
    public const int TransactionSize = 100;

    public static string FileName(int file) => $"binlog.{file:D6}";

    public static BinlogCoordinates Coordinates(BinlogPlace place) =>
        place.File == 0
            ? BinlogCoordinates.None
            : new(FileName(place.File), HeaderSize + (place.Entries * TransactionSize));

    /// <summary>MySQL adds a transaction to gtid_executed only when it has stopped waiting.</summary>
    public static string Executed(BinlogServer server) =>
        server is MariaDbServer
            ? Gtids.Position(server.Log[^1])
            : Gtids.Set(server.Log.Take(server.Waiting is [var first, ..] ? first.End - 1 : server.Log.Count));

    public static InstanceSnapshot Of(BinlogServer server)
    {
        var common = new InstanceSnapshot
        {
            Key = server.Key(),
            SeenAt = default,
            DetectedPromotionRule = server.DetectedRule(),
            ServerNumber = server.Number,
            ReportedHost = server.Host.Address,
            StartedAt = DateTimeOffset.FromUnixTimeSeconds(server.StartedAt.ToUnixTimeSeconds()),
            UptimeSeconds = server.UptimeSeconds,
            IsReadOnly = server.IsReadOnly,
            LogBin = true,
            LogReplicaUpdates = true,
            BinlogFormat = "ROW",
            BinlogRowImage = "FULL",
            BinlogPosition = Coordinates(server.PlaceOf(server.Log.Count)),
            ExecutedGtidSet = Executed(server),
            Replication = Replication(server),
            LagSeconds = Lag(server),
            Replicas = [.. server.Senders.Links.Select(link => link.Replica.Key()).Order()],
            ReplicationClients =
            [
                .. server.Senders.Links.Select(link => link.Replica).OrderBy(one => one.Number).Select(Client),
            ],
            SemiSync = SemiSync(server),
            ScheduledEvents = server.SourceHost is null ? [new("job", "1", server.RunsEvents ? true : null)] : null,
            Risks = server.Setup.SkipsSync
                ? [new("sync_binlog", "0", "A power failure can lose commits.", "sync_binlog=1")]
                : [],
        };
        var purged = server.Log.Take(server.Files[0]);
        return server is MariaDbServer
            ? common with
            {
                ServerId = $"uid/{server.Host.Name}/{server.Number}",
                Flavor = ServerFlavor.MariaDb,
                Version = "10.11.14-MariaDB",
                GtidKind = GtidKind.MariaDb,
                BinlogState = Gtids.State(server.Log),
                PurgedGtidSet = Gtids.Position(purged.Cast<Entry?>().LastOrDefault()),
            }
            : common with
            {
                ServerId = Gtids.Uuid(server.Number),
                Flavor = ServerFlavor.MySql,
                Version = "8.4.6",
                IsSuperReadOnly = server.IsReadOnly,
                GtidKind = GtidKind.Oracle,
                GtidMode = "ON",
                PurgedGtidSet = Gtids.Set(purged),
                ReplicationCredentialsAvailable = server.SourceHost is not null,
            };
    }

    private static ReplicationClient Client(Server replica) =>
        new() { ServerNumber = replica.Number, Address = replica.Key() };

    private static long? Lag(BinlogServer server) =>
        server.Receiver.IsConnected && server.IsApplying ? server.LagSeconds : null;

    private static SemiSyncStatus SemiSync(BinlogServer server) =>
        new()
        {
            IsAvailable = true,
            IsLossless = true,
            WaitForReplicaCount = 1,
            SourceEnabled = server.IsSourceEnabled,
            SourceActive = server.IsSourceActive,
            ReplicaEnabled = server.IsReplicaEnabled,
            ReplicaActive = server.AcknowledgesReceipt,
            AwaitsReconnect = server.IsReplicaEnabled && !server.AcknowledgesReceipt,
            TimeoutMilliseconds = server.TimeoutMilliseconds,
            ConnectedReplicas = server.Senders.Links.Count(link => link.Acknowledges),
            WaitingCommit = server.Waiting.Count > 0 ? $"{server.CommitCount}" : null,
        };

    private static ReplicationStatus? Replication(BinlogServer server)
    {
        if (server.SourceHost is not { } host)
        {
            return null;
        }

        var (errorNumber, error) = server switch
        {
            { IsRefused: true } => (1236, "Got fatal error 1236 from source when reading data from binary log"),
            { Receiver.HasFailed: true } => (2003, $"Error reconnecting to source 'repl@{host}:3306'"),
            _ => (0, ""),
        };
        var common = new ReplicationStatus
        {
            Source = server.Key() with { Host = host },
            SourceServerNumber = server.SourceNumber,
            User = server.AgentLink ?? "repl",
            Receiver = server switch
            {
                { Receiver.IsConnected: true } => ReplicationThreadState.Running,
                { IsReceiving: true } => ReplicationThreadState.Other,
                _ => ReplicationThreadState.Stopped,
            },
            Applier = server.IsApplying ? ReplicationThreadState.Running : ReplicationThreadState.Stopped,
            ReceiverErrorNumber = errorNumber,
            ReceiverError = error,
            ApplierErrorNumber = server.HasApplierError ? 1950 : 0,
            ApplierError = server.HasApplierError ? "An attempt was made to binlog an out-of-order GTID" : "",
            Read = Coordinates(server.Read),
            Executed = Coordinates(server.Applied),
            RelayLog = new(
                "relay.000002",
                HeaderSize + ((server.Retrieved.Count - server.Relay.Count()) * TransactionSize)
            ),
            LagSeconds = Lag(server),
        };
        return server is MariaDbServer mariaDb
            ? common with
            {
                UsesMariaDbGtid = true,
                UsingGtid = "Slave_Pos",
                RetrievedGtidSet = Gtids.Position(mariaDb.ReceivedPosition),
                AppliedGtidSet = Gtids.Position(mariaDb.ReplicatedPosition),
            }
            : common with
            {
                UsesOracleGtid = true,
                SourceServerId = server.LastSource is { } source ? Gtids.Uuid(source.Number) : "",
                RetrievedGtidSet = Gtids.Set(server.Retrieved),
            };
    }
}
