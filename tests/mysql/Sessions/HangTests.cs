using System.Diagnostics;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.MySql.Tests.Support;
using Flavor = Ham4Db.Topologies.ServerFlavor;

namespace Ham4Db.Engines.MySql.Tests.Sessions;

/// <summary>A server that hangs while it is changed.</summary>
public sealed class HangTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(Flavor.MariaDb)]
    [LongData(Flavor.MySql)]
    public async Task A_change_may_take_minutes_but_not_on_a_server_that_has_hung(Flavor flavor)
    {
        await using var lab = await Lab.StartAsync(flavor, servers: 1, semiSync: false);
        using var engine = lab.NewEngine(lab.Options with { OperationTimeout = TimeSpan.FromMinutes(10) });
        await using var session = await engine.OpenSessionAsync(Lab.Key(lab.Primary), Lab.Second * 5, Token);
        await session.SetReadOnlyAsync(readOnly: true, Token);
        var watch = Stopwatch.StartNew();
        lab.Primary.Hang();
        try
        {
            await Assert.ThrowsAsync<InstanceUnreachableException>(() =>
                session.SetReadOnlyAsync(readOnly: false, Token)
            );
            Assert.InRange(watch.Elapsed, TimeSpan.Zero, TimeSpan.FromSeconds(30));
        }
        finally
        {
            lab.Primary.Resume();
        }

        await using var again = await engine.OpenSessionAsync(Lab.Key(lab.Primary), Lab.Second * 5, Token);
        Assert.True((await again.ProbeAsync(Token)).LogBin);
    }
}
