using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Protection;
using Ham4Db.Core.Tests.Fixtures;

namespace Ham4Db.Core.Tests.Protection;

/// <summary>The facts of a correctly set up cluster, whose servers have the ports 1 (the primary), 2 and 3.</summary>
internal static class ProtectedFleet
{
    public static ProtectionFacts Of(ServerFlavor flavor)
    {
        var engine = flavor switch
        {
            ServerFlavor.PostgreSql => DatabaseEngine.PostgreSql,
            ServerFlavor.OpenGauss => DatabaseEngine.OpenGauss,
            _ => DatabaseEngine.MySql,
        };
        var fleet = flavor == ServerFlavor.MariaDb ? TestFleet.MariaDb(2) : TestFleet.Oracle(2);
        var members = fleet
            .Members.Select(member => member with { Snapshot = Synchronous(member.Snapshot) })
            .Select(member =>
                engine == DatabaseEngine.MySql
                    ? member
                    : member with
                    {
                        Snapshot = Streaming(member.Snapshot, engine, flavor),
                    }
            )
            .ToList();
        var topology = new ClusterTopology("c1", members)
        {
            Desired = new() { Durability = new() { Acknowledgers = 1 } },
        };
        return new(topology, new() { DataLoss = DataLossPolicy.Require }, members.ConvertAll(SetupOf))
        {
            Candidate = members[1].Key,
        };
    }

    public static ProtectionFacts Member(
        this ProtectionFacts facts,
        int port,
        Func<ClusterMember, ClusterMember?> change
    )
    {
        var members = facts.Topology.Members.Values.Select(member => member.Key.Port == port ? change(member) : member);
        return facts with
        {
            Topology = new("c1", members.OfType<ClusterMember>()) { Desired = facts.Topology.Desired },
        };
    }

    public static ProtectionFacts Server(
        this ProtectionFacts facts,
        int port,
        Func<InstanceSnapshot, InstanceSnapshot> change
    ) => facts.Member(port, member => member with { Snapshot = change(member.Snapshot) });

    public static ProtectionFacts Channel(
        this ProtectionFacts facts,
        int port,
        Func<ReplicationStatus, ReplicationStatus> change
    ) => facts.Server(port, server => server with { Replication = change(server.Replication!) });

    public static ProtectionFacts Sync(
        this ProtectionFacts facts,
        int port,
        Func<SemiSyncStatus, SemiSyncStatus> change
    ) => facts.Server(port, server => server with { SemiSync = change(server.SemiSync) });

    public static ProtectionFacts Risk(this ProtectionFacts facts, int port, string setting, string advice) =>
        facts.Server(port, server => server with { Risks = [new(setting, "0", "", advice)] });

    public static ProtectionFacts Setup(this ProtectionFacts facts, int port, Func<ServerSetup, ServerSetup?> change) =>
        facts with
        {
            Setups =
            [
                .. facts.Setups!.Select(setup => setup.Key.Port == port ? change(setup) : setup).OfType<ServerSetup>(),
            ],
        };

    public static ProtectionFacts Agent(
        this ProtectionFacts facts,
        int port,
        Func<AgentFindings, AgentFindings> change
    ) => facts.Setup(port, setup => setup with { Agent = change(setup.Agent!) });

    public static ProtectionFacts Desire(this ProtectionFacts facts, DesiredDurability durability) =>
        facts with
        {
            Topology = new("c1", facts.Topology.Members.Values) { Desired = new() { Durability = durability } },
        };

    private static InstanceSnapshot Synchronous(InstanceSnapshot server) =>
        server with
        {
            SemiSync = new()
            {
                IsAvailable = true,
                IsLossless = true,
                SourceEnabled = !server.IsReplica,
                SourceActive = !server.IsReplica,
                ReplicaEnabled = server.IsReplica,
                WaitForReplicaCount = 1,
                ConnectedReplicas = server.IsReplica ? 0 : 2,
                TimeoutMilliseconds = uint.MaxValue,
            },
        };

    private static InstanceSnapshot Streaming(InstanceSnapshot server, DatabaseEngine engine, ServerFlavor flavor) =>
        server with
        {
            Key = server.Key with { Engine = engine },
            Flavor = flavor,
            ServerId = "7001",
            ServerNumber = 0,
            StartedAt = TestFleet.Now.AddHours(-server.Key.Port),
            GtidKind = GtidKind.Wal,
            GtidMode = "",
            Replication = server.Replication is { } channel
                ? channel with
                {
                    Source = channel.Source with { Engine = engine },
                    SourceServerId = "",
                    UsesOracleGtid = false,
                    UsesWal = true,
                }
                : null,
            SemiSync = server.SemiSync with
            {
                TimeoutMilliseconds = 0,
                StandbyName = $"n{server.Key.Port}",
                SynchronousStandbyNames = server.IsReplica ? "" : "ANY 1 (n1, n2, n3)",
            },
        };

    private static ServerSetup SetupOf(ClusterMember member) =>
        new(member.Key)
        {
            LeaseWitnesses = member.Snapshot.IsReplica
                ? []
                : [$"{member.Key with { Port = 2 }}", $"{member.Key with { Port = 3 }}"],
            Accounts = new(["agent"]),
            Agent = new()
            {
                IsLoggedIn = true,
                Account = "agent",
                ServerNumber = member.Snapshot.ServerNumber,
                SystemIdentifier = member.Snapshot.ServerId,
                StartedAt = member.Snapshot.StartedAt,
                ServesDataFolder = true,
                StartsReadOnly = member.Key.Engine == DatabaseEngine.MySql ? true : null,
                CanDemote = member.Key.Engine == DatabaseEngine.PostgreSql,
            },
        };
}
