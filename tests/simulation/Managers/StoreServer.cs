namespace Ham4Db.Simulator.Managers;

/// <summary>The SQL server of a shared store. If the cluster hosts the store, only its tables are used.</summary>
internal sealed class StoreServer(World world) : Daemon(world, world.AddHost("store"), "the store")
{
    public Tables Tables { get; } = new();

    protected override void Launch(SimProcess process) { }
}
