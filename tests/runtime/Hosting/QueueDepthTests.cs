using Ham4Db.Runtime.Hosting;
using Ham4Db.Runtime.Tests.Fixtures;
using Microsoft.Azure.Functions.Worker;
using Microsoft.DurableTask;
using Microsoft.DurableTask.Entities;
using Microsoft.Extensions.DependencyInjection;

namespace Ham4Db.Runtime.Tests.Hosting;

/// <summary>What the host tells of its queues.</summary>
public sealed class QueueDepthTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Fact]
    public async Task Each_queue_tells_what_waits_what_waits_for_its_time_and_for_how_long()
    {
        await using var host = await EmbeddedHost.StartAsync(typeof(Functions));
        Assert.Equal(["orchestrations 0 0", "activities 0 0", "entities 0 0"], Read(host).Select(Text));
        Assert.All(Read(host), queue => Assert.Null(queue.Oldest));

        var (key, later) = (Hits.NewKey(), DateTimeOffset.UtcNow + Hour);
        var running = await host.StartAsync(nameof(Functions.Run), key);
        await host.Client.ScheduleNewOrchestrationInstanceAsync(
            nameof(Functions.Run),
            "",
            new StartOrchestrationOptions(StartAt: later),
            TestContext.Current.CancellationToken
        );
        await host.Client.Entities.SignalEntityAsync(
            new EntityInstanceId(nameof(Counter), "a"),
            "add",
            1,
            new SignalEntityOptions { SignalTime = later },
            TestContext.Current.CancellationToken
        );
        await host.Queue.SendAsync("nobody-takes", "a", cancellationToken: TestContext.Current.CancellationToken);
        await host.Queue.SendAsync("nobody-takes", "b", Hour, TestContext.Current.CancellationToken);
        await Wait.UntilAsync(
            () =>
                Read(host)
                    .Select(Text)
                    .SequenceEqual(["orchestrations 0 1", "activities 1 0", "entities 0 1", "nobody-takes 1 1"])
                && Hits.Of(key) == 1,
            "one runs, and the others wait"
        );
        Assert.All(Read(host), queue => Assert.Equal(queue.Waiting > 0, queue.Oldest is not null));

        Hits.Add(key);
        await host.EndAsync(running);
        await host.RestartAsync();
        Assert.Equal(
            ["orchestrations 0 1", "activities 0 0", "entities 0 1", "nobody-takes 1 1"],
            Read(host).Select(Text)
        );
        var before = Read(host)[3].Oldest!.Value;
        await Wait.UntilAsync(() => Read(host)[3].Oldest > before, "it gets older");
    }

    private static IReadOnlyList<RuntimeQueue> Read(EmbeddedHost host) =>
        host.Services.GetRequiredService<RuntimeQueues>().Read();

    private static string Text(RuntimeQueue queue) => $"{queue.Name} {queue.Waiting} {queue.Later}";

    public sealed class Counter : TaskEntity<int>
    {
        public void Add(int amount) => State += amount;

        [Function(nameof(Counter))]
        public static Task DispatchAsync([EntityTrigger] TaskEntityDispatcher dispatcher) =>
            dispatcher.DispatchAsync<Counter>();
    }

    public static class Functions
    {
        [Function(nameof(Run))]
        public static Task Run([OrchestrationTrigger] TaskOrchestrationContext context) =>
            context.CallActivityAsync(nameof(HoldAsync), context.GetInput<string>());

        // Until the test counts too.
        [Function(nameof(HoldAsync))]
        public static async Task HoldAsync([ActivityTrigger] string key)
        {
            Hits.Add(key);
            await Wait.UntilAsync(() => Hits.Of(key) > 1, "the test lets go");
        }
    }
}
