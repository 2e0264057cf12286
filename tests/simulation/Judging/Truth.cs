using Ham4Db.Simulator.Faults;
using Ham4Db.Simulator.Managers;
using Ham4Db.Simulator.Scenarios;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Judging;

/// <summary>What really happened in a round. The rules share it, and none of it comes from the product.</summary>
internal sealed class Truth(Site site)
{
    /// <summary>A longer pause between two commits is an outage.</summary>
    public static readonly TimeSpan Gap = TimeSpan.FromSeconds(2);

    public Site Site => site;

    public World World => site.World;

    public Setup Setup => site.Setup;

    public TimeSpan Now => World.Now;

    public List<Strike> Strikes { get; } = [];

    public List<Acknowledgment> Acknowledgments { get; } = [];

    public List<Violation> Violations { get; } = [];

    public IReadOnlyCollection<Server> TakenOut { get; set; } = [];

    /// <summary>The server that was granted writes last.</summary>
    public Server Primary => World.Servers.MaxBy(server => server.Reign)!;

    public TimeSpan LastCommitAt => Acknowledgments is [.., var last] ? last.At : TimeSpan.Zero;

    /// <summary>Since when commits have succeeded without an outage.</summary>
    public TimeSpan WritingSince { get; private set; }

    public bool IsWriting => Now - LastCommitAt < Gap;

    /// <summary>How long a manager may take to show a change: two polls, and time to act on them.</summary>
    public TimeSpan Notice => TimeSpan.FromSeconds(5 + (2 * Setup.PollSeconds));

    public void Add(Acknowledgment commit)
    {
        WritingSince = IsWriting ? WritingSince : commit.At;
        Acknowledgments.Add(commit);
    }

    /// <summary>Records the first violation of each kind.</summary>
    public void Report(ViolationKind kind, string text)
    {
        if (!Violations.Exists(known => known.Kind == kind))
        {
            Violations.Add(new(kind, text));
            World.Tell($"VIOLATION {Violations[^1]}");
        }
    }

    public bool Happened(params ReadOnlySpan<FaultKind> kinds)
    {
        foreach (var strike in Strikes)
        {
            if (kinds.Contains(strike.Kind))
            {
                return true;
            }
        }

        return false;
    }

    public IEnumerable<Strike> StrikesSince(TimeSpan moment) => Strikes.Where(strike => strike.LastedAfter(moment));

    /// <summary>openGauss can be reached only through its agent.</summary>
    public bool Reaches(Manager manager, Server server) =>
        manager.Listening is { IsRunning: true }
        && World.Network.Connects(manager.Host, server.Host)
        && !manager.Host.IsUnreliable
        && !server.Host.IsUnreliable
        && (server is not OpenGaussServer || site.Agents[server.Number - 1].Listening is { IsRunning: true });
}
