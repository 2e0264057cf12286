using Ham4Db.Runtime.Tests.Fixtures;
using Microsoft.Azure.Functions.Worker;
using Microsoft.Data.Sqlite;
using Microsoft.DurableTask.Client;
using Microsoft.DurableTask.Entities;

namespace Ham4Db.Runtime.Tests.Hosting;

/// <summary>A store that the first release wrote: <c>runtime-1.db</c> is what a manager left behind when it was killed in the middle of a failover.</summary>
public sealed class FirstFormatTests
{
    // The rest is as the first release would have written it for the counter.
    private const string Counters = """
        INSERT INTO entities VALUES ('@counter@old', '3', NULL, NULL, 1);
        INSERT INTO entities VALUES ('@counter@locked', '4', 'l', 'recover:gone', 1);
        INSERT INTO entity_inbox VALUES (900, '@counter@old', NULL, '{"$type":"operation","Name":"Add","Input":"5","Caller":null,"LockId":null}');
        INSERT INTO entity_inbox VALUES (901, '@counter@old', NULL, '{"$type":"release","LockId":"l"}');
        INSERT INTO queue_messages VALUES (902, 'numbers', '7', 0, NULL);
        """;

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task It_opens_with_all_that_was_ended_and_says_what_was_not()
    {
        await using var host = await EmbeddedHost.StartAsync(typeof(Counter));
        await host.StopAsync();
        foreach (var file in Directory.GetFiles(host.Folder, "runtime.db*"))
        {
            File.Delete(file);
        }
        File.Copy(
            Path.Combine(AppContext.BaseDirectory, "Stored", "runtime-1.db"),
            Path.Combine(host.Folder, "runtime.db")
        );
        await using (var connection = new SqliteConnection($"Data Source={host.Folder}/runtime.db;Pooling=False"))
        {
            await connection.OpenAsync(Cancelled);
            await using var command = connection.CreateCommand();
            command.CommandText = Counters;
            await command.ExecuteNonQueryAsync(Cancelled);
        }

        // Twice: the second start finds the new format.
        for (var i = 0; i < 2; i++)
        {
            await host.StartAsync();
            var ended = (
                await host.Client.GetInstanceAsync("recover:rehearsal", getInputsAndOutputs: true, Cancelled)
            )!;
            Assert.Equal(OrchestrationRuntimeStatus.Completed, ended.RuntimeStatus);
            Assert.Contains("9df57a9c201c8ae9933fee0ee54169b3", ended.SerializedOutput, StringComparison.Ordinal);
            var closed = (
                await host.Client.GetInstanceAsync("recover:mysql-377afdc548", getInputsAndOutputs: true, Cancelled)
            )!;
            Assert.Equal(
                (OrchestrationRuntimeStatus.Terminated, true),
                (closed.RuntimeStatus, closed.ReadOutputAs<string>()!.Contains("upgraded", StringComparison.Ordinal))
            );

            await Wait.UntilAsync(
                async () =>
                    await host.Client.Entities.GetEntityAsync<int>(new(nameof(Counter), "old"), cancellation: Cancelled)
                        is { State: 8 },
                "the signal that it had not got"
            );
            Assert.Equal(
                (4, null),
                await host.Client.Entities.GetEntityAsync<int>(new(nameof(Counter), "locked"), cancellation: Cancelled)
                    is { } free
                    ? (free.State, free.LockedBy)
                    : default
            );
            if (i == 0)
            {
                await host.StopAsync();
            }
        }

        Assert.Single(host.Logs.Lines, line =>
            line.Contains("(recover:mysql-377afdc548) had not ended when Ham4Db was upgraded", StringComparison.Ordinal)
        );
    }

    public sealed class Counter : TaskEntity<int>
    {
        public int Add(int amount) => State += amount;

        [Function(nameof(Counter))]
        public static Task Dispatch([EntityTrigger] TaskEntityDispatcher dispatcher) =>
            dispatcher.DispatchAsync<Counter>();
    }
}
