namespace Ham4Db.Faults.Tests.Workload;

/// <summary>A row that a server confirmed to be stored.</summary>
/// <param name="Id">Its number; each attempt has a new one.</param>
/// <param name="Table">Where it is.</param>
/// <param name="Server">The host of the server that said so.</param>
/// <param name="SentAt">When it was asked.</param>
/// <param name="At">When the answer came.</param>
internal sealed record Acknowledged(long Id, string Table, string Server, TimeSpan SentAt, TimeSpan At);
