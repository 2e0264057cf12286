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

    private static readonly IReadOnlyList<string> InertStart =
    [
        "loose-skip-slave-start",
        "loose-skip-replica-start",
        "loose-rpl-semi-sync-slave-enabled=OFF",
        "loose-rpl-semi-sync-replica-enabled=OFF",
    ];

    /// <summary>Makes a running server start inert from now on, and gives its agent the privileges for elections.</summary>
    public static async Task AllowVotingAsync(DatabaseServer server)
    {
        await server.AddSettingsAsync(InertStart);
        await MySqlAgent.CreateAccountAsync(server, "ALL", " WITH GRANT OPTION");
    }

    /// <summary>The value of <see cref="TopologyOptions.ExtraSettings"/>.</summary>
    public static Dictionary<int, IReadOnlyList<string>> Of(ServerFlavor flavor, TopologyLayout layout) =>
        Enumerable.Range(0, layout.SourceOf.Count).ToDictionary(index => index, _ => Of(flavor));

    /// <summary>The lines for one server.</summary>
    public static IReadOnlyList<string> Of(ServerFlavor flavor) =>
        flavor.IsMariaDb ? Durable : [.. Durable, ClonePlugin];
}
