using Ham4Db.Core.Analysis;
using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Records;
using Ham4Db.Functions.Tests.Fakes;

namespace Ham4Db.Functions.Tests.Clusters;

public sealed class TopologyReaderTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Theory]
    [InlineData(+1, AnalysisCode.DeadPrimary)]
    [InlineData(-1, AnalysisCode.DeadIntermediatePrimaryWithSingleReplicaFailingToConnect)]
    public void A_new_primary_that_died_before_it_was_probed_is_a_dead_primary(
        int secondsAfterItWasSeen,
        AnalysisCode expected
    )
    {
        var fleet = new ScriptedFleet();
        var keys = fleet.AddCluster("db");
        var (old, successor, follower) = (keys[0], keys[1], keys[2]);
        var seen = fleet[successor].Snapshot(fleet);
        (fleet[old].IsAlive, fleet[successor].IsAlive, fleet[follower].Source) = (false, false, successor);
        ClusterMember[] members =
        [
            new() { Snapshot = fleet[old].Snapshot(fleet), IsLastCheckValid = false },
            new() { Snapshot = seen, IsLastCheckValid = false },
            new() { Snapshot = fleet[follower].Snapshot(fleet) },
        ];
        var state = new ClusterState
        {
            Term = new Term(successor, seen.SeenAt + (secondsAfterItWasSeen * Second)),
            Demoted = [new DemotedInstance { Key = old, RecoveryUid = "1" }],
        };

        var topology = new TopologyReader(null!, null!, null!, new(), TimeProvider.System).Compose("c", members, state);

        var findings = FailureAnalysis.Analyze(topology, new AnalysisPolicy(), DateTimeOffset.UnixEpoch);
        Assert.Equal(expected, findings.First(f => f.Instance == successor).Code);
    }

    [Theory, InlineData(4, ""), InlineData(5, "0-1-9")]
    public void A_loss_from_before_an_operator_chose_the_data_does_not_count(long probedAfterEpoch, string expected)
    {
        var fleet = new ScriptedFleet();
        var key = fleet.AddCluster("db")[0];
        var member = new ClusterMember
        {
            Snapshot = fleet[key].Snapshot(fleet),
            LostAtRestart = "0-1-9",
            ProbedAfterEpoch = probedAfterEpoch,
        };
        var state = new ClusterState
        {
            Term = new Term(key, default) { Epoch = 5, DataEpoch = 5 },
        };

        var topology = new TopologyReader(null!, null!, null!, new(), TimeProvider.System).Compose(
            "c",
            [member],
            state
        );
        var probed = TopologyReader.Record(member, new(member.Snapshot, Failure: null), state, TimeProvider.System);

        Assert.Equal((expected, expected), (topology.Members[key].LostAtRestart, probed.LostAtRestart));
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Its_successor_waits_for_replicas_if_it_was_made_to(bool usesSemiSync)
    {
        var fleet = new ScriptedFleet();
        var keys = fleet.AddCluster("db");
        var seen = fleet[keys[1]].Snapshot(fleet);
        var plan = new RecoveryPlan
        {
            Kind = RecoveryKind.PlannedTakeover,
            ClusterId = "c",
            OldPrimary = keys[0],
            UsesSemiSync = usesSemiSync,
            SemiSyncWaitCount = 2,
        };
        var state = new ClusterState
        {
            Term = new Term(keys[1], seen.SeenAt + Second),
            LastRecovery = new RecoveryRecord
            {
                Uid = "1",
                ClusterId = "c",
                Failed = keys[0],
                Successor = keys[1],
                Plan = plan,
            },
        };

        var topology = new TopologyReader(null!, null!, null!, new(), TimeProvider.System).Compose(
            "c",
            [new ClusterMember { Snapshot = seen, IsLastCheckValid = false }],
            state
        );

        var semiSync = topology.Members[keys[1]].Snapshot.SemiSync;
        Assert.Equal(
            (usesSemiSync, usesSemiSync ? 2 : seen.SemiSync.WaitForReplicaCount),
            (semiSync.SourceEnabled, semiSync.WaitForReplicaCount)
        );
    }

    [Theory]
    [InlineData(true, true, true)]
    [InlineData(true, false, false)]
    [InlineData(false, true, false)]
    public void A_restart_during_a_recovery_counts_once_the_promotion_is_recorded(
        bool restarts,
        bool isPromoted,
        bool expected
    )
    {
        var fleet = new ScriptedFleet();
        var keys = fleet.AddCluster("db");
        var replica = fleet[keys[1]].Snapshot(fleet) with { UptimeSeconds = 100, StartedAt = DateTimeOffset.UnixEpoch };
        var readOnly = replica with
        {
            Replication = null,
            IsReadOnly = true,
            SeenAt = replica.SeenAt + (10 * Second),
            UptimeSeconds = restarts ? 5 : 110,
            StartedAt = restarts ? replica.StartedAt + (105 * Second) : replica.StartedAt,
        };
        var probe = new ProbeOutcome(readOnly, null);
        var plan = new RecoveryPlan
        {
            Kind = RecoveryKind.DeadPrimary,
            ClusterId = "c",
            OldPrimary = keys[0],
            Candidate = keys[1],
        };
        var recovery = new RecoveryRecord
        {
            Uid = "1",
            ClusterId = "c",
            Failed = keys[0],
            Plan = plan,
        };
        var running = new ClusterState { ActiveRecovery = recovery };
        var ended = new ClusterState
        {
            Term = new Term(keys[isPromoted ? 1 : 0], replica.SeenAt) { Process = replica.StartedAt },
        };

        var first = TopologyReader.Record(
            new ClusterMember { Snapshot = replica },
            probe,
            running,
            TimeProvider.System
        );
        var second = TopologyReader.Record(first, probe, running, TimeProvider.System);
        var last = TopologyReader.Record(second, probe, ended, TimeProvider.System);

        Assert.False(second.RestartedReadOnly);
        Assert.Equal(expected, last.RestartedReadOnly);
    }
}
