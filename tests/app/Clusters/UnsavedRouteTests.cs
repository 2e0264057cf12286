using Ham4Db.Core.Model;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Records;
using Ham4Db.Functions.Tests.Fakes;

namespace Ham4Db.Functions.Tests.Clusters;

/// <summary>Routers follow a promotion before the store has taken it.</summary>
public sealed class UnsavedRouteTests
{
    private static readonly ClusterRoute Old = Route("db-1", epoch: 1);
    private static readonly ClusterRoute Promoted = Route("db-2", epoch: 2);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_next_change_stores_it()
    {
        using var folder = new StoreFolder();
        var other = new FleetStore(folder.Tables);
        await SaveAsync(folder.Store, Old);

        folder.Store.Routes.Anticipate(Promoted);

        Assert.Equal(Promoted.Primary, (await folder.Store.Routes.FindAsync("c", Token))!.Primary);
        Assert.Equal(Old.Primary, (await other.Routes.FindAsync("c", Token))!.Primary);
        await folder.Store.Routes.UpdateAsync("c", route => route, Token);
        Assert.Equal(Promoted.Primary, (await other.Routes.FindAsync("c", Token))!.Primary);
    }

    [Fact]
    public async Task A_newer_decision_of_another_manager_replaces_it()
    {
        using var folder = new StoreFolder();
        var newer = Route("db-3", epoch: 3);
        folder.Store.Routes.Anticipate(Promoted);

        await SaveAsync(new FleetStore(folder.Tables), newer);

        Assert.Equal(newer.Primary, (await folder.Store.Routes.UpdateAsync("c", route => route, Token))!.Primary);
    }

    [Fact]
    public async Task A_route_that_has_not_changed_is_not_written()
    {
        using var folder = new StoreFolder();
        await SaveAsync(folder.Store, Old with { Routers = [new("haproxy", Revision: 1)] });
        var before = await folder.Tables.GetAsync(FleetTables.Routes, FleetTables.Routes, "c", Token);

        await folder.Store.Routes.UpdateAsync("c", route => route, Token);

        Assert.Equal(before, await folder.Tables.GetAsync(FleetTables.Routes, FleetTables.Routes, "c", Token));
    }

    private static ClusterRoute Route(string host, long epoch) =>
        new("c", new InstanceKey(DatabaseEngine.MySql, host, 3306)) { Epoch = epoch, Revision = epoch };

    private static Task<ClusterRoute?> SaveAsync(FleetStore store, ClusterRoute route) =>
        store.Routes.DecideAsync("c", _ => Task.FromResult<ClusterRoute?>(route), Token);
}
