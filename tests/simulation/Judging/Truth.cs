using Ham4Db.Simulator.Agents;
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

    /// <summary>A failover that a fault has caused may still begin this long after the fault's end.</summary>
    public static readonly TimeSpan Aftermath = TimeSpan.FromSeconds(15);

    private TimeSpan _sameServerSince;

    public Site Site => site;

    public World World => site.World;

    public Setup Setup => site.Setup;

    public TimeSpan Now => World.Now;

    public List<Strike> Strikes { get; } = [];

    public List<Acknowledgment> Acknowledgments { get; } = [];

    public List<Violation> Violations { get; } = [];

    public IReadOnlyCollection<Server> TakenOut { get; set; } = [];

    public IReadOnlyCollection<Server> Forgotten { get; set; } = [];

    public IEnumerable<Manager> RunningManagers =>
        site.Managers.Where(manager => manager.Listening is { IsRunning: true });

    /// <summary>The server that was granted writes last.</summary>
    public Server Primary => World.Servers.MaxBy(server => server.Reign)!;

    public TimeSpan LastCommitAt => Acknowledgments is [.., var last] ? last.At : TimeSpan.Zero;

    /// <summary>Since when commits have succeeded without an outage.</summary>
    public TimeSpan WritingSince { get; private set; }

    public bool IsWriting => Now - LastCommitAt < Gap;

    /// <summary>The last commit that a client of the router could have made. Without a router, that is any.</summary>
    public TimeSpan LastServedAt { get; private set; }

    public bool IsServing => Now - LastServedAt < Gap;

    /// <summary>How long a manager may take to show a change: two polls, and time to act on them.</summary>
    public TimeSpan Notice => TimeSpan.FromSeconds(5 + (2 * Setup.PollSeconds));

    public void Add(Acknowledgment commit)
    {
        WritingSince = IsWriting ? WritingSince : commit.At;
        _sameServerSince =
            Acknowledgments is [.., var last] && last.Server == commit.Server ? _sameServerSince : commit.At;
        LastServedAt = IsRoutedTo(commit.Server) ? commit.At : LastServedAt;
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

    /// <summary>Whether one of these orders may still take effect. It is over once another primary has settled.</summary>
    public bool WasOrdered(params FaultKind[] kinds) =>
        Strikes.Exists(strike =>
            kinds.Contains(strike.Kind)
            && (strike.BeganAt > _sameServerSince || strike.LastedAfter(LastServedAt - Aftermath))
        );

    /// <summary>Whether it was sent a promotion after the last commit, which another server made.</summary>
    public bool WasSentPromotion(Server server) =>
        Acknowledgments is [.., var last] && last.Server != server && server.PromotionSentAt > last.At;

    public bool Connects(Host one, Host other) =>
        World.Network.Connects(one, other) && !one.IsUnreliable && !other.IsUnreliable;

    public HostAgent? AgentOf(Server server) => site.Agents.ElementAtOrDefault(server.Number - 1);

    /// <summary>While a fault keeps the router down or cuts it off, no decision of Ham4Db could serve its clients.</summary>
    public bool IsRoutedTo(Server server) =>
        site.Router is not { Process: not null } router
        || !World.Network.Connects(router.Host, server.Host)
        || (router.Writer == server && !router.IsHeld);
}
