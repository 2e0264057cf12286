using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Records;
using Ham4Db.Functions.Tests.Api.Fixtures;
using Ham4Db.Functions.Tests.Fakes;

namespace Ham4Db.Functions.Tests.Recovery;

/// <summary>Managers without their shared store can leave two open recoveries of one cluster.</summary>
public sealed class ReplacedRecoveryTests
{
    [Fact]
    public async Task Only_an_earlier_open_recovery_of_the_same_cluster_is_ended()
    {
        await using var host = await ApiHost.StartAsync();
        var now = DateTimeOffset.UtcNow;
        var last = Open("last", "shop", now) with { EndedAt = now, Status = RecoveryStatus.Succeeded };
        RecoveryRecord[] recoveries =
        [
            Open("replaced", "shop", now.AddSeconds(-14)),
            Open("of-another-cluster", "blog", now.AddSeconds(-5)),
            last,
            Open("later", "shop", now.AddSeconds(5)),
        ];
        foreach (var recovery in recoveries)
        {
            await host.Store.Recoveries.SaveAsync(recovery, ApiHost.Cancellation);
        }

        await host.Store.Recoveries.EndReplacedAsync(last, ApiHost.Cancellation);

        var stored = await host.Store.Recoveries.ListAsync(ApiHost.Cancellation).ToListAsync(ApiHost.Cancellation);
        Assert.Equal("replaced", Assert.Single(stored, recovery => recovery.IsAbandoned).Uid);
        Assert.Equal(2, stored.Count(recovery => recovery.EndedAt is null));
    }

    [Fact]
    public void A_merge_does_not_leave_a_recovery_running_that_one_manager_has_ended()
    {
        var open = Open("first", "shop", DateTimeOffset.UtcNow);
        var ended = open.Abandon(open.StartedAt.AddSeconds(8));

        var settled = SharedStorage.KeepEnd(open with { EndedAt = ended.EndedAt }, open, ended);

        Assert.Equal(RecoveryStatus.Failed, settled?.Status);
    }

    private static RecoveryRecord Open(string uid, string clusterId, DateTimeOffset startedAt) =>
        new()
        {
            Uid = uid,
            ClusterId = clusterId,
            Failed = ScriptedFleet.Key("db1"),
            StartedAt = startedAt,
        };
}
