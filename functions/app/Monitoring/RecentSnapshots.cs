namespace Ham4Db.Functions.Monitoring;

/// <summary>
/// What a cluster's servers had before its primary died and while it was away. Once it is back every look at a replica overwrites that, and only that tells whether the primary
/// came back with an older state. Safe for concurrent use.
/// </summary>
internal sealed class RecentSnapshots
{
    // The last before it died, two while it died, and the last while it was away.
    private const int Most = 4;

    private readonly Dictionary<InstanceKey, List<ClusterMember>> _looks = [];
    private readonly Lock _lock = new();

    /// <summary>Adds what is known now, and tells everything that is kept.</summary>
    /// <param name="members">The cluster as last seen.</param>
    /// <param name="isPrimaryAway">The primary has not been looked at since it was lost; else what was known earlier is of no use any more.</param>
    public IReadOnlyList<ClusterMember> Add(IEnumerable<ClusterMember> members, bool isPrimaryAway)
    {
        lock (_lock)
        {
            if (!isPrimaryAway)
            {
                _looks.Clear();
            }
            foreach (var member in members)
            {
                if (!_looks.TryGetValue(member.Key, out var looks))
                {
                    _looks[member.Key] = looks = [];
                }
                if (looks.Count < Most && !looks.Exists(look => IsSame(look.Snapshot, member.Snapshot)))
                {
                    looks.Add(member);
                }
            }

            return [.. _looks.Values.SelectMany(looks => looks)];
        }
    }

    private static bool IsSame(InstanceSnapshot one, InstanceSnapshot other) =>
        one.ExecutedGtidSet == other.ExecutedGtidSet && one.Replication?.IsConnected == other.Replication?.IsConnected;
}
