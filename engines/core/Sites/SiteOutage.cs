using Ham4Db.Core.Model;

namespace Ham4Db.Core.Sites;

/// <summary>A site can return together with a manager that has missed the promotion of another site. Pure.</summary>
public static class SiteOutage
{
    /// <summary>A server of a standby site that has been silent since before the whole active site restarted; null for none.</summary>
    /// <param name="topology">The cluster.</param>
    /// <param name="writerStartedAt">The start of the process that the term names.</param>
    public static ClusterMember? FindPossibleSuccessor(ClusterTopology topology, DateTimeOffset? writerStartedAt)
    {
        if (topology.Primary is not { Placement: not null } primary)
        {
            return null;
        }
        var running = topology.SiteOf(primary).Where(member => member.IsLastCheckValid).ToList();
        return topology
            .Members.Values.Where(topology.IsAtStandbySite)
            .GroupBy(member => member.FindSite())
            // A downtime says that an operator knows why the site is silent.
            .Where(site => site.All(member => member is { IsLastCheckValid: false, IsDemoted: false, Downtime: null }))
            .Select(site => site.MaxBy(member => member.Snapshot.SeenAt)!)
            .FirstOrDefault(last => HasRestartedSince(last.Snapshot.SeenAt));

        // A term whose process is newer was granted during that silence, as in a rolling restart.
        bool HasRestartedSince(DateTimeOffset heardAt) =>
            writerStartedAt < heardAt && running.TrueForAll(member => member.FindStart() > heardAt);
    }
}
