namespace Ham4Db.Functions.Records;

/// <summary>A certificate of a manager whose renewal is overdue.</summary>
/// <param name="Setting">The setting that names its file.</param>
/// <param name="ExpiresAt">When it expires (UTC).</param>
public sealed record ExpiringCertificate(string Setting, DateTimeOffset ExpiresAt);
