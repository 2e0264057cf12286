namespace Ham4Db.Core.Model;

/// <summary>The settings of a server that applications would notice after a failover.</summary>
/// <param name="Values">The values by name; sizes are in bytes. A setting that the server lacks or hides is missing.</param>
/// <param name="PendingRestart">The settings whose change waits for a restart.</param>
public sealed record ServerSettings(IReadOnlyDictionary<string, string> Values, IReadOnlyList<string> PendingRestart);
