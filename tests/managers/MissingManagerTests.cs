using Ham4Db.Managers.Tests.Support;
using Ham4Db.Storage.Tests.Sql;

namespace Ham4Db.Managers.Tests;

public sealed class MissingManagerTests
{
    [Fact]
    public async Task A_killed_manager_is_a_finding_until_it_is_forgotten_and_a_stopped_one_is_not()
    {
        await using var house = await House.StartAsync(new MariaDbStoreServer(), count: 3);
        var (watcher, killed, stopped) = (house.Managers[0], house.Managers[1], house.Managers[2]);

        Assert.Equal(0, await stopped.StopAsync());
        killed.Kill();

        await house.UntilAsync("the verdict names the killed manager", IsReportedAsync);
        var listed = (await watcher.TryGetAsync("api/v2/managers"))!.Value.EnumerateArray().ToList();
        var missing = Assert.Single(listed, manager => manager.GetProperty("isMissing").GetBoolean());
        Assert.Equal(2, listed.Count);
        Assert.Equal(killed.Address, new Uri($"{missing.GetProperty("address")}"));

        await watcher.RunAsync("managers", "forget", $"{missing.GetProperty("name")}");
        await house.UntilAsync("the finding ends", async () => !await IsReportedAsync());

        async Task<bool> IsReportedAsync() =>
            $"{await watcher.TryGetAsync("api/v2/clusters")}".Contains("manager-missing", StringComparison.Ordinal);
    }
}
