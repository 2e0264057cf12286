using System.Globalization;

namespace Ham4Db.Core.Model;

/// <summary>Whether a scheduled event was enabled on a primary. Replicas show every event as disabled.</summary>
/// <param name="Id">A hash of its schema, name and creation time, which are the same on every server.</param>
/// <param name="Altered">When it was last altered. The state does not apply to a later version.</param>
/// <param name="IsEnabled">Null if the server shows it as disabled for replicas.</param>
public sealed record KnownEvent(string Id, string Altered, bool? IsEnabled)
{
    /// <summary>It should be enabled, and the server still has it disabled as on a replica.</summary>
    public bool IsPaused { get; init; }

    /// <summary>Whether a version of an event is the same as another, or older.</summary>
    public static bool IsNoNewer(string version, string other) =>
        decimal.TryParse(version, CultureInfo.InvariantCulture, out var first)
        && decimal.TryParse(other, CultureInfo.InvariantCulture, out var second)
        && first <= second;

    /// <summary>The states that the members know, those of the latest versions first.</summary>
    public static IReadOnlyList<KnownEvent> Collect(IEnumerable<InstanceSnapshot> members) =>
        [
            .. members
                .OrderByDescending(member => member.SeenAt)
                .SelectMany(member => member.ScheduledEvents ?? [])
                .Where(known => known.IsEnabled is not null)
                .OrderByDescending(known =>
                    decimal.TryParse(known.Altered, CultureInfo.InvariantCulture, out var version) ? version : 0
                ),
        ];

    /// <summary>Whether a primary has an event disabled that was enabled where it last ran.</summary>
    public static bool AreAnyPaused(InstanceSnapshot primary, IEnumerable<InstanceSnapshot> members)
    {
        if (
            primary.ScheduledEvents is not { } events
            || events.All(own => own is { IsEnabled: not null, IsPaused: false })
        )
        {
            return false;
        }

        var known = Collect(members).ToLookup(one => one.Id);
        return events.Any(own => own.IsPaused || (own.IsEnabled is null && WasEnabled(own)));

        bool WasEnabled(KnownEvent own) =>
            known[own.Id].FirstOrDefault() is { IsEnabled: true } last && IsNoNewer(own.Altered, last.Altered);
    }

    /// <summary>The events of a server after a probe.</summary>
    /// <remarks>A former primary keeps its list, because its successor may fail before it has enabled them.</remarks>
    public static IReadOnlyList<KnownEvent>? After(InstanceSnapshot before, InstanceSnapshot seen)
    {
        if (seen is { IsReplica: true, ScheduledEvents: null })
        {
            return before.ScheduledEvents?.Any(known => known.IsPaused) == true
                ? [.. before.ScheduledEvents.Select(known => known with { IsPaused = false })]
                : before.ScheduledEvents;
        }

        // A replica has received the later versions that other primaries made.
        var earlier = before.IsReplica ? before.ScheduledEvents?.Where(IsCurrent).ToList() : before.ScheduledEvents;
        return Merge(earlier, seen.ScheduledEvents);

        bool IsCurrent(KnownEvent known) =>
            seen.ScheduledEvents?.Any(now => now.Id == known.Id && IsNoNewer(now.Altered, known.Altered)) == true;
    }

    // The events that a fence has disabled since keep their earlier state.
    private static IReadOnlyList<KnownEvent>? Merge(IReadOnlyList<KnownEvent>? earlier, IReadOnlyList<KnownEvent>? seen)
    {
        if (earlier is null || seen is null)
        {
            return seen;
        }

        var byId = earlier.ToLookup(known => known.Id);
        return [.. seen.Select(known => known.IsEnabled is null ? Recall(known) : known)];

        KnownEvent Recall(KnownEvent unknown)
        {
            var before = byId[unknown.Id].FirstOrDefault(unknown);
            return before with { IsPaused = before.IsEnabled == true && IsNoNewer(unknown.Altered, before.Altered) };
        }
    }
}
