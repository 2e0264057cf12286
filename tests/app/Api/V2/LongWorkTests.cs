using Ham4Db.Functions.Records;
using Ham4Db.Functions.Tests.Api.Fixtures;
using Ham4Db.Functions.Work;
using Microsoft.DurableTask.Client;

namespace Ham4Db.Functions.Tests.Api.V2;

/// <summary>G10: any manager can continue long work, and only one does.</summary>
public sealed class LongWorkTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private static CancellationToken Token => ApiHost.Cancellation;

    [Fact]
    public async Task Of_two_claims_of_the_same_reading_only_the_first_counts()
    {
        await using var host = await ApiHost.StartAsync();
        var job = await StoreJobAsync(host, TimeSpan.FromDays(1), runner: "");

        await RunnerOf(host).ClaimAsync(job, ClientOf(host), Token);
        var claimed = await ReadAsync(host);
        await RunnerOf(host).ClaimAsync(job, ClientOf(host), Token);
        await RunnerOf(host).ResumeOrphansAsync(ClientOf(host), Token);

        Assert.NotEmpty(claimed.Runner);
        Assert.Equal(claimed.Runner, (await ReadAsync(host)).Runner);
    }

    [Theory]
    [InlineData("another", JobState.Scheduled)]
    [InlineData("first", JobState.Running)]
    [InlineData("first", JobState.Canceled)]
    public async Task A_late_save_changes_nothing(string runner, JobState state)
    {
        await using var host = await ApiHost.StartAsync();
        var job = await StoreJobAsync(host, TimeSpan.FromDays(1), runner: "first");
        var step = new WorkStep<Job>(host.Store.Jobs, job, ClientOf(host), Token);
        var newer = job with { Runner = runner, State = state };
        await host.Store.Jobs.UpsertAsync(job.Uid, newer, Token);

        await Assert.ThrowsAsync<WorkSupersededException>(() => step.SaveAsync(now => now with { Message = "late" }));

        Assert.Equal(newer, await ReadAsync(host));
    }

    [Fact]
    public async Task A_job_whose_orchestration_has_the_released_input_is_resumed()
    {
        await using var host = await ApiHost.StartAsync();
        var job = await StoreJobAsync(host, TimeSpan.Zero, runner: "job:released");
        var client = ClientOf(host);
        await DurableStart.TryAsync(client, "RunJob", new { job.Uid, job.Runner }, job.Runner, Token);
        await client.WaitForInstanceCompletionAsync(job.Runner, Token).WaitAsync(Patience, TimeProvider.System, Token);

        await RunnerOf(host).ResumeOrphansAsync(client, Token);
        var runner = (await ReadAsync(host)).Runner;
        await client.WaitForInstanceCompletionAsync(runner, Token).WaitAsync(Patience, TimeProvider.System, Token);

        Assert.Equal(JobState.Succeeded, (await ReadAsync(host)).State);
    }

    [Fact]
    public async Task A_setup_that_was_stored_without_a_runner_is_claimed()
    {
        await using var host = await ApiHost.StartAsync();
        var run = new SetupRun
        {
            Uid = "0123",
            Action = SetupAction.Rotate,
            State = SetupState.Running,
            Steps = [new(SetupTaskKind.Verify, "", "Verify.")],
        };
        await host.Store.Setups.UpsertAsync("shop", new() { Name = "shop", Run = run }, Token);
        await host.Store.Setups.UpsertAsync(
            "done",
            new() { Name = "done", Run = run with { State = SetupState.Succeeded } },
            Token
        );

        await host.Service<WorkRunner<ManagedCluster>>().ResumeOrphansAsync(ClientOf(host), Token);

        var setups = await host.Store.Setups.ListByKeyAsync(Token);
        Assert.NotNull(await ClientOf(host).GetInstanceAsync(setups["shop"].Run.Runner, Token));
        Assert.Empty(setups["done"].Run.Runner);
    }

    private static WorkRunner<Job> RunnerOf(ApiHost host) => host.Service<WorkRunner<Job>>();

    private static DurableTaskClient ClientOf(ApiHost host) => host.Service<DurableTaskClient>();

    private static async Task<Job> ReadAsync(ApiHost host) => Assert.Single(await host.Store.Jobs.ListAsync(Token));

    private static async Task<Job> StoreJobAsync(ApiHost host, TimeSpan dueIn, string runner)
    {
        await host.AddClusterAsync("db", alias: "shop");
        var job = new Job
        {
            Uid = "feed",
            ClusterId = (await host.Store.Directory.GetAsync(Token)).First().ClusterId,
            Kind = JobKind.Switchover,
            At = TimeProvider.System.GetUtcNow() + dueIn,
            Actor = "test",
            Runner = runner,
        };
        await host.Store.Jobs.UpsertAsync(job.Uid, job, Token);
        return job;
    }
}
