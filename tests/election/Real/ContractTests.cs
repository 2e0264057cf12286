using static Ham4Db.Election.Tests.Real.Eventually;
using static Ham4Db.Election.Tests.Real.Servers;

namespace Ham4Db.Election.Tests.Real;

/// <summary>Each promise of <see cref="IMemberServer"/>, on real servers and without the protocol. The model assumes no more.</summary>
public sealed class ContractTests
{
    [Theory, Engines]
    public async Task A_crashed_primary_starts_inert_with_its_whole_log(Engine engine)
    {
        await using var servers = await StartAsync(engine, count: 2);
        var (primary, follower) = (servers["db1"], servers["db2"]);
        var record = await servers.OpenAsync(term: 7, primary, follower);
        var id = await primary.InsertAsync();
        var before = await LogOfAsync(primary);

        await primary.CrashAndStartAsync();

        var look = await LookAsync(primary);
        Assert.Equal((ServerRole.Inert, 7), (look.Role, look.Log?.Term));
        Assert.True(
            look.Log >= before && look.Log >= await LogOfAsync(follower),
            $"{look.Log} is shorter than {before}."
        );
        Assert.Contains(id, await primary.ReadIdsAsync());
        Assert.Null(await follower.Adapter.AskSourceAsync(record));
        await AssertUnconfirmedAsync(primary.TryInsertAsync());
        Assert.Equal(look.Log, await LogOfAsync(primary));
    }

    [Theory, Engines]
    public async Task An_orderly_restart_is_told_from_a_crash_and_can_resume_the_term(Engine engine)
    {
        await using var servers = await StartAsync(engine, count: 2);
        var (primary, follower) = (servers["db1"], servers["db2"]);
        var record = await servers.OpenAsync(term: 1, primary, follower);
        await primary.InsertAsync();
        var before = await LogOfAsync(primary);

        await primary.RestartAsync();

        var look = await LookAsync(primary);
        Assert.Equal((ServerRole.Restarted, 1), (look.Role, look.Log?.Term));
        Assert.True(look.Log >= before);
        await AssertUnconfirmedAsync(primary.TryInsertAsync());
        await primary.Adapter.LeadAsync(record);
        await UntilReplicatedAsync(primary, record);
        await primary.Adapter.OpenAsync(record);
        await primary.InsertAsync();
    }

    [Theory, Engines]
    public async Task A_snapshot_that_is_restored_after_an_orderly_stop_cannot_resume_the_term(Engine engine)
    {
        await using var servers = await StartAsync(engine, count: 2);
        var (primary, follower) = (servers["db1"], servers["db2"]);
        await servers.OpenAsync(term: 1, primary, follower);
        var snapshot = await primary.TakeSnapshotAsync();
        await primary.InsertAsync();
        Assert.True(await primary.StopAsync(Eventually.Patience));

        await primary.RestoreAsync(snapshot);

        Assert.Equal(ServerRole.Inert, (await LookAsync(primary)).Role);
    }

    [Theory, Engines]
    public async Task A_sealed_or_restarted_follower_acknowledges_nothing(Engine engine)
    {
        await using var servers = await StartAsync(engine, count: 3);
        var (primary, sealedOne, restarted) = (servers["db1"], servers["db2"], servers["db3"]);
        var record = await servers.OpenAsync(term: 1, primary, sealedOne, restarted);
        await primary.InsertAsync();

        await sealedOne.Adapter.SealAsync();
        await restarted.RestartAsync();

        ServerLook[] before = [await LookAsync(sealedOne), await LookAsync(restarted)];
        var commit = primary.TryInsertAsync();
        await AssertUnconfirmedAsync(commit);
        Assert.All(before, look => Assert.Equal(ServerRole.Inert, look.Role));
        Assert.Equal((before[0], before[1]), (await LookAsync(sealedOne), await LookAsync(restarted)));
        await FollowAsync(restarted, record);
        Assert.True(await commit.WaitAsync(Patience, Token));
    }

    [Theory, Engines]
    public async Task No_waiting_client_of_a_sealed_primary_sees_its_commit_succeed(Engine engine)
    {
        await using var servers = await StartAsync(engine, count: 2);
        var (primary, follower) = (servers["db1"], servers["db2"]);
        var record = await servers.OpenAsync(term: 1, primary, follower);
        await follower.Adapter.SealAsync();
        var before = await LogOfAsync(primary);
        var commits = Enumerable.Range(0, 6).Select(_ => primary.TryInsertAsync()).ToList();
        await AssertUnconfirmedAsync(Task.WhenAny(commits).Unwrap());

        // A follower may already have a waiting commit, and must not be taken for diverged.
        var source = await follower.Adapter.AskSourceAsync(record);
        await primary.Adapter.SealAsync();

        Assert.DoesNotContain(true, await Task.WhenAll(commits).WaitAsync(Patience, Token));
        var look = await LookAsync(primary);
        Assert.Equal(ServerRole.Inert, look.Role);
        Assert.True(
            before < source!.Log && source.Log <= look.Log,
            $"{before}, {source.Log} and {look.Log} are out of order."
        );
        Assert.False(await primary.TryInsertAsync());
    }

    [Theory, Engines]
    public Task A_shutdown_without_followers_confirms_no_waiting_commit(Engine engine) =>
        AssertShutdownConfirmsNothingAsync(engine, isFollowerConnected: false);

    [Theory, Engines]
    public Task A_shutdown_with_a_silent_follower_confirms_no_waiting_commit(Engine engine) =>
        AssertShutdownConfirmsNothingAsync(engine, isFollowerConnected: true);

    [Theory, Engines]
    public async Task A_server_that_hangs_is_killed_by_its_seal(Engine engine)
    {
        await using var servers = await StartAsync(engine, count: 2);
        var (primary, follower) = (servers["db1"], servers["db2"]);
        await servers.OpenAsync(term: 1, primary, follower);
        var (first, second) = (primary.ProcessId, follower.ProcessId);
        primary.Server.Hang();
        follower.Server.Hang();

        await Task.WhenAll(primary.Adapter.SealAsync(), follower.Adapter.SealAsync()).WaitAsync(Patience, Token);

        Assert.True(primary.ProcessId != first && follower.ProcessId != second);
        Assert.Equal(ServerRole.Inert, (await LookAsync(primary)).Role);
        Assert.Equal(ServerRole.Inert, (await LookAsync(follower)).Role);
    }

    [Theory, Engines]
    public async Task A_follower_of_an_earlier_term_cannot_acknowledge(Engine engine)
    {
        await using var servers = await StartAsync(engine, count: 3);
        var (primary, stale, current) = (servers["db1"], servers["db2"], servers["db3"]);
        await servers.OpenAsync(term: 1, primary, stale, current);

        // A renewal keeps the process, and an election seals it. The stale follower's agent hears of neither.
        foreach (var isRenewal in new[] { true, false })
        {
            await (isRenewal ? Task.CompletedTask : primary.Adapter.SealAsync());
            await current.Adapter.SealAsync();
            var record = await servers.LeadAsync(term: isRenewal ? 2 : 3, primary);
            var commit = primary.TryInsertAsync();

            await AssertUnconfirmedAsync(commit);
            Assert.False(await primary.Adapter.IsReplicatedAsync(record));
            Assert.Equal(record.Term, (await current.Adapter.AskSourceAsync(record))?.Log.Term);
            Assert.Equal(ServerRole.Following, (await LookAsync(stale)).Role);
            await FollowAsync(current, record);
            await UntilReplicatedAsync(primary, record);
            Assert.True(!isRenewal || await commit.WaitAsync(Patience, Token));
            await UntilAsync(async () => (await LogOfAsync(current)).Term == record.Term);
        }
    }

    [Theory, Engines]
    public async Task A_follower_keeps_what_it_has_acknowledged_through_a_seal_and_a_crash(Engine engine)
    {
        await using var servers = await StartAsync(engine, count: 3);
        var (primary, follower, behind) = (servers["db1"], servers["db2"], servers["db3"]);
        await servers.OpenAsync(term: 1, primary, follower);
        await primary.InsertAsync();
        await UntilAsync(async () => (await follower.ReadIdsAsync()).Count == 1);
        await using var block = await follower.BlockApplierAsync();
        long[] ids = [await primary.InsertAsync(), await primary.InsertAsync(), await primary.InsertAsync()];
        await primary.KillAsync();

        await follower.Adapter.SealAsync();
        var before = await follower.Adapter.LookAsync(Servers.Enrolled(acted: 1));
        Assert.DoesNotContain(ids[0], await follower.ReadIdsAsync());
        await follower.CrashAndStartAsync();
        await follower.EndAdapterAsync();

        var after = await LookAsync(follower);
        Assert.True(before.Backlog < before.Log, $"{before}");
        Assert.Equal((ServerRole.Inert, before.Log, before.Retention), (after.Role, after.Log, after.Retention));
        await servers.OpenAsync(term: 2, follower, behind);
        await UntilAsync(async () => (await behind.ReadIdsAsync()).IsSupersetOf(ids));
    }

    [Theory, Engines]
    public async Task A_candidate_fetches_exactly_the_log_of_its_donor(Engine engine)
    {
        await using var servers = await StartAsync(engine, count: 3);
        var (primary, donor, candidate) = (servers["db1"], servers["db2"], servers["db3"]);
        await servers.OpenAsync(term: 1, primary, donor);
        var id = await primary.InsertAsync();
        await primary.KillAsync();
        await donor.Adapter.SealAsync();
        var best = await LogOfAsync(donor);
        var record = servers.Record(term: 2, candidate) with { Base = best, Donor = donor.Member };
        Assert.True(await LogOfAsync(candidate) < best);

        await donor.Adapter.DonateAsync(record);
        await candidate.Adapter.FetchAsync(record);

        await UntilAsync(async () => await LogOfAsync(candidate) == best);
        await servers.OpenAsync(term: 2, candidate, donor);
        await candidate.InsertAsync();
        Assert.Contains(id, await candidate.ReadIdsAsync());
        await UntilAsync(async () => await LogOfAsync(donor) is { Term: 2 } log && log == await LogOfAsync(candidate));
    }

    [Theory, Engines]
    public async Task A_restored_primary_is_dated_by_its_marker_and_gets_its_own_commits_back(Engine engine)
    {
        await using var servers = await StartAsync(engine, count: 2);
        var (restored, other) = (servers["db1"], servers["db2"]);
        var first = await servers.OpenAsync(term: 1, restored, other);
        var snapshot = await restored.TakeSnapshotAsync();
        var id = await restored.InsertAsync();
        var before = await LogOfAsync(restored);

        await restored.RestoreAsync(snapshot);

        // The adapter has last looked at the process before the restore.
        await Assert.ThrowsAnyAsync<Exception>(() => restored.Adapter.LeadAsync(first));
        await Assert.ThrowsAnyAsync<Exception>(() => restored.Adapter.OpenAsync(first));
        var look = await LookAsync(restored);
        Assert.Equal((ServerRole.Inert, 1), (look.Role, look.Log?.Term));
        Assert.True(look.Log < before);
        Assert.Null(await other.Adapter.AskSourceAsync(first));
        await other.Adapter.SealAsync();
        var second = await servers.LeadAsync(term: 2, other);

        // MariaDB makes an exception for a replica that acknowledges, so this one does not.
        var rules = second.Rules with { Members = [other.Member, restored.Member with { Votes = false }] };
        await FollowAsync(restored, second with { Rules = rules });
        await UntilAsync(async () => (await LogOfAsync(restored)).Term == 2);
        Assert.Contains(id, await restored.ReadIdsAsync());
    }

    [Theory, Engines]
    public async Task A_pause_stops_commits_and_lets_the_follower_catch_up(Engine engine)
    {
        await using var servers = await StartAsync(engine, count: 2);
        var (primary, follower) = (servers["db1"], servers["db2"]);
        var record = await servers.OpenAsync(term: 1, primary, follower);
        await using var client = await primary.ConnectAsync();
        await primary.InsertAsync(client);

        await primary.Adapter.PauseAsync(record);

        await AssertUnconfirmedAsync(primary.TryInsertAsync());
        Assert.Equal(ServerRole.Leading, (await LookAsync(primary)).Role);
        await UntilAsync(async () => await LogOfAsync(follower) == await LogOfAsync(primary));
        await UntilReplicatedAsync(primary, record);
        await primary.Adapter.OpenAsync(record);
        await primary.InsertAsync(client).WaitAsync(Patience, Token);
    }

    [Theory, Engines]
    public async Task A_primary_without_followers_stays_closed_and_can_be_copied(Engine engine)
    {
        await using var servers = await StartAsync(engine, count: 2);
        var (primary, follower) = (servers["db1"], servers["db2"]);

        var record = await servers.LeadAsync(term: 1, primary);

        Assert.False(await primary.Adapter.IsReplicatedAsync(record));
        await follower.Adapter.RebuildAsync(record, Token);
        await AssertUnconfirmedAsync(primary.TryInsertAsync());
        var copy = await LookAsync(follower);
        Assert.Equal((ServerRole.Inert, 1), (copy.Role, copy.Log?.Term));
        await FollowAsync(follower, record);
        await UntilReplicatedAsync(primary, record);
    }

    private static async Task AssertShutdownConfirmsNothingAsync(Engine engine, bool isFollowerConnected)
    {
        await using var servers = await StartAsync(engine, count: 2);
        var (primary, follower) = (servers["db1"], servers["db2"]);
        await servers.OpenAsync(term: 1, primary, follower);
        if (isFollowerConnected)
        {
            follower.Server.Hang();
        }
        else
        {
            await follower.Adapter.SealAsync();
        }

        var commits = Enumerable.Range(0, 20).Select(_ => primary.TryInsertAsync()).ToList();
        await AssertUnconfirmedAsync(Task.WhenAny(commits).Unwrap());

        // A service kills a server that does not stop in time.
        await primary.StopAsync(TimeSpan.FromSeconds(15));
        await primary.KillAsync();

        Assert.DoesNotContain(true, await Task.WhenAll(commits).WaitAsync(Patience, Token));
    }
}
