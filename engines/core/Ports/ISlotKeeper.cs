using Ham4Db.Core.Model;

namespace Ham4Db.Core.Ports;

/// <summary>Keeps the replication slots that must outlast a change of the primary. A late or repeated call does no harm.</summary>
public interface ISlotKeeper
{
    /// <summary>Creates, advances and drops the slots of one cluster. What a server refuses is logged, and left for the next call.</summary>
    /// <param name="primary">The primary.</param>
    /// <param name="members">All members, including those that are down.</param>
    /// <param name="reachable">The members that answered their latest probe.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    Task KeepAsync(
        InstanceKey primary,
        IReadOnlyList<InstanceKey> members,
        IReadOnlyList<InstanceKey> reachable,
        CancellationToken cancellationToken
    );
}
