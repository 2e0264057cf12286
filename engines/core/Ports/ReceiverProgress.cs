using Ham4Db.Core.Model;

namespace Ham4Db.Core.Ports;

/// <summary>What a connected replica has heard of its source.</summary>
/// <param name="Replica">The replica.</param>
/// <param name="Mark">Changes with every event and heartbeat that arrives. It is only compared, so that no server's clock counts.</param>
/// <param name="HeartbeatPeriod">The longest that a living source is silent; null where that is not known.</param>
public sealed record ReceiverProgress(InstanceKey Replica, string Mark, TimeSpan? HeartbeatPeriod);
