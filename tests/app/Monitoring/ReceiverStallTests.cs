using Ham4Db.Core.Model;
using Ham4Db.Functions.Monitoring;

namespace Ham4Db.Functions.Tests.Monitoring;

public sealed class ReceiverStallTests
{
    private const long SegmentStart = 0x800000;
    private const long Written = 0x872750;
    private static readonly DateTimeOffset Now = new(2026, 5, 4, 12, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(Written, false)]
    [InlineData(Written - 8, true)]
    public void A_restarted_standby_of_an_idle_primary_has_what_it_has_replayed(long replayed, bool isStalled)
    {
        var primary = new InstanceSnapshot
        {
            Key = new(DatabaseEngine.PostgreSql, "db1", 5432),
            SeenAt = Now,
            BinlogPosition = new("00000001", Written),
        };
        var standby = new InstanceSnapshot
        {
            Key = new(DatabaseEngine.PostgreSql, "db2", 5432),
            SeenAt = Now,
            Replication = new()
            {
                Source = primary.Key,
                UsesWal = true,
                Read = new("wal", SegmentStart),
                Executed = new("wal", replayed),
            },
        };
        var stall = new ReceiverStall();

        stall.Note(standby, primary, Now);

        Assert.Equal(isStalled, stall.Note(standby, primary, Now.AddMinutes(1)));
    }
}
