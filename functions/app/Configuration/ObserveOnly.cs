namespace Ham4Db.Functions.Configuration;

/// <summary>The mode in which Ham4Db changes nothing on a cluster's servers.</summary>
public static class ObserveOnly
{
    /// <summary>The reason that every refusal gives.</summary>
    public const string Reason =
        "This cluster is only observed: remove it from ObserveOnlyClusterFilters to allow changes.";

    /// <summary>The same during a pause.</summary>
    public const string Paused = "This cluster is paused: run 'ham4db resume' to allow changes.";

    /// <summary>Whether the configuration applies the mode to the cluster with these names.</summary>
    public static bool Applies(Ham4DbOptions options, string name, string alias) =>
        ClusterFilters.Matches(options.ObserveOnlyClusterFilters, name, alias);

    /// <summary>Whether the mode applies to a cluster.</summary>
    public static bool Applies(Ham4DbOptions options, ClusterTopology topology) =>
        Explain(options, topology) is not null;

    /// <summary>Why the mode applies to a cluster; null if it does not.</summary>
    public static string? Explain(Ham4DbOptions options, ClusterTopology topology)
    {
        if (options.Pauses.Find(topology) is not null)
        {
            return Paused;
        }

        var isConfigured =
            options.ObserveOnlyClusterFilters.Count > 0
            && ClusterNames.Of(options, topology).AreChosenBy(options.ObserveOnlyClusterFilters);
        return isConfigured ? Reason : OtherManagers.Explain(topology);
    }
}
