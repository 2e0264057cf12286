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
        if (topology.Primary is not { Placement: not null } primary || writerStartedAt is null)
        {
            return null;
        }
        var running = topology.SiteOf(primary).Where(member => member.IsLastCheckValid).ToList();
        return FindSilentSites(topology)
            .Where(site => !site.Any(IsConfirmedDown))
            .Select(site => site.MaxBy(member => member.Snapshot.SeenAt)!)
            .FirstOrDefault(last => HasRestartedSince(last.Snapshot.SeenAt));

        // A downtime from before the restart says nothing about what happened during the outage.
        bool IsConfirmedDown(ClusterMember silent) =>
            silent.Downtime is { Reason: not (Downtime.LostInRecovery or Downtime.RollingRestart) } downtime
            && running.Exists(member => member.FindStart() < downtime.BeginsAt);

        // A server that is older than the last writer has run through, even if that writer began during the silence.
        bool HasRestartedSince(DateTimeOffset heardAt) =>
            running.TrueForAll(member =>
                member.FindStart() > heardAt
                && member.FindStart() > writerStartedAt
                && member.Snapshot.StartedAt != writerStartedAt
            );
    }

    /// <summary>The standby sites of which no server responds, except one that is still down after its replacement.</summary>
    public static IEnumerable<IEnumerable<ClusterMember>> FindSilentSites(ClusterTopology topology) =>
        topology
            .Members.Values.Where(topology.IsAtStandbySite)
            .GroupBy(member => member.FindSite())
            .Where(site => site.All(member => !member.IsLastCheckValid) && !WasReplaced(site));

    // A site that has been heard since its demotion may have been promoted again, even without its former primary.
    private static bool WasReplaced(IEnumerable<ClusterMember> site) =>
        site.Any(member => member.IsDemoted) && site.All(member => member.IsDemoted || member.PredatesTerm);
}
