namespace Ham4Db.Functions.Records;

/// <summary>The measurements of an instance, as its monitor stored them for another process.</summary>
/// <param name="At">When they were stored (UTC).</param>
/// <param name="Points">The last hour, oldest first.</param>
public sealed record PublishedMeasurements(DateTimeOffset At, IReadOnlyList<MeasuredSpan> Points);
