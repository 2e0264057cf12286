namespace Ham4Db.Functions.Configuration;

/// <summary>What a cluster is called.</summary>
public static class ClusterAlias
{
    /// <summary>What somebody called it, else what its instances say (DetectClusterAliasQuery), the primary's word first; empty for nothing.</summary>
    public static string Suggested(ClusterTopology topology, ClusterState state) =>
        state.AliasOverride.Length > 0
            ? state.AliasOverride
            : topology
                .Members.Values.OrderBy(m => m.Key != topology.Primary?.Key)
                .ThenBy(m => !m.IsLastCheckValid)
                .ThenBy(m => m.Key)
                .Select(m => m.Snapshot.ClusterAlias)
                .FirstOrDefault(a => a.Length > 0)
                ?? "";

    /// <summary>The alias in force: the suggested one, else the one that ClusterNameToAlias gives the name or gave that of an earlier primary, else the name.</summary>
    public static string Choose(ClusterTopology topology, string name, Ham4DbOptions options)
    {
        if (topology.Alias.Length > 0)
        {
            return topology.Alias;
        }
        if (Configured(name, options) is { Length: > 0 } own)
        {
            return own;
        }
        if (topology.FormerAlias.Length > 0)
        {
            return topology.FormerAlias;
        }
        // A primary that changed without a recovery of ours is still among the members.
        return topology
            .Members.Keys.Select(key => Configured(key.ToString(), options))
            .FirstOrDefault(alias => alias.Length > 0)
            ?? name;
    }

    /// <summary>The alias that ClusterNameToAlias gives a name; empty for none.</summary>
    public static string Configured(string name, Ham4DbOptions options) =>
        options.ClusterNameToAlias.FirstOrDefault(pair => Patterns.IsMatch(pair.Key, name)).Value ?? "";
}
