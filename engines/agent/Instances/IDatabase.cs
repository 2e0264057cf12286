using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.Instances;

/// <summary>The instance beside this agent, by its engine's own programs.</summary>
internal interface IDatabase
{
    /// <summary>Whether the data directory can be marked so that the server starts only as a standby.</summary>
    bool CanDemote { get; }

    /// <summary>Whether the agent can keep the server from running as a primary.</summary>
    bool CanFence { get; }

    /// <summary>Other directories that the server writes to, absolute or relative to the data directory.</summary>
    IReadOnlyList<string> StorageFolders => ["pg_wal", "pg_xlog", "base"];

    /// <summary>What can be known of it now; never throws for a database that is down or hung.</summary>
    Task<Instance> DescribeAsync(bool members, CancellationToken cancellationToken);

    /// <summary>Reads the identity of the data directory afresh; never throws for a database that is down or damaged.</summary>
    Task<DataIdentity> IdentifyAsync(CancellationToken cancellationToken);

    /// <summary>Tests whether the server could start with its current files; null if that is unknown.</summary>
    Task<NextStart?> CheckStartAsync(DescribeRequest request, CancellationToken cancellationToken) =>
        Task.FromResult<NextStart?>(null);

    /// <summary>What the cluster's protection depends on, for a server that answers; null if that is unknown.</summary>
    Task<Setup?> InspectSetupAsync(CancellationToken cancellationToken);

    /// <summary>Why a request cannot be taken, without looking at the database; null when it can.</summary>
    Refusal? Check(ActRequest request);

    /// <summary>Does it. Doing it again after it was done, or was interrupted anywhere, is right.</summary>
    /// <exception cref="ActionFailedException">It failed; the message says at what.</exception>
    Task ActAsync(ActRequest request, IActionProgress progress, CancellationToken cancellationToken);

    /// <summary>What it has in its log from a place on, while it is down; null where this engine's log cannot be read.</summary>
    /// <exception cref="ActionFailedException">It runs, or its log cannot be read.</exception>
    Task<LogPart?> ReadLogAsync(uint timeline, ulong from, CancellationToken cancellationToken);

    /// <summary>Ends it without waiting for its clients.</summary>
    /// <exception cref="ActionFailedException">It still runs.</exception>
    Task StopHardAsync(CancellationToken cancellationToken);

    /// <summary>Ends the read-only mode in which a switchover has put a primary.</summary>
    /// <exception cref="ActionFailedException">The server did not respond, or refused.</exception>
    Task AllowWritesAsync(CancellationToken cancellationToken);

    /// <summary>The source that the server follows.</summary>
    /// <exception cref="ActionFailedException">The server did not say.</exception>
    Task<FollowedSource> ReadSourceAsync(CancellationToken cancellationToken);

    /// <summary>Whether a server process is known to refuse writes after its start.</summary>
    bool StartsReadOnly(int pid);

    /// <summary>Keeps a suspended primary from restarting as a primary while the agent is down, if the engine can.</summary>
    void BlockRestart();

    /// <summary>Undoes <see cref="BlockRestart"/>.</summary>
    Task UnblockRestartAsync(IActionProgress progress, CancellationToken cancellationToken);

    /// <summary>Kills a suspended primary that was replaced, and leaves it ready for its rejoin.</summary>
    Task RetireAsync(IActionProgress progress, CancellationToken cancellationToken);
}
