using Ham4Db.Core.Model;

namespace Ham4Db.Core.Ports;

/// <summary>The server whose data an agent is to replace. The agent compares its data directory with this.</summary>
/// <param name="Key">Its address.</param>
/// <param name="Snapshot">What the server last reported; null if it has never responded.</param>
/// <param name="IsRunning">It has responded just now.</param>
public sealed record ExpectedServer(InstanceKey Key, InstanceSnapshot? Snapshot, bool IsRunning);
