using Ham4Db.Core.Model;
using Ham4Db.Core.Protection;

namespace Ham4Db.Core.Ports;

/// <summary>
/// Starts, stops and builds whole instances by a program on their hosts. Throws <see cref="InstanceUnreachableException"/> when that program cannot be reached
/// and <see cref="InstanceOperationException"/> when it refuses or fails.
/// </summary>
public interface IInstanceControl
{
    /// <summary>Carries a command out. One order does this once: asked again, also by another process, it waits for what was begun.</summary>
    /// <param name="key">The instance.</param>
    /// <param name="command">What is done.</param>
    /// <param name="order">On whose behalf, and how.</param>
    /// <param name="cancellationToken">Gives up; what was begun goes on.</param>
    Task RunAsync(InstanceKey key, InstanceCommand command, ControlOrder order, CancellationToken cancellationToken);

    /// <summary>The epoch below which the agent of an instance is known to refuse orders. It makes no call.</summary>
    long EpochOf(InstanceKey key);

    /// <summary>Has the agent of a primary apply the fault of a drill.</summary>
    Task StrikeAsync(DrillOrder order, CancellationToken cancellationToken);

    /// <summary>The file systems of an instance's data and logs; empty if it has no agent that reports them.</summary>
    Task<IReadOnlyList<DiskUsage>> ReadDisksAsync(InstanceKey key, CancellationToken cancellationToken);

    /// <summary>Which server the agent of an instance manages, and how that server starts; null if it has no agent.</summary>
    Task<AgentFindings?> InspectSetupAsync(InstanceKey key, CancellationToken cancellationToken) =>
        Task.FromResult<AgentFindings?>(null);
}
