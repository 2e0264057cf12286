using Ham4Db.Core.Model;

namespace Ham4Db.Core.Ports;

/// <summary>
/// Stops writes for a switchover by shutting the primary down through its agent. Methods that change something throw
/// <see cref="InstanceUnreachableException"/> or <see cref="InstanceOperationException"/>; the change may still happen then.
/// </summary>
public interface ICleanShutdown
{
    /// <summary>Whether an agent that supports a clean shutdown answers for the instance. Changes nothing.</summary>
    /// <exception cref="InstanceUnreachableException">The agent sends heartbeats but did not answer in time.</exception>
    Task<bool> IsAvailableAsync(InstanceKey key, CancellationToken cancellationToken);

    /// <summary>Tests whether the server could start again and log in to a source; null if the agent cannot tell. Changes nothing.</summary>
    Task<StartCheck?> CheckStartAsync(InstanceKey key, InstanceKey source, CancellationToken cancellationToken);

    /// <summary>Shortens the shutdown with a checkpoint. A checkpoint that the server refuses is not an error.</summary>
    Task PrepareAsync(InstanceKey key, SetBackOrder order, CancellationToken cancellationToken);

    /// <summary>
    /// Shuts the primary down so that it can start only as a standby. Any process may repeat the call. Only standbys that
    /// are streaming when it begins receive the remaining WAL.
    /// </summary>
    /// <returns>The final WAL set, including the shutdown checkpoint, as soon as that checkpoint is written.</returns>
    Task<string> ShutDownAsync(
        InstanceSnapshot old,
        SetBackOrder order,
        TimeSpan limit,
        CancellationToken cancellationToken
    );

    /// <summary>
    /// Undoes the shutdown at any stage: the server runs as a primary on the same timeline, with its settings unchanged.
    /// The agent refuses any later shutdown for the same order.
    /// </summary>
    Task ResumeAsync(InstanceKey key, SetBackOrder order, CancellationToken cancellationToken);
}
