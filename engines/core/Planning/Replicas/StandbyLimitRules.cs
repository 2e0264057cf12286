using Ham4Db.Core.Model;

namespace Ham4Db.Core.Planning;

/// <summary>A PostgreSQL standby stops replaying if one of five settings is lower than on its primary. Pure.</summary>
internal static class StandbyLimitRules
{
    /// <summary>Describes each setting that would keep a member from following the candidate.</summary>
    /// <param name="topology">The cluster.</param>
    /// <param name="old">The old primary, with the settings that it would have as a standby.</param>
    /// <param name="candidate">The new primary.</param>
    public static IEnumerable<string> FindTooLow(
        ClusterTopology topology,
        InstanceSnapshot old,
        InstanceSnapshot candidate
    ) =>
        topology
            .Members.Values.Where(member => member.IsLastCheckValid && member.Key != old.Key)
            .Select(member => member.Snapshot)
            .Prepend(old)
            .Where(standby => standby.ServerId == candidate.ServerId)
            .SelectMany(standby => Compare(standby, candidate));

    /// <summary>Describes each setting that is lower on the standby.</summary>
    public static IEnumerable<string> Compare(InstanceSnapshot standby, InstanceSnapshot candidate)
    {
        foreach (var (name, value) in standby.StandbyLimits ?? new Dictionary<string, int>())
        {
            var needed = candidate.StandbyLimits?.GetValueOrDefault(name);
            if (value < needed)
            {
                yield return $"{standby.Key} cannot replay the WAL of {candidate.Key} until its {name} is raised from {value} to {needed}.";
            }
        }
    }
}
