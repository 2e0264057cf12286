namespace Ham4Db.Topologies;

/// <summary>What the servers of a topology need beyond their usual settings to be a protected cluster.</summary>
public static class ProtectedSettings
{
    // A former MySQL primary that has diverged is rebuilt with it.
    private const string ClonePlugin = "plugin-load-add=mysql_clone.so";

    // Commits wait for the longest time that the server allows.
    private static readonly IReadOnlyList<string> Durable =
    [
        "sync-binlog=1",
        "innodb-flush-log-at-trx-commit=1",
        $"loose-rpl-semi-sync-master-timeout={uint.MaxValue}",
        $"loose-rpl-semi-sync-source-timeout={uint.MaxValue}",
    ];

    /// <summary>The value of <see cref="TopologyOptions.ExtraSettings"/>.</summary>
    public static Dictionary<int, IReadOnlyList<string>> Of(ServerFlavor flavor, TopologyLayout layout) =>
        Enumerable.Range(0, layout.SourceOf.Count).ToDictionary(index => index, _ => Of(flavor));

    /// <summary>The lines for one server.</summary>
    public static IReadOnlyList<string> Of(ServerFlavor flavor) =>
        flavor.IsMariaDb ? Durable : [.. Durable, ClonePlugin];
}
