using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Faults.Tests.Faults;
using Ham4Db.Faults.Tests.Manager;
using Ham4Db.Faults.Tests.Network;
using Ham4Db.Faults.Tests.Workload;

namespace Ham4Db.Faults.Tests.Judging;

/// <summary>Everything that was done to one cluster and observed of it. All rules are pure functions of this.</summary>
/// <param name="Round">The round.</param>
/// <param name="Servers">The hosts of the cluster's servers; the first one began as the primary.</param>
/// <param name="End">When the clients stopped.</param>
internal sealed record RoundFacts(Round Round, IReadOnlyList<string> Servers, TimeSpan End)
{
    public IReadOnlyList<Strike> Strikes { get; init; } = [];

    public IReadOnlyList<Reign> Reigns { get; init; } = [];

    public IReadOnlyList<Promotion> Promotions { get; init; } = [];

    public IReadOnlyList<Fence> Fences { get; init; } = [];

    public IReadOnlyList<Following> Followings { get; init; } = [];

    public IReadOnlyList<Acknowledged> Acknowledged { get; init; } = [];

    /// <summary>Times in which clients tried to commit and none could.</summary>
    public IReadOnlyList<Span> Outages { get; init; } = [];

    public IReadOnlyList<Testimony> Testimonies { get; init; } = [];

    public IReadOnlyList<RecoveryReport> Recoveries { get; init; } = [];

    public Settings Settings => Round.Settings;

    /// <summary>Nothing failed: an operator only requested switchovers.</summary>
    public bool HasOnlySwitchovers => Strikes.Count > 0 && Strikes.All(strike => strike.Kind == FaultKind.Takeover);

    public IEnumerable<string> Managers => Round.Placement.Managers.Select((_, index) => Addresses.Manager(index));

    /// <summary>The server that has the primary role at a moment.</summary>
    public string PrimaryAt(TimeSpan moment) => Promotions.LastOrDefault(one => one.At <= moment)?.To ?? Servers[0];

    /// <summary>When the server that has the role just before a moment got it.</summary>
    public TimeSpan TermStart(TimeSpan moment) => Promotions.LastOrDefault(one => one.At < moment)?.At ?? TimeSpan.Zero;

    public bool IsUp(string host, TimeSpan moment) =>
        !Strikes.Any(strike => strike.Host == host && strike.StopsHost && strike.Span.Contains(moment));

    /// <summary>Both hosts are up, and no cut is between them.</summary>
    public bool Reaches(string one, string other, TimeSpan moment) =>
        IsUp(one, moment)
        && IsUp(other, moment)
        && !Strikes.Any(strike => strike.Span.Contains(moment) && strike.Cut?.Separates(one, other) == true);

    /// <summary>The manager is running and has had time to look around since its start.</summary>
    public bool IsReady(string manager, TimeSpan moment) =>
        !Strikes.Any(strike => strike.Host == manager && strike.StopsHost && WithStartup(strike).Contains(moment));

    /// <summary>The parts of a span in which a condition holds that changes only when a fault begins or ends.</summary>
    public IReadOnlyList<Span> While(Span span, Func<TimeSpan, bool> condition)
    {
        var changes = Strikes.SelectMany(strike => new[] { strike.At, strike.Span.To, WithStartup(strike).To });
        TimeSpan[] moments = [.. changes.Where(span.Contains).Append(span.From).Append(span.To).Distinct().Order()];
        var pieces = moments.Zip(moments.Skip(1), (from, to) => new Span(from, to));
        return span.Length > TimeSpan.Zero ? Span.Join(pieces.Where(piece => condition(piece.From))) : [];
    }

    /// <summary>The faults that stopped or impaired a server, or separated it from a manager or another server.</summary>
    public IEnumerable<Strike> TroublesOf(string server, Span span) =>
        Strikes.Where(strike =>
            strike.Span.Overlaps(span)
            && strike.Affects(server)
            && (
                strike.Host == server
                || Servers.Concat(Managers).Any(other => strike.Cut?.Separates(server, other) == true)
            )
        );

    /// <summary>How many clusters' primaries a fault takes away from a manager.</summary>
    public int SilencedBy(Strike strike)
    {
        var firstPrimaries = Enumerable
            .Range(0, Round.Placement.Neighbors + 1)
            .Select(cluster => Addresses.Server(cluster, 0));
        return Math.Max(
            1,
            firstPrimaries.Count(primary => strike.Cut?.Separates(primary, Addresses.Manager(0)) == true)
        );
    }

    /// <summary>How long a primary that a fault has silenced must be waited for.</summary>
    public TimeSpan ToleranceFor(Strike strike) =>
        TimeSpan.FromMilliseconds(Settings.ToleranceMilliseconds) * (SilencedBy(strike) > 1 ? Rules.FleetPatience : 1);

    private static Span WithStartup(Strike strike) => strike.Span with { To = strike.Span.To + Rules.ManagerStart };
}
