namespace Ham4Db.Functions.Records;

/// <summary>How long an HTTP request may wait for an operation on this host.</summary>
/// <param name="Longest">Null for no limit.</param>
public sealed record RequestLimit(TimeSpan? Longest);
