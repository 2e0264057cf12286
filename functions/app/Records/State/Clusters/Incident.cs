namespace Ham4Db.Functions.Records;

/// <summary>A period of trouble in a cluster, to which all of its detections, recoveries and events belong.</summary>
/// <param name="Id">The same for every manager, also without the shared store.</param>
/// <param name="StartedAt">When the first detection or automatic recovery began (UTC).</param>
/// <param name="ActiveAt">When the latest one began or ended (UTC).</param>
public sealed record Incident(string Id, DateTimeOffset StartedAt, DateTimeOffset ActiveAt) : StoredRecord;
