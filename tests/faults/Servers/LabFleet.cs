using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Topologies;

namespace Ham4Db.Faults.Tests.Servers;

/// <summary>The servers of a round, with what the manager has to know of them.</summary>
internal abstract class LabFleet : IAsyncDisposable
{
    /// <summary>Tables that clients write to. The second one is left out by a filtered replica.</summary>
    public static readonly IReadOnlyList<string> Tables = ["ledger", "aside"];

    /// <summary>The table that large and long transactions write to.</summary>
    public const string BulkTable = "bulk";

    public abstract IReadOnlyList<LabServer> Servers { get; }

    /// <summary>Where the first primary's binary log lies when its disk is to be full; null for everywhere else.</summary>
    public virtual SmallDisk? LogDisk => null;

    /// <summary>Tables that are to be the same everywhere: those, and what else is written to.</summary>
    public virtual IReadOnlyList<string> Compared => Tables;

    /// <summary>What stands before a table's name.</summary>
    public abstract string Schema { get; }

    /// <summary>Keys of the manager's configuration: the accounts.</summary>
    public abstract IReadOnlyDictionary<string, object> ManagerOptions { get; }

    /// <summary>Entries of <c>DiscoverySeeds</c>.</summary>
    public abstract IEnumerable<string> Seeds { get; }

    public static async Task<LabFleet> StartAsync(Round round, IReadOnlyList<NetworkHost> hosts)
    {
        LabFleet fleet =
            round.Engine == LabEngine.PostgreSql
                ? await PostgreSqlLabFleet.StartAsync(round, hosts)
                : await MySqlLabFleet.StartAsync(round, hosts);
        try
        {
            await fleet.PrepareAsync(round);
            return fleet;
        }
        catch
        {
            await fleet.DisposeAsync();
            throw;
        }
    }

    /// <summary>Makes the tables, and strangers of those who are to be.</summary>
    protected abstract Task PrepareAsync(Round round);

    /// <summary>What has to run beside the servers once the manager is there.</summary>
    public virtual Task StartAgentsAsync(IReadOnlyList<Uri> managers) => Task.CompletedTask;

    public abstract void KillAgent(LabServer server);

    public abstract Task RestartAgentAsync(LabServer server);

    /// <summary>The agents' logs.</summary>
    public string ReadAgentLogs() =>
        string.Concat(
            from server in Servers
            from file in Directory.GetFiles(Path.Combine(server.DataFolder, ".."), "agent*.log")
            select $"\n=== agent {server.Host} ===\n{File.ReadAllText(file)}"
        );

    public abstract ValueTask DisposeAsync();
}
