using System.Reflection;
using Ham4Db.Core.Ports;
using Ham4Db.Simulator.Scenarios;
using Xunit;

namespace Ham4Db.Simulator.Contracts;

/// <summary>What servers do, real or simulated. Every public method is a contract.</summary>
internal sealed class ServerContracts(Rig rig)
{
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(500);
    private static readonly CancellationToken None = CancellationToken.None;

    public static IEnumerable<string> Names =>
        typeof(ServerContracts)
            .GetMethods(BindingFlags.Public | BindingFlags.Instance | BindingFlags.DeclaredOnly)
            .Select(method => method.Name);

    public static Task RunAsync(string name, Rig rig) =>
        (Task)typeof(ServerContracts).GetMethod(name)!.Invoke(new ServerContracts(rig), parameters: null)!;

    public async Task Only_the_primary_commits_and_its_replicas_get_the_row()
    {
        await CommitsAsync(1, row: 1);
        await RefusesAsync(2, row: 2);
        Assert.True(await rig.EventuallyAsync(() => rig.HasRowAsync(3, row: 1)));
        await rig.CompareAsync();
    }

    public async Task A_commit_waits_until_a_replica_receives_it()
    {
        var commit = await BeginWaitingCommitAsync(row: 1);
        Assert.False(await rig.HasRowAsync(2, row: 1));

        await rig.ChangeAsync(2, (session, token) => session.StartReplicationAsync(token));
        Assert.True(await commit.WaitAsync(Rig.Patience, rig.Time));
        await rig.CompareAsync();
    }

    public async Task A_fence_stops_writes_until_they_are_granted_again()
    {
        await rig.PingAsync(1);
        Assert.True(await rig.Engine.TryFenceAsync(rig.Key(1), Rig.Patience, None));
        await rig.CompareAsync();
        await RefusesAsync(1, row: 1);

        await rig.ChangeAsync(1, (session, token) => session.SetReadOnlyAsync(readOnly: false, token));
        await CommitsAsync(1, row: 2);
        await rig.CompareAsync();
    }

    public async Task A_fence_never_acknowledges_a_waiting_commit()
    {
        await rig.PingAsync(1);
        var commit = await BeginWaitingCommitAsync(row: 1);

        await rig.Engine.TryFenceAsync(rig.Key(1), Rig.Patience, None);
        Assert.False(await commit.WaitAsync(Rig.Patience, rig.Time));
        await rig.CompareAsync();
    }

    public async Task A_fence_that_timed_out_takes_effect_when_the_server_wakes()
    {
        await WatchAsync(1);
        rig.Hang(1);
        Assert.Equal(ProbeFailureKind.Timeout, (await rig.PingAsync(1, Moment)).Failure?.Kind);
        Assert.False(await rig.Engine.TryFenceAsync(rig.Key(1), Moment, None));

        rig.Resume(1);
        await rig.CompareAsync();
        await RefusesAsync(1, row: 1);
    }

    public async Task A_crash_closes_connections_and_is_not_announced()
    {
        await CommitsAsync(1, row: 1);
        await rig.CompareAsync();
        await rig.PingAsync(1);
        await using var session = await rig.OpenAsync(1);

        rig.Kill(1);
        await Assert.ThrowsAsync<InstanceUnreachableException>(() => session.ProbeAsync(None));
        Assert.True(await rig.PingAsync(1) is { IsAlive: false, Failure.IsRestarting: false });
        await rig.CompareAsync();

        await rig.StartAsync(1);
        Assert.True(await rig.HasRowAsync(1, row: 1));
        await rig.CompareAsync();
    }

    public async Task An_orderly_shutdown_is_announced()
    {
        await WatchAsync(1);
        await rig.ShutDownAsync(1);
        Assert.True(await rig.PingAsync(1) is { IsAlive: false, Failure.IsRestarting: true });
        await rig.CompareAsync();
    }

    public async Task A_crashed_primary_keeps_a_commit_that_no_replica_has()
    {
        var commit = await BeginWaitingCommitAsync(row: 1);
        rig.Kill(1);
        Assert.False(await commit.WaitAsync(Rig.Patience, rig.Time));

        await rig.StartAsync(1);
        Assert.True(await rig.HasRowAsync(1, row: 1));
        await rig.CompareAsync();
    }

    public async Task Only_PostgreSQL_keeps_its_receiver_stopped_over_a_restart()
    {
        await rig.ChangeAsync(2, (session, token) => session.StopReceiverAsync(token));
        await CommitsAsync(1, row: 1);
        await rig.CompareAsync();

        rig.Kill(2);
        await rig.StartAsync(2);
        await rig.CompareAsync();
        Assert.Equal(rig.Kind != SimEngine.PostgreSql, await rig.HasRowAsync(2, row: 1));
    }

    public async Task A_replica_that_restarts_without_its_source_does_not_know_its_server_id()
    {
        await CommitsAsync(1, row: 1);
        await rig.CompareAsync();
        rig.Kill(1);
        rig.Kill(2);
        await rig.StartAsync(2);

        var restarted = await rig.Engine.ProbeAsync(rig.Key(2), Rig.Patience, None);
        var running = await rig.Engine.ProbeAsync(rig.Key(3), Rig.Patience, None);
        Assert.Equal(0, restarted.Snapshot!.Replication!.SourceServerNumber);
        Assert.Equal(rig.Kind != SimEngine.PostgreSql, running.Snapshot!.Replication!.SourceServerNumber != 0);
    }

    public async Task A_detached_replica_receives_nothing_until_it_is_reattached()
    {
        await rig.ChangeAsync(2, (session, token) => session.DetachAsync(token));
        await CommitsAsync(1, row: 1);
        await rig.CompareAsync();

        await rig.ChangeAsync(2, (session, token) => session.ReattachAsync(token));
        await rig.ChangeAsync(2, (session, token) => session.StartReplicationAsync(token));
        Assert.True(await rig.EventuallyAsync(() => rig.HasRowAsync(2, row: 1)));
        await rig.CompareAsync();
    }

    public async Task A_promotion_can_be_repeated_and_its_commits_wait_for_the_other_replica()
    {
        await CommitsAsync(1, row: 1);
        await rig.CompareAsync();
        rig.Kill(1);

        await rig.ChangeAsync(2, PromoteAsync);
        await rig.ChangeAsync(2, PromoteAsync);
        var commit = rig.InsertAsync(2, row: 2);
        await WaitsAsync(commit);

        await FollowAsync(3, source: 2);
        Assert.True(await commit.WaitAsync(Rig.Patience, rig.Time));
        await rig.CompareAsync();
    }

    public async Task A_replica_that_is_ahead_of_the_successor_has_diverged()
    {
        await rig.ChangeAsync(2, (session, token) => session.StopReceiverAsync(token));
        await CommitsAsync(1, row: 1);
        await rig.CompareAsync();
        rig.Kill(1);

        await rig.ChangeAsync(2, PromoteAsync);
        var refusal = await Record.ExceptionAsync(() => FollowAsync(3, source: 2));
        Assert.True(refusal is null or InstanceOperationException, $"{refusal}");
        await rig.CompareAsync();
    }

    public async Task A_lock_has_one_holder_and_ends_with_its_session()
    {
        await using var second = await rig.OpenAsync(1);
        await using (var first = await rig.OpenAsync(1))
        {
            Assert.True(await first.TryLockAsync("contract", TimeSpan.Zero, None));
            Assert.True(await first.TryLockAsync("contract", TimeSpan.Zero, None));
            Assert.False(await second.TryLockAsync("contract", TimeSpan.Zero, None));
        }

        Assert.True(await second.TryLockAsync("contract", Rig.Patience, None));
        await using var third = await rig.OpenAsync(1);
        Assert.True(await third.EndLockHoldersAsync(["contract"], None));
        Assert.True(await third.TryLockAsync("contract", Rig.Patience, None));
    }

    // After a ping, the engine opens a spare connection and one that listens for a shutdown.
    private async Task WatchAsync(int server)
    {
        await rig.PingAsync(server);
        await rig.DelayAsync(1);
    }

    private async Task PromoteAsync(IInstanceSession session, CancellationToken token)
    {
        await session.StopReceiverAsync(token);
        Assert.True(await session.WaitForRelayLogAppliedAsync(Rig.Patience, token));
        await session.ResetReplicationAsync(token);
        session.ExpectReplicas([rig.Key(3)]);
        await session.SetSemiSyncSourceAsync(enabled: true, token);
        await session.SetReadOnlyAsync(readOnly: false, token);
    }

    private async Task FollowAsync(int server, int source)
    {
        await using var session = await rig.OpenAsync(server);
        await session.RepointAsync(rig.Key(source), new RepointOptions(), None);
        await session.StartReplicationAsync(None);
    }

    private async Task<Task<bool>> BeginWaitingCommitAsync(long row)
    {
        await rig.ChangeAsync(2, (session, token) => session.StopReceiverAsync(token));
        await rig.ChangeAsync(3, (session, token) => session.StopReceiverAsync(token));
        var commit = rig.InsertAsync(1, row);
        await WaitsAsync(commit);
        return commit;
    }

    private async Task WaitsAsync(Task<bool> commit)
    {
        await rig.DelayAsync(2);
        Assert.False(commit.IsCompleted, "The commit has not waited.");
    }

    private async Task CommitsAsync(int server, long row) =>
        Assert.True(
            await rig.InsertAsync(server, row).WaitAsync(Rig.Patience, rig.Time),
            $"db{server} has refused a commit."
        );

    private async Task RefusesAsync(int server, long row) =>
        Assert.False(
            await rig.InsertAsync(server, row).WaitAsync(Rig.Patience, rig.Time),
            $"db{server} has acknowledged a commit."
        );
}
