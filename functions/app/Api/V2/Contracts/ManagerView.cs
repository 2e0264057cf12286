namespace Ham4Db.Functions.Api.V2.Contracts;

/// <summary>A manager that shares the store with others.</summary>
/// <param name="Name">Its name; it has another one after each start.</param>
/// <param name="Address">Where it serves.</param>
/// <param name="IsLead">It does what is to be done once: tells webhooks, publishes primaries, keeps the store in order.</param>
/// <param name="Version">Its version.</param>
/// <param name="StartedAt">When it started.</param>
/// <param name="SeesLess">It could not reach some databases lately, and left them to others.</param>
internal sealed record ManagerView(string Name, string Address, bool IsLead, string Version, DateTimeOffset StartedAt, bool SeesLess);
