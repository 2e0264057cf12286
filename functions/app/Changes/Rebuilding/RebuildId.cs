namespace Ham4Db.Functions.Changes;

/// <summary>Names a rebuild.</summary>
/// <param name="ClusterId">Its cluster.</param>
/// <param name="Uid">The rebuild.</param>
/// <param name="Generation">The generation of the cluster's entity.</param>
public sealed record RebuildId(string ClusterId, string Uid, int Generation = 0);
