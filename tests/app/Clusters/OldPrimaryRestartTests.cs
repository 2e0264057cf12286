using Ham4Db.Core.Model;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Records;
using Ham4Db.Functions.Tests.Fakes;

namespace Ham4Db.Functions.Tests.Clusters;

/// <summary>The clock of a database host must not decide whether its server counts as restarted.</summary>
public sealed class OldPrimaryRestartTests
{
    public static MatrixTheoryData<int, bool, bool> Cases => new([-3, 0, 3], [true, false], [true, false]);

    [Theory, MemberData(nameof(Cases))]
    public void A_restart_is_recognized_whatever_the_server_clock_says(
        int hoursAhead,
        bool hasRestarted,
        bool knowsProcess
    )
    {
        var fleet = new ScriptedFleet();
        var key = fleet.AddCluster("db")[0];
        var server = fleet[key].Snapshot(fleet);
        var serverNow = server.SeenAt.AddHours(hoursAhead);
        var uptime = hasRestarted ? 30 : 3600;
        server = server with { UptimeSeconds = uptime, StartedAt = serverNow.AddSeconds(-uptime) };
        var recovery = new RecoveryRecord
        {
            Uid = "1",
            ClusterId = "c",
            Failed = key,
            NoticedAt = server.SeenAt.AddSeconds(-60),
        };
        var demotion = new DemotedInstance
        {
            Key = key,
            RecoveryUid = "1",
            ProcessStartedAt = knowsProcess ? serverNow.AddSeconds(-3600) : null,
        };

        var result = OldPrimaryRestart.HasHappened(server, demotion, recovery, new ClockMark("manager", TimeSpan.Zero));

        Assert.Equal(hasRestarted, result);
    }
}
