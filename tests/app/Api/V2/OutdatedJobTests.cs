using Ham4Db.Core.Model;
using Ham4Db.Functions.Records;
using Ham4Db.Functions.Tests.Api.Fixtures;
using Ham4Db.Functions.Work;
using Microsoft.DurableTask.Client;

namespace Ham4Db.Functions.Tests.Api.V2;

/// <summary>G4: a job whose time or reason has passed leaves the primary alone.</summary>
public sealed class OutdatedJobTests
{
    private static DateTimeOffset Now => TimeProvider.System.GetUtcNow();

    [Theory]
    [InlineData(null, JobState.Failed, "is no longer the primary")]
    [InlineData(1, JobState.Succeeded, "is already the primary")]
    [InlineData(2, JobState.Succeeded, "is the new primary")]
    public async Task After_a_change_of_primary_a_switchover_needs_a_target(int? to, JobState state, string message)
    {
        await using var host = await ApiHost.StartAsync();
        var keys = await host.AddClusterAsync("db", alias: "shop");
        var job = await ScheduleAsync(host);
        await SwitchOverAsync(host, keys[1]);

        var ended = await RunAsync(host, job with { At = Now, To = to is { } index ? keys[index] : null });

        Assert.Contains(message, ended.Message, StringComparison.Ordinal);
        Assert.Equal(state, ended.State);
        Assert.Equal(to == 2, await HasSwitchedAsync(host, job));
    }

    [Theory]
    [InlineData(JobKind.Switchover, 1, "is the new primary")]
    [InlineData(JobKind.Switchover, 16, "begin it in time")]
    [InlineData(JobKind.Drill, 16, "begin it in time")]
    [InlineData(JobKind.RollingRestart, 16, "begin it in time")]
    public async Task The_time_limit_applies_until_the_first_change(JobKind kind, int minutes, string message)
    {
        await using var host = await ApiHost.StartAsync();
        await host.AddClusterAsync("db", alias: "shop");
        var job = await ScheduleAsync(host);

        var ended = await RunAsync(host, job with { Kind = kind, At = Now.AddMinutes(-minutes) });

        Assert.Contains(message, ended.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, 1, true)]
    [InlineData(480, 1, false)]
    [InlineData(1, 2, false)]
    public async Task A_drill_switches_back_only_in_time_and_from_its_successor(int minutes, int primary, bool switches)
    {
        await using var host = await ApiHost.StartAsync();
        var keys = await host.AddClusterAsync("db", alias: "shop");
        var job = await ScheduleAsync(host);
        await SwitchOverAsync(host, keys[primary]);
        var at = Now.AddMinutes(-minutes);
        var drill = new DrillReport(keys[0], at, Epoch: 0) { Successor = keys[1], RepairMilliseconds = 1 };

        var ended = await RunAsync(
            host,
            job with
            {
                Kind = JobKind.Drill,
                At = at,
                Drill = drill,
                SwitchesBack = true,
            }
        );

        Assert.Equal(JobState.Succeeded, ended.State);
        Assert.Equal(switches, await HasSwitchedAsync(host, job));
        Assert.Equal(!switches, ended.Message.Contains("did not switch back", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_drill_keeps_its_report_if_the_old_primary_is_refused()
    {
        await using var host = await ApiHost.StartAsync();
        var keys = await host.AddClusterAsync("db", alias: "shop");
        var job = await ScheduleAsync(host);
        await SwitchOverAsync(host, keys[1]);
        await host.PostAsync(
            "/api/v2/clusters/shop/placement",
            $$"""{"instances":["{{keys[0]}}"],"neverPromote":true}"""
        );
        var drill = new DrillReport(keys[0], Now, Epoch: 0) { Successor = keys[1], RepairMilliseconds = 1 };

        var ended = await RunAsync(
            host,
            job with
            {
                Kind = JobKind.Drill,
                At = Now,
                Drill = drill,
                SwitchesBack = true,
            }
        );

        Assert.Equal(JobState.Succeeded, ended.State);
        Assert.Contains(
            $"The primary is {keys[1]}. The drill did not switch back.",
            ended.Message,
            StringComparison.Ordinal
        );
    }

    private static async Task<bool> HasSwitchedAsync(ApiHost host, Job job) =>
        await host.Store.Accepted.FindAsync(job.Uid, ApiHost.Cancellation) is not null;

    private static async Task SwitchOverAsync(ApiHost host, InstanceKey to)
    {
        _ = (await host.GetAsync($"/api/graceful-master-takeover-auto/shop/{to.Host}/{to.Port}")).Ok;
        await host.ProbeAsync();
    }

    private static async Task<Job> ScheduleAsync(ApiHost host)
    {
        await host.PostAsync("/api/v2/clusters/shop/jobs", $$"""{"kind":"switchover","at":"{{Now.AddDays(1):O}}"}""");
        return Assert.Single(await host.Store.Jobs.ListAsync(ApiHost.Cancellation));
    }

    // Runs one step, as a manager does that has taken the job over.
    private static async Task<Job> RunAsync(ApiHost host, Job job)
    {
        var taken = job with { State = JobState.Running, Runner = "test" };
        await host.Store.Jobs.ChangeAsync(job.Uid, _ => taken, ApiHost.Cancellation);
        await host.Service<WorkRunner<Job>>()
            .StepAsync(
                new(job.Uid, taken.Runner),
                host.Service<IWorkDriver<Job>>(),
                host.Service<DurableTaskClient>(),
                ApiHost.Cancellation
            );
        return Assert.Single(await host.Store.Jobs.ListAsync(ApiHost.Cancellation));
    }
}
