using Ham4Db.Core.Health;
using Ham4Db.Functions.State.Publishing;

namespace Ham4Db.Functions.Clusters;

/// <summary>A verdict that webhooks are to be told of.</summary>
/// <param name="State">The verdict.</param>
/// <param name="Event">The event that tells it.</param>
public sealed record HealthAnnouncement(HealthState State, HookEvent Event);
