using Ham4Db.Core.Health;

namespace Ham4Db.Functions.Decisions;

/// <summary>A verdict that webhooks are to be told of.</summary>
/// <param name="State">The verdict.</param>
/// <param name="Event">The event that tells it.</param>
public sealed record HealthAnnouncement(HealthState State, HookEvent Event);
