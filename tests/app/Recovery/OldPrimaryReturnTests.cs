using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Records;
using Ham4Db.Functions.Tests.Api.Fixtures;
using Ham4Db.Functions.Tests.Monitoring;
using Microsoft.Extensions.DependencyInjection;

namespace Ham4Db.Functions.Tests.Recovery;

/// <summary>The last ping before a promotion is short only while the monitor still finds the old primary dead.</summary>
public sealed class OldPrimaryReturnTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_slow_primary_gets_more_time_once_the_monitor_has_seen_it_again(bool isSeen)
    {
        await using var host = await ApiHost.StartAsync();
        var primary = (await host.AddClusterAsync("10.0.1."))[0];
        var clusterId = await host.Store.GetClusterIdAsync(primary);
        await host.KillAsync(primary);
        host.Fleet[primary].IsAlive = true;
        host.Fleet[primary].PingTime = TimeSpan.FromSeconds(1);
        if (isSeen)
        {
            await host.ProbeAsync();
        }

        var request = new RecoveryRequest { ClusterId = clusterId!, Primary = primary };
        var answer = await host
            .Services.GetRequiredService<OldPrimaryReturn>()
            .PingAsync(request, ThisProcess.Real.Id, ApiHost.Cancellation);

        Assert.Equal(isSeen, answer.IsAlive);
    }
}
