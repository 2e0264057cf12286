namespace Ham4Db.Functions.Records;

/// <summary>A primary that does not answer the manager that monitors it.</summary>
/// <param name="Key">The primary.</param>
/// <param name="SilentFor">For how long, when the manager wrote this. A duration needs no common clock.</param>
public sealed record SuspectedPrimary(InstanceKey Key, TimeSpan SilentFor);
