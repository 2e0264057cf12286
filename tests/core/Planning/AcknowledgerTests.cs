using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Tests.Fixtures;

namespace Ham4Db.Core.Tests.Planning;

/// <summary>"No loss" rests on whom the lost primary, 1, reported as acknowledging. 2 and 3 are its replicas.</summary>
public class AcknowledgerTests
{
    [Theory]
    [InlineData("n2", 1, "n2* n3", 0, true)]
    [InlineData("n2", 1, "n2* n3", 3, true)]
    [InlineData("n2", 1, "n2* n3", 2, false)]
    [InlineData("ANY 1 (*)", 1, "n3*", 2, true)]
    [InlineData("ANY 1 (*)", 1, "n2* n3* pg_receivewal*", 0, false)]
    [InlineData("ANY 1 (*)", 1, "n2* n3* pg_receivewal", 0, true)]
    [InlineData("ANY 1 (*)", 1, "n2* n3* n3*", 0, false)]
    [InlineData("ANY 2 (*)", 2, "n2* n3* pg_receivewal*", 0, true)]
    [InlineData("ANY 2 (*)", 2, "n2* n3* pg_receivewal*", 2, false)]
    [InlineData("n2", 1, null, 0, false)]
    public void PostgreSql_names_them(string setting, int count, string? clients, int lost, bool isSafe)
    {
        var fleet = PhysicalFleet
            .Of(DatabaseEngine.PostgreSql)
            .Snapshot([2, 3, 4], s => s with { SemiSync = new() { StandbyName = $"n{s.Key.Port}" } })
            .Snapshot([1], s =>
                s with
                {
                    SemiSync = Waiting(count) with { SynchronousStandbyNames = setting },
                    ReplicationClients = clients
                        ?.Split(' ')
                        .Select(name => new ReplicationClient
                        {
                            Name = name.TrimEnd('*'),
                            Acknowledges = name.EndsWith('*'),
                        })
                        .ToList(),
                }
            );

        AssertVerdict(isSafe, fleet, lost, PhysicalFleet.Key(1, DatabaseEngine.PostgreSql));
    }

    [Theory]
    [InlineData(new[] { 2, 3 }, 0, true)]
    [InlineData(new[] { 2, 3 }, 2, false)]
    [InlineData(new[] { 2, 3, 99 }, 0, false)]
    public void A_standby_is_known_by_the_name_that_it_had_under_elections(int[] linked, int lost, bool isSafe)
    {
        var names = linked
            .Select(
                (port, place) => TermLinkNames.Of(4, place, $"{PhysicalFleet.Key(port, DatabaseEngine.PostgreSql)}")
            )
            .ToList();
        var fleet = PhysicalFleet
            .Of(DatabaseEngine.PostgreSql)
            .Snapshot([2, 3, 4], s => s with { SemiSync = new() { StandbyName = $"n{s.Key.Port}" } })
            .Snapshot([1], s =>
                s with
                {
                    SemiSync = Waiting(1) with { SynchronousStandbyNames = $"{new StandbyNames("ANY", 1, names)}" },
                    ReplicationClients = names.ConvertAll(name => new ReplicationClient
                    {
                        Name = name,
                        Acknowledges = true,
                    }),
                }
            );

        AssertVerdict(isSafe, fleet, lost, PhysicalFleet.Key(1, DatabaseEngine.PostgreSql));
    }

    [Theory]
    [InlineData(new[] { 2, 3 }, 2, 0, true)]
    [InlineData(new[] { 2, 3 }, 2, 2, false)]
    [InlineData(new[] { 3 }, 1, 2, true)]
    [InlineData(new[] { 2, 3, 99 }, 2, 0, true)]
    [InlineData(new[] { 2, 3, 99 }, 3, 0, false)]
    [InlineData(new[] { 3, 99 }, 2, 0, false)]
    public void MySql_counts_them(int[] registered, int acknowledging, int lost, bool isSafe)
    {
        var fleet = TestFleet
            .Oracle(2)
            .Snapshot([2, 3], s => s with { ServerNumber = s.Key.Port, SemiSync = new() { ReplicaEnabled = true } })
            .Snapshot([1], s =>
                s with
                {
                    SemiSync = Waiting(1) with { ConnectedReplicas = acknowledging },
                    ReplicationClients = [.. registered.Select(id => new ReplicationClient { ServerNumber = id })],
                }
            );

        AssertVerdict(isSafe, fleet, lost, TestFleet.Key(1));
    }

    [Theory]
    [InlineData(false, null, true)]
    [InlineData(true, null, false)]
    [InlineData(true, -600, true)]
    [InlineData(true, 30, false)]
    public void A_replica_that_was_gone_may_have_returned_unless_it_was_seen_down_ever_since(
        bool isPrimarySilent,
        int? downSince,
        bool isSafe
    )
    {
        var fleet = TestFleet
            .Oracle(2)
            .Snapshot([2, 3], s => s with { ServerNumber = s.Key.Port, SemiSync = new() { ReplicaEnabled = true } })
            .Snapshot([1], s =>
                s with
                {
                    SemiSync = Waiting(1) with { ConnectedReplicas = 1 },
                    ReplicationClients = [new() { ServerNumber = 3 }],
                }
            )
            .Member([1], m => m with { IsSilent = isPrimarySilent })
            .Member([2], m => m with { DownSince = downSince is { } at ? TestFleet.Now.AddSeconds(at) : null });

        AssertVerdict(isSafe, fleet, lost: 2, TestFleet.Key(1));
    }

    [
        Theory,
        InlineData(3600, null, true),
        InlineData(5, null, false),
        InlineData(5, 2, false),
        InlineData(5, -600, true)
    ]
    public void A_replica_that_restarted_since_the_last_check_proves_nothing_unless_it_was_down_then(
        int uptime,
        int? downSince,
        bool isSafe
    )
    {
        var fleet = TestFleet
            .Oracle(2)
            .Snapshot([2, 3], s => s with { SeenAt = TestFleet.Now.AddSeconds(20), UptimeSeconds = 3600, SemiSync =
                        new() { ReplicaEnabled = true } })
            .Snapshot([2], s => s with { UptimeSeconds = uptime })
            .Member([2], m => m with { WasDownSince = downSince is { } at ? TestFleet.Now.AddSeconds(at) : null })
            .Snapshot([1], s => s with { SemiSync = Waiting(1) });

        AssertVerdict(isSafe, fleet, lost: 0, TestFleet.Key(1));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_restart_within_a_second_of_the_last_check_is_told_by_its_count(bool hasRestarted)
    {
        var fleet = TestFleet
            .Oracle(2)
            .Snapshot([2, 3], s => s with { SeenAt = TestFleet.Now.AddSeconds(20), UptimeSeconds = 3600, SemiSync =
                        new() { ReplicaEnabled = true } })
            .Snapshot([2], s => s with { UptimeSeconds = 20 })
            .Snapshot([1], s => s with { SemiSync = Waiting(1) })
            .Learn()
            .Restarted(hasRestarted ? [2] : []);

        AssertVerdict(!hasRestarted, fleet, lost: 0, TestFleet.Key(1));
    }

    [Fact]
    public void A_primary_whose_commits_need_not_wait_may_have_lost_some_and_may_still_acknowledge()
    {
        var fleet = TestFleet
            .Oracle(2)
            .Invalid(1)
            .FailsToConnect(2, 3)
            .Snapshot([1], s => s with { SemiSync = Waiting(1) with { GoesOnAlone = true } });
        var outage = new PrimaryOutage { Duration = TimeSpan.FromMinutes(1) };

        var plan = RecoveryPlanner.PlanDeadPrimary(fleet.Topology, TestFleet.Key(1), new RecoveryPolicy());
        var refusal = PromotionGate.CheckFailover(
            fleet.Topology,
            fleet[1],
            outage,
            new GatePolicy { DataLoss = DataLossPolicy.Require }
        );

        Assert.Equal(LossVerdict.Possible, plan.Loss.Verdict);
        Assert.Equal(BlockerCode.MayBeWritable, refusal?.Code);
    }

    static SemiSyncStatus Waiting(int count) =>
        new()
        {
            SourceEnabled = true,
            SourceActive = true,
            IsLossless = true,
            WaitForReplicaCount = count,
        };

    // The manager lost sight of that replica long ago, which says nothing about its connection to the primary.
    static void AssertVerdict(bool isSafe, TestFleet fleet, int lost, InstanceKey primary)
    {
        fleet.Invalid(1).NoReceiver(2, 3);
        if (lost > 0)
        {
            fleet.Invalid(lost).Snapshot([lost], s => s with { SeenAt = TestFleet.Now.AddHours(-1) });
        }

        var policy = new RecoveryPolicy { DataLoss = DataLossPolicy.Require };
        var plan = RecoveryPlanner.PlanDeadPrimary(fleet.Topology, primary, policy);

        Assert.Equal(isSafe ? LossVerdict.None : LossVerdict.Possible, plan.Loss.Verdict);
        Assert.Equal(!isSafe, plan.Blockers.Any(blocker => blocker.Code == BlockerCode.UnreachableSibling));
    }
}
