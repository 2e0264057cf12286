using Ham4Db.Core.Ports;
using Ham4Db.Engines.MySql.Tests.Support;
using Flavor = Ham4Db.Topologies.ServerFlavor;

namespace Ham4Db.Engines.MySql.Tests.Sessions;

public sealed class LockTests
{
    private const string Name = "ham4db";

    private static readonly string[] Earlier = [LockMark.Of(Name, "another", 1), LockMark.Of(Name, "earlier", 1)];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(Flavor.MariaDb)]
    [InlineData(Flavor.MySql)]
    public async Task A_lock_is_taken_from_whoever_holds_it_for_a_recovery_that_is_named_and_from_nobody_else(
        Flavor flavor
    )
    {
        await using var lab = await Lab.StartAsync(flavor, servers: 1, semiSync: false);
        await using var next = await lab.SessionAsync(lab.Primary);
        next.ActFor("next", 2);
        Assert.Equal("", await next.DescribeLockHolderAsync(Name, Token));
        Assert.False(await next.EndLockHoldersAsync(Earlier, Token));

        await using var earlier = await lab.SessionAsync(lab.Primary);
        earlier.ActFor("earlier", 1);
        Assert.True(await earlier.TryLockAsync(Name, TimeSpan.Zero, Token));
        Assert.True(await earlier.TryLockAsync("ham4db.cluster", TimeSpan.Zero, Token));
        Assert.Matches(
            @"^ham4db from 127\.0\.0\.1( \(ham4db, process \d+\))?$",
            await next.DescribeLockHolderAsync(Name, Token)
        );
        Assert.False(
            await next.EndLockHoldersAsync([LockMark.Of(Name, "earlier", 2), LockMark.Of(Name, "another", 1)], Token)
        );
        Assert.False(await next.TryLockAsync(Name, TimeSpan.Zero, Token));

        Assert.True(await next.EndLockHoldersAsync(Earlier, Token));
        Assert.True(await next.TryLockAsync(Name, Lab.Second * 2, Token));
        await Assert.ThrowsAsync<InstanceUnreachableException>(() => earlier.TryLockAsync(Name, TimeSpan.Zero, Token));

        await using var third = await lab.SessionAsync(lab.Primary);
        Assert.False(await third.TryLockAsync(Name, TimeSpan.Zero, Token));
        await next.ReleaseLockAsync(Name, Token);
        Assert.True(await third.TryLockAsync(Name, TimeSpan.Zero, Token));
    }

    [Theory]
    [InlineData(Flavor.MariaDb)]
    [InlineData(Flavor.MySql)]
    public async Task A_session_that_says_nothing_for_too_long_loses_its_lock_and_cannot_go_on(Flavor flavor)
    {
        await using var lab = await Lab.StartAsync(flavor, servers: 1, semiSync: false);
        await using var silent = await lab.SessionAsync(lab.Primary);
        await using var patient = await lab.SessionAsync(lab.Primary);
        await silent.LimitSilenceAsync(Lab.Second, Token);
        await patient.LimitSilenceAsync(Lab.Second, Token);
        await patient.LimitSilenceAsync(TimeSpan.Zero, Token);
        Assert.True(await silent.TryLockAsync(Name, TimeSpan.Zero, Token));
        await Task.Delay(Lab.Second * 2, Token);
        Assert.True(await patient.TryLockAsync(Name, Lab.Second, Token));
        await Assert.ThrowsAsync<InstanceUnreachableException>(() => silent.SetReadOnlyAsync(readOnly: false, Token));
    }
}
