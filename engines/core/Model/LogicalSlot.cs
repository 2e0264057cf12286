namespace Ham4Db.Core.Model;

/// <summary>A persistent, valid logical replication slot of a PostgreSQL server.</summary>
/// <param name="Name">The slot's name.</param>
/// <param name="Subscriber">The application name of the connected consumer; empty for none.</param>
/// <param name="IsFailover">On a primary, standbys are to synchronize it. On a standby, it is such a copy.</param>
public sealed record LogicalSlot(string Name, string Subscriber, bool IsFailover);
