using Ham4Db.Runtime.Hosting;
using Ham4Db.Runtime.Tests.Fixtures;
using Ham4Db.Topologies;
using Microsoft.Azure.Functions.Worker;
using Microsoft.DurableTask;
using Microsoft.Extensions.DependencyInjection;

namespace Ham4Db.Runtime.Tests.Hosting;

/// <summary>A data folder on a disk that is full.</summary>
public sealed class FullDiskTests
{
    private static readonly string Large = new('x', 200_000);

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task What_cannot_be_written_waits_and_is_done_when_there_is_room()
    {
        await using var disk = await SmallDisk.CreateAsync(16, Cancelled);
        await using var host = await StartAsync(disk);
        disk.Fill();

        var started = host.StartAsync(nameof(Echo), Large, "one");
        await host.IsToldAsync("Nothing can be written in the data directory");
        Assert.False(started.IsCompleted);
        Assert.Null(await host.Client.GetInstanceAsync("one", getInputsAndOutputs: false, Cancelled));

        disk.Free();
        Assert.Equal(Large, (await host.EndAsync(await started)).ReadOutputAs<string>());
        await host.IsToldAsync("can be written again");
    }

    [Fact]
    public async Task A_host_ends_on_a_full_disk_too_and_goes_on_with_what_it_had_promised()
    {
        await using var disk = await SmallDisk.CreateAsync(16, Cancelled);
        await using var host = await StartAsync(disk);
        await host.StartAsync(nameof(AfterEvent), Large, "promised");
        await host.CustomStatusAsync("promised", "waits");
        disk.Fill();
        var refused = host.StartAsync(nameof(Echo), Large, "refused");
        await host.IsToldAsync("Nothing can be written in the data directory");

        await host.StopAsync();

        await Assert.ThrowsAsync<InvalidOperationException>(() => refused);
        disk.Free();
        await host.StartAsync();
        await host.Client.RaiseEventAsync("promised", "go", cancellation: Cancelled);
        Assert.Equal(Large, (await host.EndAsync("promised")).ReadOutputAs<string>());
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Work_that_continued_in_memory_is_saved_or_else_never_repeated(bool isSaved)
    {
        await using var disk = await SmallDisk.CreateAsync(16, Cancelled);
        await using var host = await StartAsync(disk);
        await host.StartAsync(nameof(AfterEvent), Large, "one");
        await host.CustomStatusAsync("one", "waits");
        var queues = host.Services.GetRequiredService<RuntimeQueues>();
        disk.Fill();

        Assert.True(queues.TryAllowMemory());
        await host.Client.RaiseEventAsync("one", "go", cancellation: Cancelled);
        Assert.Equal(Large, (await host.EndAsync("one")).ReadOutputAs<string>());
        disk.Free();
        if (isSaved)
        {
            queues.SaveMemory();
            await host.IsToldAsync("can be written again");
        }
        await host.StopAsync();
        await host.StartAsync();

        var stored = await host.Client.GetInstanceAsync("one", getInputsAndOutputs: true, Cancelled);
        Assert.Equal(isSaved, stored is not null);
        Assert.Equal(isSaved ? Large : null, stored?.ReadOutputAs<string>());
    }

    [Function(nameof(Echo))]
    public static Task<string> Echo([OrchestrationTrigger] TaskOrchestrationContext context) =>
        Task.FromResult(context.GetInput<string>()!);

    [Function(nameof(AfterEvent))]
    public static async Task<string> AfterEvent([OrchestrationTrigger] TaskOrchestrationContext context)
    {
        context.SetCustomStatus("waits");
        await context.WaitForExternalEvent<object>("go");
        return context.GetInput<string>()!;
    }

    private static Task<EmbeddedHost> StartAsync(SmallDisk disk) =>
        EmbeddedHost.StartAsync(builder =>
        {
            builder.AddFunctions(typeof(FullDiskTests));
            builder.DataFolder = disk.Folder;
        });
}
