namespace Ham4Db.Functions.Api;

/// <summary>A router that serves a cluster, as it was last read.</summary>
/// <param name="Name">Its product and the address of its administrative interface.</param>
/// <param name="State">Whether it follows the cluster.</param>
/// <param name="Primary">The server that it is to send writes to.</param>
/// <param name="Problem">What is wrong with it; null for nothing.</param>
/// <param name="Warning">What in its setup could do harm in a change of primary; null for nothing.</param>
internal sealed record RouterView(string Name, RouterState State, InstanceKey Primary, string? Problem, string? Warning)
{
    public static RouterView Of(string name, RouterStatus status, ClusterRoute route) =>
        new(
            name,
            StateOf(status, route),
            route.Primary,
            status.Problem.Length > 0 ? status.Problem : null,
            status.Warning.Length > 0 ? status.Warning : null
        );

    private static RouterState StateOf(RouterStatus status, ClusterRoute route) =>
        status switch
        {
            { HasNoWriter: true } => RouterState.NoWriter,
            { Problem.Length: > 0 } => RouterState.Faulty,
            // A router that was just assigned has the route's revision before it has been read.
            { Members.Length: 0 } => RouterState.Updating,
            _ => status.Revision == route.Revision ? RouterState.Following : RouterState.Updating,
        };
}

/// <summary>Whether a router follows its cluster.</summary>
internal enum RouterState
{
    /// <summary>It sends writes to the primary.</summary>
    Following,

    /// <summary>It has not yet confirmed the latest change.</summary>
    Updating,

    /// <summary>It cannot be updated, or could not follow a failover.</summary>
    Faulty,

    /// <summary>It sends writes nowhere.</summary>
    NoWriter,
}
