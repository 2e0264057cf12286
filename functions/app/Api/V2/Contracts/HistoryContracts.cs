using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Api;

/// <summary>Moments at which a cluster changed.</summary>
/// <param name="ClusterId">The cluster.</param>
/// <param name="FirstAt">Since when its history is kept (UTC).</param>
/// <param name="LastAt">Its last moment (UTC); since then nothing has changed.</param>
/// <param name="Changes">The moments, newest first.</param>
internal sealed record HistoryView(
    string ClusterId,
    DateTimeOffset FirstAt,
    DateTimeOffset LastAt,
    IReadOnlyList<HistoryChangeView> Changes
)
{
    public static HistoryView Of(TopologyHistoryHead head, IEnumerable<TopologyChange> changes) =>
        new(
            head.ClusterId,
            head.FirstAt,
            head.LastAt,
            [
                .. changes
                    .GroupBy(change => change.At)
                    .Select(moment => new HistoryChangeView(
                        moment.Key,
                        [.. moment.SelectMany(part => part.Instances)],
                        [.. moment.SelectMany(part => part.Removed)]
                    )),
            ]
        );
}

/// <summary>A moment at which a cluster changed.</summary>
/// <param name="At">When (UTC).</param>
/// <param name="Instances">Instances that changed or came, as they were from then on.</param>
/// <param name="Removed">Instances that went.</param>
internal sealed record HistoryChangeView(
    DateTimeOffset At,
    IReadOnlyList<HistoricInstance> Instances,
    IReadOnlyList<InstanceKey> Removed
);

/// <summary>What a cluster looked like.</summary>
/// <param name="ClusterId">The cluster.</param>
/// <param name="At">The time that was asked for (UTC).</param>
/// <param name="ChangedAt">Since when it looked like that (UTC).</param>
/// <param name="FirstAt">Since when its history is kept (UTC).</param>
/// <param name="Primary">Its primary; null for none.</param>
/// <param name="Instances">Its instances, each after its source.</param>
internal sealed record PastTopologyView(
    string ClusterId,
    DateTimeOffset At,
    DateTimeOffset ChangedAt,
    DateTimeOffset FirstAt,
    InstanceKey? Primary,
    IReadOnlyList<PastInstanceView> Instances
)
{
    public static PastTopologyView Of(TopologyHistoryHead head, DateTimeOffset at, HistoricTopology topology) =>
        new(
            head.ClusterId,
            at,
            topology.At,
            head.FirstAt,
            topology
                .Instances.Values.Where(i => i.Role == InstanceRole.Primary)
                .Select(i => (InstanceKey?)i.Key)
                .FirstOrDefault(),
            PastInstanceView.Tree([.. topology.Instances.Values])
        );
}

/// <summary>An instance as it was.</summary>
/// <param name="Depth">Sources between it and its root.</param>
/// <param name="Instance">The instance.</param>
internal sealed record PastInstanceView(int Depth, HistoricInstance Instance)
{
    /// <summary>Instances, each after its source.</summary>
    public static IReadOnlyList<PastInstanceView> Tree(IReadOnlyCollection<HistoricInstance> instances)
    {
        var known = instances.Select(i => i.Key).ToHashSet();
        var bySource = instances
            .OrderBy(i => i.Role != InstanceRole.Primary)
            .ThenBy(i => i.Key)
            .ToLookup(i => i.Source is { } source && known.Contains(source) ? source : default);
        var shown = new HashSet<InstanceKey>();
        var tree = new List<PastInstanceView>();
        foreach (var root in bySource[default])
        {
            Add(root, 0);
        }
        // Instances that replicated in a ring have no root.
        foreach (var member in instances.OrderBy(i => i.Role != InstanceRole.CoPrimary).ThenBy(i => i.Key))
        {
            Add(member, 0);
        }
        return tree;

        void Add(HistoricInstance instance, int depth)
        {
            if (!shown.Add(instance.Key))
            {
                return;
            }
            tree.Add(new PastInstanceView(depth, instance));
            foreach (var replica in bySource[instance.Key])
            {
                Add(replica, depth + 1);
            }
        }
    }
}
