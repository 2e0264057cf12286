using Ham4Db.Core.Ports;
using Ham4Db.Engines.PostgreSql.Tests.Support;

namespace Ham4Db.Engines.PostgreSql.Tests.Sessions;

public sealed class LockTests
{
    private const string Name = "ham4db";

    private static readonly string[] Earlier = [LockMark.Of(Name, "another", 1), LockMark.Of(Name, "earlier", 1)];

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_next_session_gets_the_connection_of_one_that_has_ended_and_nothing_else_of_it()
    {
        const string Processes =
            "SELECT string_agg(pid::text, ',') FROM pg_stat_activity WHERE application_name = 'ham4db'";
        await using var lab = await EngineLab.StartAsync(new() { Layout = new([-1]) });
        var server = lab.Topology.Nodes[0];
        var ended = await lab.OpenAsync(0);
        var process = await server.QueryAsync<string>(Processes, Token);
        Assert.True(await ended.TryLockAsync(Name, TimeSpan.Zero, Token));
        await ended.LimitSilenceAsync(Second * 2, Token);
        await ended.DisposeAsync();
        await Task.Delay(Second, Token);

        var next = await lab.OpenAsync(0);
        await Assert.ThrowsAsync<InstanceUnreachableException>(() => ended.TryLockAsync(Name, TimeSpan.Zero, Token));
        await Task.Delay(Second * 3, Token);
        Assert.Equal(
            (process, 0),
            (
                await server.QueryAsync<string>(Processes, Token),
                await server.QueryAsync<long>("SELECT count(*) FROM pg_locks WHERE locktype = 'advisory'", Token)
            )
        );

        // One that the server has ended meanwhile is not handed on.
        await next.DisposeAsync();
        await server.QueryAsync<bool>($"SELECT pg_terminate_backend({process}, 5000)", Token);
        await using var last = await lab.OpenAsync(0);
        Assert.True(await last.TryLockAsync(Name, TimeSpan.Zero, Token));
    }

    [Fact]
    public async Task A_lock_on_a_standby_is_taken_from_a_recovery_that_is_named_or_that_is_silent_and_from_nobody_else()
    {
        await using var lab = await EngineLab.StartAsync(new() { Layout = new([-1, 0]) });
        await using var next = await lab.OpenAsync(1);
        next.ActFor("next", 2);
        Assert.Equal("", await next.DescribeLockHolderAsync(Name, Token));
        Assert.False(await next.EndLockHoldersAsync(Earlier, Token));

        await using var earlier = await lab.OpenAsync(1);
        earlier.ActFor("earlier", 1);
        Assert.True(await earlier.TryLockAsync(Name, TimeSpan.Zero, Token));
        Assert.Equal(
            $"{DocumentedRights.User} from 127.0.0.1 (ham4db)",
            await next.DescribeLockHolderAsync(Name, Token)
        );
        Assert.False(
            await next.EndLockHoldersAsync([LockMark.Of(Name, "earlier", 2), LockMark.Of(Name, "another", 1)], Token)
        );
        Assert.False(await next.TryLockAsync(Name, TimeSpan.Zero, Token));

        Assert.True(await next.EndLockHoldersAsync(Earlier, Token));
        Assert.True(await next.TryLockAsync(Name, Second * 2, Token));
        await Assert.ThrowsAsync<InstanceUnreachableException>(() => earlier.TryLockAsync(Name, TimeSpan.Zero, Token));

        await using var third = await lab.OpenAsync(1);
        await next.ReleaseLockAsync(Name, Token);
        await third.LimitSilenceAsync(Second, Token);
        Assert.True(await third.TryLockAsync(Name, TimeSpan.Zero, Token));
        await Task.Delay(Second * 2, Token);
        Assert.True(await next.TryLockAsync(Name, Second, Token));
        await Assert.ThrowsAsync<InstanceUnreachableException>(() => third.SetReadOnlyAsync(readOnly: false, Token));
    }
}
