using Ham4Db.Core.Model;

namespace Ham4Db.Core.Planning;

/// <summary>What a manager has observed since a primary stopped answering it.</summary>
public sealed record PrimaryOutage : StoredRecord
{
    /// <summary>For how long neither the manager nor a replica has heard from it, by a monotonic clock.</summary>
    public TimeSpan Duration { get; init; }

    /// <summary>
    /// The server process is gone: its host refuses connections, and its replicas lost theirs at the same moment. A
    /// firewall that rejects packets also refuses connections, but the replicas notice it only later.
    /// </summary>
    public bool IsProcessDown { get; init; }

    /// <summary>Its agent confirms that the process is gone, and no other manager can be replacing it unnoticed.</summary>
    public bool IsConfirmedDown { get; init; }

    /// <summary>The server announced a shutdown, or said that it is starting or recovering.</summary>
    public bool IsRestarting { get; init; }

    /// <summary>The outage began before this manager watched the server, so the manager may have missed such an announcement.</summary>
    public bool BeganUnseen { get; init; }

    /// <summary>It may have run long after its last probe, so its settings may have changed since.</summary>
    public bool RanUnseen { get; init; }

    /// <summary>An agent stops the server when it is cut off, and the failover waits for that.</summary>
    public bool FencesItself { get; init; }

    /// <summary>The replicas that can renew its write lease, as its agent last named them.</summary>
    public IReadOnlyList<string> LeaseWitnesses { get; init; } = [];

    /// <summary>How many primaries in the fleet went silent together and still are, this one included.</summary>
    public int SilentPrimaries { get; init; } = 1;

    /// <summary>Other primaries shared this outage. The last one to return needs as much time as they did.</summary>
    public bool WasShared { get; init; }

    /// <summary>The other managers that still reach the primary.</summary>
    public IReadOnlyList<string> ReachedBy { get; init; } = [];

    /// <summary>Another manager has not yet said whether it reaches the primary.</summary>
    public bool AwaitsManagers { get; init; }

    /// <summary>The process died without notice, so there is nothing to wait for.</summary>
    public bool IsKilled => IsProcessDown && !IsRestarting && !BeganUnseen;

    /// <summary>How long it was silent before its process was seen to be down, or until now.</summary>
    public TimeSpan Silence { get; init; }
}
