namespace Ham4Db.Functions.Publishing;

/// <summary>A node as it was read.</summary>
/// <param name="Value">Its data.</param>
/// <param name="ModifiedIn">The transaction that last changed it.</param>
/// <param name="Version">The number of changes since it was created.</param>
internal sealed record ZooKeeperNode(string Value, long ModifiedIn, int Version);
