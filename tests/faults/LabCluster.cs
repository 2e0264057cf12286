using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Faults.Tests.Faults;
using Ham4Db.Faults.Tests.Judging;
using Ham4Db.Faults.Tests.Manager;
using Ham4Db.Faults.Tests.Reporting;
using Ham4Db.Faults.Tests.Servers;
using Ham4Db.Faults.Tests.Workload;
using Ham4Db.Topologies;

namespace Ham4Db.Faults.Tests;

/// <summary>One cluster of a running round, with its clients and the judge's observers.</summary>
internal sealed class LabCluster : IAsyncDisposable
{
    // Shorter ones are what a busy machine causes by itself.
    private static readonly TimeSpan ShortestOutage = TimeSpan.FromMilliseconds(100);
    private readonly ReignWatch _reigns;

    public LabCluster(Round round, LabFleet fleet, ManagerGroup managers, Story story)
    {
        Round = round;
        Fleet = fleet;
        Roles = new RoleHistory(fleet.Servers[0].Host, story);
        _reigns = new ReignWatch(fleet, Roles);
        Watch = new ManagerWatch(managers, fleet, story);
        Clients = new Clients(round, fleet);
    }

    public Round Round { get; }

    public LabFleet Fleet { get; }

    public RoleHistory Roles { get; }

    public ManagerWatch Watch { get; }

    public Clients Clients { get; }

    /// <summary>The server that has the primary role, whether or not it is up.</summary>
    public LabServer Primary => Fleet.Servers.Single(server => server.Host == Roles.Primary);

    /// <summary>Whether every manager reports the cluster as protected.</summary>
    public bool IsProtected => Watch.Now.Count(said => said.Lacks.Count == 0) == Round.Placement.Managers.Count;

    /// <summary>Whether a server has acknowledged a commit in the last second.</summary>
    public bool Commits(LabServer server) =>
        Clients.Acknowledged.Any(row => row.Server == server.Host && row.At > RunClock.Now - TimeSpan.FromSeconds(1));

    /// <summary>What has been observed until a moment.</summary>
    public RoundFacts FactsAt(TimeSpan end, IReadOnlyList<Strike> strikes) =>
        Roles.AddTo(
            new RoundFacts(Round, [.. Fleet.Servers.Select(server => server.Host)], end)
            {
                Strikes = strikes,
                Acknowledged = Clients.Acknowledged,
                Outages = Clients.Outages(ShortestOutage, end),
                Testimonies = Watch.Testimonies,
            }
        );

    public async ValueTask DisposeAsync()
    {
        await Clients.DisposeAsync();
        await Watch.DisposeAsync();
        await _reigns.DisposeAsync();
    }
}
