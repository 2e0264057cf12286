using Ham4Db.Core.Ports;

namespace Ham4Db.Functions.Decisions;

/// <summary>
/// The only code that gives a replica another source, for failovers, rejoins, rebuilds and operations. An analyzer
/// rejects the call anywhere else. Replication is left stopped, because each caller decides how long a start may take.
/// </summary>
internal static class Repointing
{
    /// <summary>Stops a replica, and changes its role and its source.</summary>
    /// <exception cref="InstanceOperationException">The server refuses, or the change would discard its only copy of a commit.</exception>
    public static async Task RunAsync(
        IInstanceSession replica,
        SourceChange change,
        CancellationToken cancellationToken
    )
    {
        if (change.StopsFirst)
        {
            await replica.StopReplicationAsync(change.StopDeadline ?? cancellationToken);
        }

        var options = change.FindOptionsAsync is { } findAsync ? await findAsync() : change.Options;

        // A restart can connect the replica at any time after the change, so it needs its role before.
        if (change.Acknowledges is { } acknowledges)
        {
            await replica.SetSemiSyncReplicaAsync(acknowledges, cancellationToken);
        }

        // This comes second, so that one of the two sides always shows that the server was semi-synchronous.
        if (change.DisablesSourceSide)
        {
            await replica.SetSemiSyncSourceAsync(enabled: false, cancellationToken);
        }

#pragma warning disable RS0030 // This is the call that the ban leaves.
        await replica.RepointAsync(change.Source, options, cancellationToken);
#pragma warning restore RS0030
    }
}

/// <summary>A replica's new source, and how the replica follows it.</summary>
/// <param name="Source">The new source.</param>
internal sealed record SourceChange(InstanceKey Source)
{
    /// <summary>The position and the connection settings. The default uses GTIDs and keeps the settings.</summary>
    public RepointOptions Options { get; init; } = new();

    /// <summary>Replaces <see cref="Options"/> where they depend on the replica's final position.</summary>
    public Func<Task<RepointOptions>>? FindOptionsAsync { get; init; }

    /// <summary>Whether the replica acknowledges commits from now on; null leaves that as it is.</summary>
    public bool? Acknowledges { get; init; }

    /// <summary>The server was a primary, so its applier would otherwise wait for replicas of its own.</summary>
    public bool DisablesSourceSide { get; init; }

    /// <summary>False if the caller has stopped replication, or if it need not be stopped.</summary>
    public bool StopsFirst { get; init; } = true;

    /// <summary>Gives up the stop, which a client's lock can hold up. Nothing else has been changed by then.</summary>
    public CancellationToken? StopDeadline { get; init; }
}
