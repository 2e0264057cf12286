using Ham4Db.Core.Model;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Records;
using Ham4Db.Functions.Work;

namespace Ham4Db.Functions.Tests.Recovery;

public sealed class DrillOutageTests
{
    private static readonly DateTimeOffset Start = new(2026, 12, 1, 12, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData("", 2)]
    [InlineData("It did not connect.", 15)]
    public void The_outage_ends_when_the_first_acknowledger_follows(string error, int seconds)
    {
        var failover = new RecoveryRecord
        {
            Uid = "u",
            ClusterId = "c",
            Failed = Key(1),
            Successor = Key(2),
            EndedAt = Start.AddSeconds(15),
        };
        var topology = new ClusterTopology(
            "c",
            [Member(2, acknowledges: true), Member(3, acknowledges: false), Member(4, acknowledges: true)]
        );

        var end = DrillOutage.FindEnd(
            failover,
            [Moved(3, seconds: 1, error: ""), Moved(4, seconds: 2, error)],
            topology
        );

        Assert.Equal(Start.AddSeconds(seconds), end);
    }

    private static InstanceKey Key(int number) => new(DatabaseEngine.MySql, $"db-{number}", 3306);

    private static ClusterMember Member(int number, bool acknowledges) =>
        new()
        {
            Snapshot = new()
            {
                Key = Key(number),
                SeenAt = Start,
                SemiSync = new() { ReplicaEnabled = acknowledges },
            },
        };

    private static RecoveryStepRecord Moved(int number, int seconds, string error) =>
        new("u", RecoveryTimeline.Repoint, Key(number), "", Start, Start.AddSeconds(seconds), error);
}
