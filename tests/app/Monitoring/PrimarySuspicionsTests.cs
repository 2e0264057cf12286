using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Records;
using Ham4Db.Functions.Tests.Api.Fixtures;

namespace Ham4Db.Functions.Tests.Monitoring;

public sealed class PrimarySuspicionsTests
{
    [Theory, InlineData(1.5, true), InlineData(60, false)]
    public async Task A_slow_login_does_not_give_up_the_veto(double seconds, bool isReached)
    {
        await using var host = await ApiHost.StartAsync();
        var primary = (await host.AddClusterAsync("10.0.1."))[0];
        host.Fleet[primary].PingTime = TimeSpan.FromSeconds(seconds);
        var suspicions = host.Service<PrimarySuspicions>();
        var heartbeat = new ManagerRecord("other", "", 1, DateTimeOffset.UtcNow)
        {
            Suspects = [new SuspectedPrimary(primary, TimeSpan.Zero)],
        };

        // Scripted servers respond synchronously, so the check is complete when this returns.
        suspicions.BeginChecking([heartbeat], ApiHost.Cancellation);

        var opinion = suspicions.AddTo(heartbeat);
        Assert.Equal([primary], isReached ? opinion.Reaches : opinion.Misses);
    }
}
