using Ham4Db.EndToEnd.Tests.Support;

namespace Ham4Db.Engines.OpenGauss.Tests.Support;

/// <summary>A second manager of a fleet's servers, with a store of its own.</summary>
/// <param name="fleet">Whose servers.</param>
/// <param name="shunned">The node that it never promotes.</param>
internal sealed class OtherManager(OpenGaussFleet fleet, int shunned)
    : WatchedApp(own =>
        fleet.Options with
        {
            DataFolder = own.DataFolder,
            ListenAddress = own.ListenAddress,
            PromotionIgnoreHostnameFilters = [fleet.Key(shunned).Host],
        }
    )
{
    public async Task StartAsync()
    {
        await StartHostAsync();
        await WaitForAsync("the other manager knows all instances", async () =>
        {
            if (await Store.Clusters.ListAsync(CancellationToken.None) is not [var cluster])
            {
                return false;
            }
            ClusterId = cluster.ClusterId;
            return (await Store.Members.ListAsync(ClusterId, CancellationToken.None)).Count(m => m.IsLastCheckValid)
                == fleet.Agents.Count;
        });
    }

    protected override ValueTask StopServersAsync() => ValueTask.CompletedTask;
}
