using Ham4Db.Core.Gtid;
using Ham4Db.Core.Model;
using Ham4Db.Core.Tests.Fixtures;

namespace Ham4Db.Core.Tests.Gtid;

public class OlderStateTests
{
    /// <summary>Server 1 now, what others had before it started, and what of its own it lacks.</summary>
    [Theory]
    [InlineData("1:1-100", "1:1-100", "")]
    [InlineData("1:1-90", "1:1-100", "1:91-100")]
    [InlineData("1:1-90", "1:1-90,2:1-5", "")]
    [InlineData("1:1-110", "1:1-100", "")]
    public void What_a_server_lost_of_its_own_is_found_by_what_others_have(string now, string known, string lost)
    {
        var server = TestFleet.Oracle().Executed(now, 1)[1].Snapshot;
        Assert.Equal(
            TestFleet.Expand(lost),
            OlderState.Lost(server, [TestFleet.Expand(known), server.ExecutedGtidSet])
        );
    }

    [Theory]
    [InlineData("0-1-90", "0-1-100", "0-1-100")]
    [InlineData("0-1-90", "0-2-100", "")]
    [InlineData("0-1-100", "0-1-100", "")]
    public void MariaDb_tells_the_last_of_a_domain(string now, string known, string lost) =>
        Assert.Equal(lost, OlderState.Lost(TestFleet.MariaDb().Executed(now, 1)[1].Snapshot, [known]));

    /// <summary>Server 1 was restored as a replica, and its successor had 1:1-100 when it was promoted.</summary>
    [Theory]
    [InlineData("1:1-90,2:1-5", "1:1-90", true)]
    [InlineData("1:1-100,2:1-5", "1:1-90", false)]
    [InlineData("1:1-100", "1:1-100", false)]
    public void A_restored_server_lacks_its_own_transactions_until_it_has_fetched_them(
        string now,
        string beganWith,
        bool lacks
    )
    {
        var server = TestFleet.Oracle().Executed(now, 1)[1].Snapshot;

        Assert.Equal(lacks, OlderState.StillLacksOwn(server, TestFleet.Expand(beganWith), TestFleet.Expand("1:1-100")));
    }

    /// <summary>It started with 90, and its successor had 100 when it was promoted: what it has written since are other transactions under known numbers.</summary>
    [Theory]
    [InlineData("1:1-100", "1:1-90", "1:1-100", "1:91-100")]
    [InlineData("1:1-90", "1:1-90", "1:1-100", "")]
    [InlineData("1:1-103", "1:1-100", "1:1-100", "")]
    public void Numbers_that_were_used_again_are_found_though_both_sets_are_the_same(
        string now,
        string beganWith,
        string promotedAt,
        string again
    ) =>
        Assert.Equal(
            TestFleet.Expand(again),
            OlderState.UsedAgain(
                TestFleet.Oracle().Executed(now, 1)[1].Snapshot,
                TestFleet.Expand(beganWith),
                TestFleet.Expand(promotedAt)
            )
        );

    [Theory]
    [InlineData("0-1-150", "0-1-150")]
    [InlineData("", "")]
    public void What_a_new_MariaDB_log_holds_was_written_after_the_restore(string logged, string again)
    {
        var server = TestFleet.MariaDb()[1].Snapshot with
        {
            ServerNumber = 1,
            ExecutedGtidSet = "0-1-150",
            BinlogState = logged,
        };

        Assert.Equal(again, OlderState.UsedAgainAfterReset(server, "", "0-1-150"));
    }

    /// <summary>A PostgreSQL primary started at second 100 with the number 50 free; a standby of it has ended transactions below a number, the last at a second, and holds positions of a timeline.</summary>
    [Theory]
    [InlineData(60, 90, 1, true)]
    [InlineData(50, 90, 1, false)]
    [InlineData(60, 101, 1, false)]
    [InlineData(60, 90, 2, false)]
    public void A_standby_has_what_its_primary_lacks_if_it_ended_under_free_numbers_before_the_start(
        long next,
        int second,
        int timeline,
        bool isLacking
    )
    {
        var fleet = PhysicalFleet
            .Of(DatabaseEngine.PostgreSql)
            .Snapshot([1], s => s with { XidMark = new XidMark(50, TestFleet.Now.AddSeconds(100)) })
            .Snapshot([2], s =>
                s with
                {
                    XidMark = new XidMark(next, TestFleet.Now.AddSeconds(second)),
                    ExecutedGtidSet = $"{timeline}:0/0-0/100",
                }
            );
        Assert.Equal(isLacking, OlderState.LacksWhatHas(fleet[1].Snapshot, fleet[2].Snapshot));
    }

    /// <summary>A clean stop leaves one record behind the place at which the server starts again.</summary>
    [Theory]
    [InlineData(0x1000, 0x1078, false)]
    [InlineData(0x1000, 0x2000, true)]
    [InlineData(0x3000, 0x2000, false)]
    public void A_former_primary_started_behind_if_its_successor_took_over_further_on(
        long start,
        int fork,
        bool isBehind
    )
    {
        var fleet = PhysicalFleet
            .Of(DatabaseEngine.PostgreSql)
            .Snapshot([1], s =>
                s with
                {
                    StartPosition = new BinlogCoordinates("00000001", start),
                    ExecutedGtidSet = "1:0/0-0/4000",
                }
            )
            .Snapshot([2], s => s with { ExecutedGtidSet = $"1:0/0-0/{fork:X},2:0/{fork:X}-0/9000" });
        Assert.Equal(isBehind, OlderState.StartedBehind(fleet[1].Snapshot, fleet[2].Snapshot));
        Assert.Equal($"1:0/{start:X}-0/4000", OlderState.WrittenSinceStart(fleet[1].Snapshot));
    }

    [Fact]
    public void Nothing_is_said_where_there_are_no_gtids() =>
        Assert.Equal("", OlderState.Lost(TestFleet.Base()[22293].Snapshot with { GtidKind = GtidKind.None }, ["x"]));

    [Theory]
    [InlineData(0x1000, false)]
    [InlineData(0x3000, true)]
    public void WAL_that_a_standby_received_after_the_restart_proves_no_loss(long sentBeforeFailure, bool isLost)
    {
        var fleet = PhysicalFleet.Of(DatabaseEngine.PostgreSql);
        var restarted = fleet[1].Snapshot with
        {
            StartedAt = TestFleet.Now,
            XidMark = new XidMark(50, TestFleet.Now),
            StartPosition = new BinlogCoordinates("00000001", 0x1000),
            ExecutedGtidSet = "1:0/0-0/4000",
        };
        var cutOff = fleet[2].Snapshot.Replication! with
        {
            Receiver = ReplicationThreadState.Stopped,
            Read = new BinlogCoordinates("00000001", 0x3000),
            RetrievedGtidSet = "1:0/0-0/3000",
        };
        fleet = fleet.Snapshot([1], _ => restarted).Snapshot([2], s => s with { Replication = cutOff });
        var topology = new ClusterTopology("c", [fleet[1], fleet[2]]);
        var failed = new FailedProcess(TestFleet.Now.AddHours(-1), sentBeforeFailure);

        Assert.Equal(isLost, OlderState.HasLostTransactions(topology, fleet[1], failed));
    }

    [Theory]
    [InlineData(600, 3, true)]
    [InlineData(10, -3, false)]
    public void The_clock_of_a_standby_does_not_decide_whether_it_predates_a_stale_primary(
        int uptime,
        int hoursAhead,
        bool isStale
    )
    {
        var now = TestFleet.Now;
        var standbyStart = now.AddHours(hoursAhead).AddSeconds(-uptime);
        var fleet = PhysicalFleet
            .Of(DatabaseEngine.PostgreSql)
            .Snapshot([1], s => s with { XidMark = new XidMark(50, now) })
            .Snapshot([1], s => s with { SeenAt = now, UptimeSeconds = 60, StartedAt = now.AddSeconds(-60) })
            .Snapshot([2], s => s with { SeenAt = now, UptimeSeconds = uptime, StartedAt = standbyStart });

        Assert.Equal(isStale, OlderState.IsSeen(fleet[1] with { LostAtRestart = "xid 50" }, [fleet[2]]));
    }
}
