namespace Ham4Db.Functions.Publishing;

/// <summary>Tells how much waits in the host's own queues.</summary>
public interface IHostQueues
{
    /// <summary>The queues; null where the host does not tell.</summary>
    IReadOnlyList<WorkQueue>? Read();

    /// <summary>Allows the host to keep its queues and orchestrations in memory while its disk cannot be written.</summary>
    /// <returns>Whether the host can do that.</returns>
    bool TryAllowMemory();

    /// <summary>Lets the host save them, and use its disk again.</summary>
    void SaveMemory();
}
