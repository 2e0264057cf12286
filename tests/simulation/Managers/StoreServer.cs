namespace Ham4Db.Simulator.Managers;

/// <summary>The SQL server of a shared store. It is not one of the managed servers.</summary>
internal sealed class StoreServer(World world) : Daemon(world, world.AddHost("store"), "the store")
{
    public Tables Tables { get; } = new();

    protected override void Launch(SimProcess process) { }
}
