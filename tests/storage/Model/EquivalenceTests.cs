using CsCheck;

namespace Ham4Db.Storage.Tests;

/// <summary>Random work gives the same results on SQLite, on Azure Tables and on a model in memory.</summary>
[Collection(AzuriteCollection.Name)]
public sealed class EquivalenceTests(AzuriteServer azurite) : IDisposable
{
    private readonly TempFolder folder = new();

    [Fact]
    public async Task Random_work_gives_the_same_results_everywhere()
    {
        var azure = TableStoreFactory.Open(azurite.ConnectionString);
        await using var sqlite = new SqliteTableStore(folder.File("store.db"));
        await PlannedWork
            .Steps.Array[1, 25]
            .SampleAsync(
                async steps =>
                {
                    var expected = new ModelStore();
                    var table = "t" + Guid.NewGuid().ToString("N");
                    var results = await Task.WhenAll(
                        PlannedRun.RunAsync(expected, table, steps),
                        PlannedRun.RunAsync(sqlite, table, steps),
                        PlannedRun.RunAsync(azure, table, steps)
                    );
                    Assert.Equal(results[0], results[1]);
                    Assert.Equal(results[0], results[2]);
                },
                iter: 150,
                threads: 1
            );
    }

    public void Dispose() => folder.Dispose();
}
