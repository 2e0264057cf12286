namespace Ham4Db.Election.Agents;

/// <summary>What a server is doing.</summary>
public enum ServerRole
{
    /// <summary>It does not respond.</summary>
    Down,

    /// <summary>It commits nothing and follows nobody. Every server starts like this.</summary>
    Inert,

    /// <summary>It is inert after an orderly shutdown as a primary.</summary>
    Restarted,

    /// <summary>It replicates, or tries to.</summary>
    Following,

    /// <summary>It is a primary whose clients cannot commit.</summary>
    Leading,

    /// <summary>It is a primary whose clients commit with the help of replicas.</summary>
    Open,

    /// <summary>Someone else has made it writable, so it must be sealed.</summary>
    Stray,

    /// <summary>It is inert, but has written on its own. Its log cannot be compared until it is rebuilt.</summary>
    Forked,
}

/// <summary>How an operator wants a replica to replicate. The agent keeps that across terms.</summary>
/// <param name="Source">The host and port of its source; null for whichever server is the primary.</param>
/// <param name="Receives">False if the operator has stopped its receiver.</param>
/// <param name="Applies">False if the operator has stopped its applier.</param>
public sealed record ReplicaRoute(string? Source = null, bool Receives = true, bool Applies = true)
{
    /// <summary>It follows the primary.</summary>
    public static ReplicaRoute Direct { get; } = new();
}

/// <summary>A server's state at one moment.</summary>
/// <param name="Role">What it is doing.</param>
/// <param name="Log">The end of everything that it has written or received; null while that is unknown.</param>
public sealed record ServerLook(ServerRole Role, Position? Log = null)
{
    /// <summary>The end of what it has applied, if it has more to apply; otherwise null.</summary>
    public Position? Backlog { get; init; }

    /// <summary>Changes whenever a follower may have lost what it had received. Null if that is always flushed to disk.</summary>
    public string? Retention { get; init; }

    /// <summary>A name that no other process of the server has.</summary>
    public string? Process { get; init; }

    /// <summary>How it is set up to replicate; null if its source has refused it.</summary>
    public ReplicaRoute? Route { get; init; }

    /// <summary>Whether someone else has set up its link, which then belongs to no term.</summary>
    public bool HasForeignLink { get; init; }

    /// <summary>Why a server that responds counts as down.</summary>
    public string? Problem { get; init; }

    /// <inheritdoc cref="Report.CannotFetch"/>
    public bool CannotFetch { get; init; }

    /// <inheritdoc cref="Report.NeedsRenewal"/>
    public bool NeedsRenewal { get; init; }
}

/// <summary>A primary's response to one of its followers.</summary>
/// <param name="Log">The end of its log, including commits that still wait for a replica.</param>
/// <param name="CanBeFollowed">False if the engine could not replicate from it, whatever the history says.</param>
/// <param name="IsOpen">Whether it accepts writes, so that enough other replicas have its log.</param>
public sealed record SourceLook(Position Log, bool CanBeFollowed, bool IsOpen = false);

/// <summary>
/// What the protocol needs from a database engine. Every method may be repeated, and throws if it fails. The server may
/// crash at any moment, and must then start inert. Except for a look and a seal, a method acts only on the server process
/// that the last look saw, because another process may have restored data.
/// </summary>
public interface IMemberServer
{
    /// <summary>Whether <see cref="RebuildAsync"/> works. Otherwise, a manager has to rebuild the server.</summary>
    bool CanRebuild => true;

    /// <summary>Reads the server's state, and lets an enrolled server that has restarted apply what it had received.</summary>
    Task<ServerLook> LookAsync(VoterState state);

    /// <summary>Makes every later start of the server inert. The running process keeps its role and its clients.</summary>
    Task EnrollAsync(VoterState state);

    /// <summary>Undoes <see cref="EnrollAsync"/>, and stores the server's present role in its ordinary settings.</summary>
    Task WithdrawAsync(VoterState state);

    /// <summary>
    /// Returns when the server can never again commit, acknowledge or receive anything under an earlier request, and no
    /// client can still see a commit succeed. A server that does not get there in time is killed.
    /// </summary>
    Task SealAsync();

    /// <summary>Lets the record's primary fetch this sealed server's log.</summary>
    Task DonateAsync(TermRecord record);

    /// <summary>Replicates from the record's donor, without acknowledging.</summary>
    Task FetchAsync(TermRecord record);

    /// <summary>Cuts the links of earlier terms, promotes the server, writes the term's marker and admits its followers.</summary>
    Task LeadAsync(TermRecord record);

    /// <summary>Whether enough of this term's acknowledgers have the primary's log, including the marker.</summary>
    Task<bool> IsReplicatedAsync(TermRecord record);

    /// <summary>Lets the primary's clients commit.</summary>
    Task OpenAsync(TermRecord record);

    /// <summary>Stops the primary's commits, and keeps its links.</summary>
    Task PauseAsync(TermRecord record);

    /// <summary>Asks the record's primary, in one session. Returns null unless it leads this term.</summary>
    Task<SourceLook?> AskSourceAsync(TermRecord record);

    /// <summary>
    /// Replicates from the record's primary over a link that no other term accepts, or from the route's source without
    /// acknowledging.
    /// </summary>
    Task FollowAsync(TermRecord record, ReplicaRoute route);

    /// <summary>Saves what only this server has, and replaces its data with the primary's. The server ends up inert.</summary>
    Task RebuildAsync(TermRecord record, CancellationToken cancellationToken);
}
