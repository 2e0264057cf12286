using Ham4Db.Core.Ports;

namespace Ham4Db.Functions.Decisions;

/// <summary>The only code that makes a server writable or read-only. An analyzer rejects the call anywhere else.</summary>
internal static class WriteAccess
{
    /// <summary>Gives a server the durability that its commits need, and only then lets it accept writes.</summary>
    /// <param name="server">The server, under the cluster's lock.</param>
    /// <param name="grant">What must hold before the first commit.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="InstanceOperationException">The server refuses, or the locks were lost.</exception>
    public static Task GrantAsync(EpochSession server, WriteGrant grant, CancellationToken cancellationToken) =>
        server.FollowUpAsync(session => GrantAsync(session, grant, cancellationToken), cancellationToken);

    /// <summary>Makes a server read-only.</summary>
    public static Task RevokeAsync(IInstanceSession session, CancellationToken cancellationToken) =>
        SetAsync(session, readOnly: true, cancellationToken);

    private static async Task GrantAsync(
        IInstanceSession session,
        WriteGrant grant,
        CancellationToken cancellationToken
    )
    {
        if (grant.MayStepDown)
        {
            session.ExpectSwitchover();
        }
        await grant.Commits.ApplyAsync(session, cancellationToken);

        // If this process dies now, the next one finds a candidate without a source that has its durability.
        if (grant.ResetsReplication)
        {
            await session.ResetReplicationAsync(cancellationToken);
        }

        if (grant.EnsureLocksAsync is { } ensureLocksAsync)
        {
            await ensureLocksAsync(cancellationToken);
        }

        await SetAsync(session, readOnly: false, cancellationToken);
    }

#pragma warning disable RS0030 // This is the call that the ban leaves.
    private static Task SetAsync(IInstanceSession session, bool readOnly, CancellationToken cancellationToken) =>
        session.SetReadOnlyAsync(readOnly, cancellationToken);
#pragma warning restore RS0030
}

/// <summary>The conditions under which a server is made writable.</summary>
/// <param name="Commits">What its commits wait for.</param>
/// <param name="EnsureLocksAsync">
/// Throws unless the locks on a majority are still held; null where the caller has just proven its locks, and for an
/// operator's command, which needs no majority.
/// </param>
internal sealed record WriteGrant(CommitSettings Commits, Func<CancellationToken, Task>? EnsureLocksAsync)
{
    /// <summary>The server is promoted, and forgets its source.</summary>
    public bool ResetsReplication { get; init; }

    /// <summary>A late switchover may take the role of this openGauss primary, which must then not take it back by force.</summary>
    public bool MayStepDown { get; init; }
}
