using Ham4Db.Core.Model;

namespace Ham4Db.Core.Sites;

/// <summary>The synchronous_standby_names of a PostgreSQL cluster whose placement restricts the acknowledgers. Pure.</summary>
public static class ManagedStandbyNames
{
    /// <summary>A name that no standby has. It marks a list to which a standby that is repointed must not be added.</summary>
    public const string Marker = "ham4db-managed";

    /// <summary>The list for a primary, or for the candidate that is about to become one.</summary>
    public static StandbyNames For(ClusterTopology topology, ClusterMember primary, int count)
    {
        var standbys = topology
            .Members.Values.Where(member => member.Key != primary.Key)
            .ToLookup(member => member.MayAcknowledge(primary), member => member.Snapshot.SemiSync.StandbyName);

        // A name that both kinds share would let the wrong standby acknowledge.
        var names = standbys[true]
            .Except(standbys[false].Append(""), StringComparer.OrdinalIgnoreCase)
            .Order(StringComparer.Ordinal);
        return new("ANY", count, primary.HasAcknowledgerRules() ? [Marker, .. names] : [.. names]);
    }

    /// <summary>Whether Ham4Db owns a primary's list, or owned it under rules that have been removed.</summary>
    public static bool AreUsedBy(ClusterMember primary) =>
        primary.Key.Engine == DatabaseEngine.PostgreSql
        && (
            primary.HasAcknowledgerRules()
            // A new store has no placement until it has learned the term, and must not take the rules for removed.
            || (
                primary.Placement is not null
                && primary.Snapshot.SemiSync.SynchronousStandbyNames.Contains(Marker, StringComparison.Ordinal)
            )
        );
}
