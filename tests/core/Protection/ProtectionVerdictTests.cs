using Ham4Db.Core.Model;
using Ham4Db.Core.Protection;
using Ham4Db.Core.Tests.Fixtures;

namespace Ham4Db.Core.Tests.Protection;

public sealed class ProtectionVerdictTests
{
    private static readonly Dictionary<string, Situation> Situations = new()
    {
        ["nobody has looked"] = new(
            ServerFlavor.MariaDb,
            f => f with { Setups = null },
            "not-observed",
            [],
            "next probe"
        ),
        ["Patroni decides"] = new(
            ServerFlavor.PostgreSql,
            f => f.Server(2, s => s with { OtherManager = "Patroni" }),
            "managed-elsewhere",
            [],
            "migrate"
        ),
        ["a replication group"] = new(
            ServerFlavor.MySql,
            f => f.Server(2, s => s with { GroupName = "g" }),
            "managed-elsewhere",
            [],
            "migrate"
        ),
        ["two servers"] = new(ServerFlavor.MariaDb, f => f.Member(3, _ => null), "too-few-servers", [], "Add replicas"),
        ["co-primaries"] = new(
            ServerFlavor.MariaDb,
            f => f.Server(1, s => s with { Replication = new() { Source = TestFleet.Key(2) } }),
            "no-primary",
            [],
            "topology c1"
        ),
        ["a replica is down"] = new(
            ServerFlavor.MariaDb,
            f => f.Member(3, m => m with { IsLastCheckValid = false }),
            "server-unreachable",
            [3],
            "Start the server"
        ),
        ["an applier is stopped"] = new(
            ServerFlavor.MySql,
            f => f.Channel(3, c => c with { Applier = ReplicationThreadState.Stopped }),
            "not-replicating",
            [3],
            "analysis c1"
        ),
        ["permissive GTIDs"] = new(
            ServerFlavor.MySql,
            f => f.Server(1, s => s with { GtidMode = "ON_PERMISSIVE" }),
            "no-gtid",
            [1],
            "gtid_mode=ON"
        ),
        ["file and position"] = new(
            ServerFlavor.MariaDb,
            f => f.Channel(2, c => c with { UsesMariaDbGtid = false }),
            "no-gtid",
            [2],
            "enable-gtid"
        ),
        ["an unreadable timeline"] = new(
            ServerFlavor.PostgreSql,
            f => f.Server(2, s => s with { GtidKind = GtidKind.None }),
            "no-gtid",
            [2],
            "pg_read_file"
        ),
        ["no replica updates"] = new(
            ServerFlavor.MariaDb,
            f => f.Server(2, s => s with { LogReplicaUpdates = false }),
            "no-binary-log",
            [2],
            "log_slave_updates"
        ),
        ["a replication filter"] = new(
            ServerFlavor.MySql,
            f => f.Channel(2, c => c with { HasFilters = true }),
            "replication-filters",
            [2],
            "replicate-*"
        ),
        ["a binary log filter"] = new(
            ServerFlavor.MySql,
            f => f.Server(1, s => s with { BinlogFilter = "shop" }),
            "replication-filters",
            [1],
            "binlog-*-db"
        ),
        ["two hosts without agents"] = new(
            ServerFlavor.PostgreSql,
            f => f.Setup(2, _ => null).Setup(3, _ => null),
            "no-agent",
            [2, 3],
            "ham4db-agent"
        ),
        ["a silent agent"] = new(
            ServerFlavor.MariaDb,
            f => f.Setup(2, s => s with { Agent = null }),
            "agent-unanswered",
            [2],
            "AgentToken"
        ),
        ["an agent without a login"] = new(
            ServerFlavor.PostgreSql,
            f => f.Agent(2, a => a with { IsLoggedIn = false }),
            "agent-unproven",
            [2],
            "ManagerUser"
        ),
        ["the socket of another server"] = new(
            ServerFlavor.MariaDb,
            f => f.Agent(2, a => a with { ServerNumber = 3 }),
            "agent-unproven",
            [2],
            "Database:Socket"
        ),
        ["the directory of another server"] = new(
            ServerFlavor.MySql,
            f => f.Agent(2, a => a with { ServesDataFolder = false }),
            "agent-unproven",
            [2],
            "DataFolder"
        ),
        ["the postmaster of another cluster"] = new(
            ServerFlavor.PostgreSql,
            f => f.Agent(2, a => a with { SystemIdentifier = "7002" }),
            "agent-unproven",
            [2],
            "DataFolder"
        ),
        ["the postmaster of another member"] = new(
            ServerFlavor.PostgreSql,
            f => f.Agent(2, a => a with { StartedAt = TestFleet.Now }),
            "agent-unproven",
            [2],
            "DataFolder"
        ),
        ["a postmaster without a start time"] = new(
            ServerFlavor.OpenGauss,
            f => f.Agent(2, a => a with { StartedAt = null }),
            "agent-unproven",
            [2],
            "DataFolder"
        ),
        ["semi-sync has fallen back"] = new(
            ServerFlavor.MariaDb,
            f => f.Sync(1, s => s with { SourceActive = false }),
            "commits-do-not-wait",
            [1],
            "desired c1 --acknowledgers 1"
        ),
        ["asynchronous is desired"] = new(
            ServerFlavor.PostgreSql,
            f => f.Desire(new()),
            "commits-do-not-wait",
            [1],
            "--acknowledgers 1"
        ),
        ["asynchronous openGauss"] = new(
            ServerFlavor.OpenGauss,
            f => f.Sync(1, s => s with { SourceEnabled = false }),
            "commits-do-not-wait",
            [1],
            "gs_guc"
        ),
        ["a replica does not acknowledge"] = new(
            ServerFlavor.MySql,
            f => f.Sync(3, s => s with { ReplicaEnabled = false }),
            "too-few-acknowledgers",
            [3],
            "rpl_semi_sync_replica_enabled"
        ),
        ["a standby is not listed"] = new(
            ServerFlavor.PostgreSql,
            f => f.Sync(1, s => s with { SynchronousStandbyNames = "n2" }),
            "too-few-acknowledgers",
            [3],
            "synchronous_standby_names"
        ),
        ["a delayed standby"] = new(
            ServerFlavor.PostgreSql,
            f => f.Channel(3, c => c with { DelaySeconds = 60 }),
            "too-few-acknowledgers",
            [3],
            "delay"
        ),
        ["commits wait for both replicas"] = new(
            ServerFlavor.MySql,
            f => f.Sync(1, s => s with { WaitForReplicaCount = 2 }),
            "too-few-acknowledgers",
            [],
            "one more"
        ),
        ["a binary log server acknowledges"] = new(
            ServerFlavor.MySql,
            f => f.Sync(1, s => s with { ConnectedReplicas = 3 }),
            "foreign-acknowledger",
            [1],
            "Discover"
        ),
        ["any client may acknowledge"] = new(
            ServerFlavor.PostgreSql,
            f => f.Sync(1, s => s with { SynchronousStandbyNames = "ANY 1 (*)" }),
            "foreign-acknowledger",
            [1],
            "without *"
        ),
        ["pg_receivewal acknowledges"] = new(
            ServerFlavor.PostgreSql,
            f => f.Server(1, s => s with { ReplicationClients = [new() { IsTool = true, Acknowledges = true }] }),
            "foreign-acknowledger",
            [1],
            "only the members"
        ),
        ["a missing plugin"] = new(
            ServerFlavor.MySql,
            f => f.Sync(2, s => s with { IsAvailable = false }),
            "cannot-wait",
            [2],
            "semisync_source"
        ),
        ["a list on the command line"] = new(
            ServerFlavor.PostgreSql,
            f => f.Sync(2, s => s with { FixedStandbyNames = "" }),
            "cannot-wait",
            [2],
            "command line"
        ),
        ["a candidate times out after an hour"] = new(
            ServerFlavor.MariaDb,
            f => f.Sync(2, s => s with { TimeoutMilliseconds = 3_600_000 }),
            "wait-times-out",
            [2],
            "rpl_semi_sync_master_timeout"
        ),
        ["a timeout of zero"] = new(
            ServerFlavor.MySql,
            f => f.Sync(1, s => s with { TimeoutMilliseconds = 0 }),
            "wait-times-out",
            [1],
            "rpl_semi_sync_source_timeout"
        ),
        ["wait_no_replica is off"] = new(
            ServerFlavor.MySql,
            f => f.Sync(3, s => s with { GoesOnAlone = true }),
            "commits-alone",
            [3],
            "wait_no_replica=ON"
        ),
        ["wait_no_slave is off in 5.7"] = new(
            ServerFlavor.MySql,
            f => f.Sync(3, s => s with { GoesOnAlone = true }).Server(3, s => s with { Version = "5.7.44-log" }),
            "commits-alone",
            [3],
            "master_wait_no_slave=ON"
        ),
        ["a role commits locally"] = new(
            ServerFlavor.PostgreSql,
            f => f.Sync(1, s => s with { GoesOnAlone = true }),
            "commits-alone",
            [1],
            "every role"
        ),
        ["a candidate commits locally"] = new(
            ServerFlavor.PostgreSql,
            f => f.Sync(2, s => s with { SkipsStandbys = true }),
            "commits-alone",
            [2],
            "synchronous_commit=on"
        ),
        ["most_available_sync"] = new(
            ServerFlavor.OpenGauss,
            f => f.Sync(1, s => s with { GoesOnAlone = true }),
            "commits-alone",
            [1],
            "most_available_sync=off"
        ),
        ["AFTER_COMMIT"] = new(
            ServerFlavor.MariaDb,
            f => f.Sync(2, s => s with { IsLossless = false }),
            "weak-wait-point",
            [2],
            "AFTER_SYNC"
        ),
        ["a role with remote_write"] = new(
            ServerFlavor.PostgreSql,
            f => f.Setup(1, s => s with { Accounts = new([]) { RemoteWriters = ["shop"] } }),
            "weak-wait-point",
            [1],
            "every role"
        ),
        ["the policy degrades"] = new(
            ServerFlavor.MariaDb,
            f => f.Desire(new() { Acknowledgers = 1, WhenTooFew = ShortfallPolicy.Degrade }),
            "degrade-policy",
            [],
            "--when-too-few block"
        ),
        ["sync_binlog"] = new(
            ServerFlavor.MariaDb,
            f => f.Risk(2, "sync_binlog", "sync_binlog=1"),
            "weak-durability",
            [2],
            "sync_binlog=1"
        ),
        ["fsync"] = new(
            ServerFlavor.PostgreSql,
            f => f.Risk(3, "fsync", "fsync=on"),
            "weak-durability",
            [3],
            "fsync=on"
        ),
        ["an older agent"] = new(
            ServerFlavor.MariaDb,
            f => f.Agent(2, a => a with { ServesDataFolder = null, StartsReadOnly = null }),
            "start-unknown",
            [2],
            "current agent"
        ),
        ["MariaDB starts writable"] = new(
            ServerFlavor.MariaDb,
            f => f.Agent(1, a => a with { StartsReadOnly = false }),
            "starts-writable",
            [1],
            "Set read_only=ON"
        ),
        ["a replica without a zone of its own starts acknowledging"] = new(
            ServerFlavor.MariaDb,
            f =>
                f.Member(2, m => m with { Placement = new()
                            {
                                AcrossZones = true,
                            }, Snapshot = m.Snapshot with { DataCenter = "" } })
                    .Agent(2, a => a with { StartsAcknowledging = true })
                    .Agent(3, a => a with { StartsAcknowledging = true }),
            "starts-acknowledging",
            [2],
            "OFF"
        ),
        ["MySQL starts writable"] = new(
            ServerFlavor.MySql,
            f => f.Agent(2, a => a with { StartsReadOnly = false }),
            "starts-writable",
            [2],
            "super_read_only=ON"
        ),
        ["an agent cannot demote"] = new(
            ServerFlavor.PostgreSql,
            f => f.Agent(1, a => a with { CanDemote = false }),
            "starts-writable",
            [1],
            "standby"
        ),
        ["hidden accounts"] = new(
            ServerFlavor.MariaDb,
            f => f.Setup(1, s => s with { Accounts = null }),
            "accounts-unknown",
            [1],
            "GRANT SELECT"
        ),
        ["READ_ONLY ADMIN"] = new(
            ServerFlavor.MariaDb,
            f => f.Setup(1, s => s with { Accounts = new(["shop"]) }),
            "privileged-accounts",
            [1],
            "READ_ONLY ADMIN"
        ),
        ["CONNECTION_ADMIN"] = new(
            ServerFlavor.MySql,
            f => f.Setup(2, s => s with { Accounts = new(["shop"]) }),
            "privileged-accounts",
            [2],
            "CONNECTION_ADMIN"
        ),
        ["a superuser"] = new(
            ServerFlavor.PostgreSql,
            f => f.Setup(1, s => s with { Accounts = new(["shop"]) }),
            "privileged-accounts",
            [1],
            "SUPERUSER"
        ),
        ["a role ignores the fence"] = new(
            ServerFlavor.PostgreSql,
            f => f.Risk(1, "default_transaction_read_only", ""),
            "privileged-accounts",
            [1],
            "RESET"
        ),
        ["events cannot be disabled"] = new(
            ServerFlavor.MariaDb,
            f => f.Risk(1, "event_scheduler", "ON"),
            "privileged-accounts",
            [1],
            "EVENT"
        ),
        ["loss is only minimized"] = new(
            ServerFlavor.MariaDb,
            f => f with { Gate = new() },
            "data-loss-policy",
            [],
            "require"
        ),
        ["asynchronous loss is accepted"] = new(
            ServerFlavor.MariaDb,
            f => f with { Gate = f.Gate with { AcceptsAsynchronousLoss = true } },
            "data-loss-policy",
            [],
            "RequireAccepts"
        ),
        ["any replica confirms"] = new(
            ServerFlavor.PostgreSql,
            f => f with { Gate = f.Gate with { RequiresMajority = false } },
            "no-majority-quorum",
            [],
            "majority"
        ),
        ["recoveries are disabled"] = new(
            ServerFlavor.MariaDb,
            f => f with { Hold = new("Disabled.", "ham4db recoveries enable") },
            "failover-not-automatic",
            [],
            "recoveries enable"
        ),
        ["no filter names the cluster"] = new(
            ServerFlavor.MariaDb,
            f => f with { Hold = new("Add it to the filters.", "") },
            "failover-not-automatic",
            [],
            "filters"
        ),
        ["an application administers openGauss"] = new(
            ServerFlavor.OpenGauss,
            f => f.Setup(2, s => s with { Accounts = null }).Agent(2, a => a with { Accounts = new(["app"]) }),
            "privileged-accounts",
            [2],
            "NOSYSADMIN"
        ),
        ["no candidate"] = new(
            ServerFlavor.MariaDb,
            f => f with { Candidate = null },
            "failover-blocked",
            [],
            "plan c1"
        ),
        ["a replica's agent uses no lease"] = new(
            ServerFlavor.MySql,
            f => f.Setup(3, s => s with { LeaseWitnesses = null }),
            "self-fencing-off",
            [3],
            "Fencing:Enabled"
        ),
        ["one witness is missing"] = new(
            ServerFlavor.PostgreSql,
            f => f.Setup(1, s => s with { LeaseWitnesses = [s.LeaseWitnesses![0]] }),
            "missing-witnesses",
            [3],
            "Let the primary's agent reach the HTTP port"
        ),
    };

    public static TheoryData<string> Names => [.. Situations.Keys];

    [Theory]
    [InlineData(ServerFlavor.MySql)]
    [InlineData(ServerFlavor.MariaDb)]
    [InlineData(ServerFlavor.PostgreSql)]
    [InlineData(ServerFlavor.OpenGauss)]
    public void A_correct_setup_is_protected(ServerFlavor flavor)
    {
        var protection = ProtectionVerdict.Judge(ProtectedFleet.Of(flavor));

        Assert.Empty(protection.Lacks);
        Assert.True(protection.IsProtected);
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void Each_lack_names_its_servers_and_the_remedy_for_the_engine(string name)
    {
        var situation = Situations[name];

        var protection = ProtectionVerdict.Judge(situation.Change(ProtectedFleet.Of(situation.Flavor)));

        Assert.False(protection.IsProtected);
        var lack = Assert.Single(protection.Lacks, lack => lack.Code == situation.Code);
        Assert.Equal(situation.Ports, lack.Servers.Select(server => server.Port));
        Assert.Contains(situation.Remedy, lack.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public void Only_the_accounts_that_applications_may_use_are_named()
    {
        var facts = ProtectedFleet
            .Of(ServerFlavor.MariaDb)
            .Setup(1, s => s with { Accounts = new(["agent", "dba", "shop"]) });

        var lack = Assert.Single(ProtectionVerdict.Judge(facts with { AdministratorAccounts = ["dba"] }).Lacks);

        Assert.EndsWith(": 'shop'.", lack.Description, StringComparison.Ordinal);
        Assert.True(ProtectionVerdict.Judge(facts with { AdministratorAccounts = ["dba", "shop"] }).IsProtected);
    }

    [Fact]
    public void A_risk_that_loses_no_commit_is_no_lack()
    {
        var facts = ProtectedFleet.Of(ServerFlavor.PostgreSql).Risk(1, "wal_log_hints", "wal_log_hints=on");

        Assert.True(ProtectionVerdict.Judge(facts).IsProtected);
    }

    private sealed record Situation(
        ServerFlavor Flavor,
        Func<ProtectionFacts, ProtectionFacts> Change,
        string Code,
        int[] Ports,
        string Remedy
    );
}
