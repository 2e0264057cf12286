using Ham4Db.Core.Model;

namespace Ham4Db.Core.Ports;

/// <summary>One write stop, as the primary's agent knows it.</summary>
/// <param name="Primary">The server whose writes stop.</param>
/// <param name="Uid">The switchover.</param>
/// <param name="Epoch">Its epoch.</param>
/// <param name="Ticket">From <see cref="IWriteStopTimer.RequestTicketAsync"/>.</param>
public sealed record WriteStopOrder(InstanceKey Primary, string Uid, long Epoch, long Ticket);
