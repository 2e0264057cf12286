using Ham4Db.Core.Analysis;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Decisions;

/// <summary>Everything that is known of a cluster at one moment. Never copied with changes: what was computed of it would be copied too.</summary>
/// <param name="record">The cluster as a whole.</param>
/// <param name="topology">Its instances, with the decisions about them.</param>
/// <param name="state">The decisions.</param>
/// <param name="heartbeat">Until when the rows are true; null before the first round of probes.</param>
/// <param name="options">Configuration.</param>
/// <param name="now">The moment (UTC).</param>
/// <param name="rules">Rules of analysis and planning; null for those of the configuration.</param>
internal sealed class ClusterView(
    ClusterRecord record,
    ClusterTopology topology,
    ClusterState state,
    Heartbeat? heartbeat,
    Ham4DbOptions options,
    DateTimeOffset now,
    ClusterRules? rules = null
)
{
    // A round of probes waits for the next tick, and then for members that time out.
    private const int RoundSeconds = 3;

    /// <summary>The cluster as a whole.</summary>
    public ClusterRecord Record => record;

    /// <summary>Its instances, with the decisions about them.</summary>
    public ClusterTopology Topology => topology;

    /// <summary>The decisions.</summary>
    public ClusterState State => state;

    /// <summary>Until when the rows are true; null before the first round of probes.</summary>
    public Heartbeat? Heartbeat => heartbeat;

    /// <summary>Configuration.</summary>
    public Ham4DbOptions Options => options;

    /// <summary>The moment (UTC).</summary>
    public DateTimeOffset Now => now;

    /// <summary>Rules of analysis and planning in force.</summary>
    public ClusterRules Rules => field ??= rules ?? ClusterRules.Of(options, topology);

    /// <summary>Findings by the rows and decisions of this moment.</summary>
    public IReadOnlyList<Finding> Findings => field ??= FailureAnalysis.Analyze(topology, Rules.Analysis, now);

    /// <summary>All instances.</summary>
    public IEnumerable<KnownInstance> Instances =>
        topology.Members.Values.Select(member => new KnownInstance(this, member));

    /// <summary>Since when this manager has been without the shared store (UTC); null while it reaches the store.</summary>
    public DateTimeOffset? DetachedSince { get; init; }

    /// <summary>No manager has probed the cluster for two polling periods, or since this manager lost the shared store.</summary>
    public bool IsStale => Instances.All(IsOverdue);

    /// <summary>The primary; null when there is none.</summary>
    public KnownInstance? Primary => topology.Primary is { } primary ? new KnownInstance(this, primary) : null;

    /// <summary>How old what we know of an instance is.</summary>
    public Freshness FreshnessOf(ClusterMember member) =>
        Freshness.Of(member, heartbeat, options.InstancePollSeconds, now);

    /// <summary>The age beyond which what is known of a member is overdue.</summary>
    public int MaxAgeSecondsOf(ClusterMember member) =>
        Freshness.AllowedSeconds(member, heartbeat, periods: 2, options.InstancePollSeconds) + RoundSeconds;

    private bool IsOverdue(KnownInstance instance)
    {
        var checkedAt = instance.Freshness.CheckedAt;
        return checkedAt < DetachedSince || (now - checkedAt).TotalSeconds > MaxAgeSecondsOf(instance.Member);
    }
}
