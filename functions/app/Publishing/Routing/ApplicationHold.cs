using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Publishing;

/// <summary>The time in which an operator keeps applications away from a cluster.</summary>
internal static class ApplicationHold
{
    /// <summary>It lasts for the pause, and then until commits wait for a replica again.</summary>
    /// <remarks>Between the choice of a source and its term, a manager may still take another server for the primary.</remarks>
    public static bool Applies(Ham4DbOptions options, ClusterTopology topology) =>
        options.Pauses.Find(topology) is { HoldsApplications: true } or { Source: not null }
        || topology.Members.Keys.Any(key =>
            options.Stored.ClusterOf(key.Host)
                is { DataLoss: null, Run: { State: SetupState.Running, Resumption.HoldsApplications: true } }
        );
}
