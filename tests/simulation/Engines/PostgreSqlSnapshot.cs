using Ham4Db.Core.Gtid;
using Ham4Db.Core.Model;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Engines;

/// <summary>What a probe of PostgreSQL returns.</summary>
internal static class PostgreSqlSnapshot
{
    public static InstanceSnapshot Of(PostgreSqlServer server)
    {
        var replication = Replication(server);
        var standbys = server.Senders.Links.Select(link => link.Replica).OrderBy(standby => standby.Number).ToList();
        var areCommitsBlocked = FencedStandbyNames.IsIn(server.StandbyNames);
        return new InstanceSnapshot
        {
            Key = server.Key(),
            SeenAt = default,
            DetectedPromotionRule = server.DetectedRule(),
            ServerId = WalServer.SystemIdentifier,
            Flavor = ServerFlavor.PostgreSql,
            Version = "15.14",
            StartedAt = server.StartedAt,
            UptimeSeconds = server.UptimeSeconds,
            IsReadOnly = server.IsStandby || server.IsDefaultReadOnly,
            IsSuperReadOnly = server.IsStandby,
            WriteBarrier =
                areCommitsBlocked && !server.IsStandby && !server.IsDefaultReadOnly
                    ? "The fence in synchronous_standby_names"
                    : "",
            LogBin = true,
            LogReplicaUpdates = true,
            BinlogPosition = server.IsStandby ? BinlogCoordinates.None : Coordinates(server, server.Log.Count),
            GtidKind = GtidKind.Wal,
            ExecutedGtidSet = Wal(server, server.Replayed),
            Replication = replication,
            Replicas = [.. standbys.Select(standby => standby.Key())],
            ReplicationClients = [.. standbys.Union(server.IdleStandbys).Select(standby => Client(server, standby))],
            SemiSync = SemiSync(server, standbys),
            XidMark = Mark(server),
            StartPosition = server.IsStandby ? BinlogCoordinates.None : Coordinates(server, server.BeganWith),
            LagSeconds = replication?.LagSeconds,
            InstanceAlias = server.Host.Name,
            ReplicationCredentialsAvailable = server.Number != 1 || server.SourceHost is not null,
        };
    }

    private static BinlogCoordinates Coordinates(PostgreSqlServer server, int count) =>
        new($"{server.Log[^1].Origin:X8}", (long)WalServer.PositionOf(count));

    private static string Wal(PostgreSqlServer server, int count)
    {
        List<(uint Timeline, ulong End)> history = [];
        for (var i = 1; i < count; i++)
        {
            if (server.Log[i].Origin != server.Log[i - 1].Origin)
            {
                history.Add(((uint)server.Log[i - 1].Origin, WalServer.PositionOf(i)));
            }
        }

        return WalSet.Of(history, (uint)server.Log[count - 1].Origin, WalServer.PositionOf(count)).ToString();
    }

    private static ReplicationClient Client(PostgreSqlServer server, Server standby) =>
        new()
        {
            Name = standby.LinkName,
            Host = standby.Host.Address,
            Acknowledges = !server.IsStandby && server.WaitsFor(standby) && standby.Receiver.IsConnected,
        };

    private static XidMark? Mark(PostgreSqlServer server)
    {
        if (!server.IsStandby)
        {
            return new(server.Log[server.BeganWith - 1].Number + 1, server.StartedAt);
        }

        var last = server.Log.FindLastIndex(server.Replayed - 1, entry => entry.Row != 0);
        return last < 0 ? null : new(server.Log[last].Number + 1, server.Log[last].WrittenAt);
    }

    private static SemiSyncStatus SemiSync(PostgreSqlServer server, List<Server> standbys)
    {
        var waits = server.RequiredStandbys > 0 && !server.IsStandby;
        return new()
        {
            IsAvailable = true,
            IsLossless = true,
            SourceEnabled = waits,
            SourceActive = waits,
            ReplicaEnabled = server.IsStandby,
            ReplicaActive = server.Receiver.IsConnected,
            WaitForReplicaCount = server.RequiredStandbys,
            ConnectedReplicas = server.IsStandby ? 0 : standbys.Count(server.WaitsFor),
            WaitingCommit = server.Waiting is [var oldest, ..] ? $"{oldest.Since.Ticks}" : null,
            StandbyName = server.IsStandby ? server.LinkName : "",
            SynchronousStandbyNames = server.IsStandby ? "" : server.StandbyNames,
        };
    }

    private static ReplicationStatus? Replication(PostgreSqlServer server)
    {
        if (!server.IsStandby || server.SourceHost is not { } host)
        {
            return null;
        }

        var source = server.Key() with { Host = host };
        var isConnected = server.Receiver.IsConnected;
        var isStopped = server.IsReceiverStopped || source.IsDetached;
        return new()
        {
            Source = source,
            User = "repl",
            Receiver =
                isConnected ? ReplicationThreadState.Running
                : isStopped ? ReplicationThreadState.Stopped
                : ReplicationThreadState.Other,
            Applier = ReplicationThreadState.Running,
            ReceiverError =
                isConnected || isStopped ? "" : $"error connecting to {source}: the WAL receiver is not streaming",
            RetrievedGtidSet = Wal(server, server.Log.Count),
            UsesWal = true,
            LagSeconds = server.LagSeconds,
            Read = new("wal", (long)WalServer.PositionOf(server.Log.Count)),
            Executed = new("wal", (long)WalServer.PositionOf(server.Replayed)),
        };
    }
}
