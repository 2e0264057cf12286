using Ham4Db.Simulator.Agents;
using Ham4Db.Simulator.Managers;
using Ham4Db.Simulator.Scenarios;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator;

/// <summary>All hosts of a round: the cluster with its agents, the managers, their store and the router.</summary>
internal sealed class Site : IDisposable
{
    private const string MemoryDisk = "/dev/shm";

    public Site(World world, Setup setup)
    {
        World = world;
        Setup = setup;
        Folder = FolderOf(Environment.ProcessId);
        Directory.CreateDirectory(Folder);

        Application = new Application(world);
        ServerSet.Provision(world, setup);
        Agents = setup.HasAgents ? world.Servers.ConvertAll(server => new HostAgent(this, server)) : [];
        foreach (var (server, agent) in world.Servers.Zip(Agents))
        {
            server.Launching += agent.RunBootUnit;
        }

        Managers = [.. Enumerable.Range(1, setup.Managers).Select(number => new Manager(this, $"m{number}"))];
        Store = setup.Managers > 1 ? new StoreServer(world) : null;
        Router = setup.HasRouter ? new SimRouter(world) : null;
    }

    public World World { get; }

    public Setup Setup { get; }

    public string Folder { get; }

    /// <summary>The name under which the managers know the cluster.</summary>
    public string ClusterId { get; set; } = "";

    /// <summary>The faults that keep agents from reaching each other.</summary>
    public int AgentPortBlockers { get; set; }

    public Application Application { get; }

    public List<HostAgent> Agents { get; }

    public List<Manager> Managers { get; }

    public StoreServer? Store { get; }

    public SimRouter? Router { get; }

    public IEnumerable<Daemon> Daemons =>
        new Daemon?[] { Store, Router }
            .Concat(Managers)
            .Concat(Agents)
            .OfType<Daemon>();

    /// <summary>Removes what a process that was killed during a round has left.</summary>
    public static void DeleteFolderOf(int processId)
    {
        if (Directory.Exists(FolderOf(processId)))
        {
            Directory.Delete(FolderOf(processId), recursive: true);
        }
    }

    public void StartDaemons()
    {
        foreach (var daemon in Daemons)
        {
            daemon.Start();
        }
    }

    public void Dispose()
    {
        Managers.ForEach(manager => manager.Process?.Kill());
        Directory.Delete(Folder, recursive: true);
    }

    // The durable host and the agents write real files and sync them, so memory is much faster than a disk.
    private static string FolderOf(int processId) =>
        Path.Combine(Directory.Exists(MemoryDisk) ? MemoryDisk : Path.GetTempPath(), $"ham4db-simulation-{processId}");
}
