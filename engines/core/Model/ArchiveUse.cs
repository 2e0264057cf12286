namespace Ham4Db.Core.Model;

/// <summary>How a PostgreSQL primary archives its WAL.</summary>
/// <param name="CanBypass">The manager can keep standbys from reading the archive.</param>
/// <param name="Period">archive_timeout; zero if only full segments are archived, or none.</param>
/// <param name="UntilNextSegment">An estimate of the time until archive_timeout ends the current segment.</param>
public sealed record ArchiveUse(bool CanBypass, TimeSpan Period, TimeSpan UntilNextSegment);
