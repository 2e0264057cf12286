using Ham4Db.Core.Model;

namespace Ham4Db.Core.Ports;

/// <summary>The timer with which a primary's agent ends a write stop. It throws like <see cref="IInstanceControl"/>.</summary>
public interface IWriteStopTimer
{
    /// <summary>A ticket for one write stop; null if the server has no running agent with a timer. It changes nothing.</summary>
    Task<long?> RequestTicketAsync(InstanceKey primary, CancellationToken cancellationToken);

    /// <summary>Has the agent reopen the primary after <paramref name="limit"/>.</summary>
    Task StartAsync(WriteStopOrder order, TimeSpan limit, CancellationToken cancellationToken);

    /// <summary>Returns only if the agent has not reopened the primary, and will not.</summary>
    Task CancelAsync(WriteStopOrder order, CancellationToken cancellationToken);
}
