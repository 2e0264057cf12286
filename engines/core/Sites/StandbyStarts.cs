using Ham4Db.Core.Health;
using Ham4Db.Core.Model;
using Ham4Db.Core.Protection;

namespace Ham4Db.Core.Sites;

/// <summary>Checks that no server of a standby site starts as an acknowledger. Pure.</summary>
public static class StandbyStarts
{
    /// <summary>A warning for each server that does. Any of them can become the leader, which follows the primary.</summary>
    public static IEnumerable<CheckLine> Check(ClusterTopology topology, IEnumerable<ServerSetup> setups) =>
        setups
            .Where(setup => setup.Agent is { StartsAcknowledging: true })
            .Where(setup => topology.Members.TryGetValue(setup.Key, out var member) && topology.IsAtStandbySite(member))
            .Select(setup => new CheckLine(
                CheckTopic.Sites,
                CheckStatus.Warn,
                $"After a restart, {setup.Key} may acknowledge commits that a failover does not look for at a standby site.",
                StartLacks.StartWithoutAcknowledging
            ));
}
