using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Records;
using Ham4Db.Storage;

namespace Ham4Db.Functions.Tests.Clusters;

/// <summary>Processes that share a store and want to make the same delivery.</summary>
public sealed class SharedDeliveryTests : IAsyncLifetime
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ham4db-delivery-").FullName;
    private readonly SqliteTableStore _tables;

    public SharedDeliveryTests() => _tables = new SqliteTableStore(Path.Combine(_folder, "store.db"));

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await _tables.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task One_of_them_makes_it()
    {
        var store = new FleetStore(_tables);
        var now = DateTimeOffset.UtcNow;
        var delivery = new WebhookDelivery("pager", new HookEvent("e", HookPoint.PostFailover, now, new HookFields()))
        {
            DueAt = now,
        };
        await store.Deliveries.QueueAsync(delivery, Token);
        var taken = await Task.WhenAll(
            Enumerable
                .Range(1, 8)
                .Select(i =>
                    Task.Run(
                        () =>
                            store.Deliveries.TryMoveAsync(delivery, delivery with { DueAt = now.AddSeconds(i) }, Token),
                        Token
                    )
                )
        );
        Assert.Single(taken, isTaken => isTaken);
        Assert.Single(await store.Deliveries.ListQueuedAsync(Token).ToListAsync(Token));
    }
}
