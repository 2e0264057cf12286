using System.Collections.Concurrent;
using Ham4Db.Core.Model;
using Ham4Db.Engines.MySql.Connections;

namespace Ham4Db.Engines.MySql.Probing;

/// <summary>
/// Which scheduled events were on where they last ran. A replica says of all that it got by replication that they are off, also of those that somebody had
/// switched off; when an event was made and changed is the same everywhere, which is how it is known again.
/// </summary>
internal sealed class ScheduledEvents
{
    /// <summary>Lists the events that the account may see.</summary>
    public const string List = """
        SELECT EVENT_SCHEMA AS in_schema, EVENT_NAME AS name, DEFINER AS definer, STATUS AS status, UNIX_TIMESTAMP(CREATED) AS created, UNIX_TIMESTAMP(LAST_ALTERED) AS altered
        FROM information_schema.EVENTS
        """;

    /// <summary>Says what the scheduler is waiting for: whoever may not see events can see that there are some.</summary>
    public const string Scheduler = "SELECT STATE FROM information_schema.PROCESSLIST WHERE USER = 'event_scheduler'";

    // The list is part of the member's row, whose size is limited.
    private const int MaxStored = 1000;

    private readonly ConcurrentDictionary<
        (string Schema, string Name, string Created),
        (string Altered, string AlteredByUs, bool IsOn)
    > _known = new();

    /// <summary>Whether a server runs events and shows us none.</summary>
    public static bool AreHidden(ResultTable? events, ResultTable? scheduler) =>
        events is { Count: 0 } && scheduler is { Count: > 0 } && scheduler.At(0, 0) is "Waiting for next activation";

    /// <summary>Takes what a server tells of its own events. What came there by replication says nothing.</summary>
    public void Learn(ResultTable events)
    {
        foreach (var next in Read(events))
        {
            // A former primary that returns has an older version, which would hide the one that the replicas have.
            if (!next.IsFromSource && WasOn(next) != next.IsOn)
            {
                _known[(next.Schema, next.Name, next.Created)] = (next.Altered, next.Altered, next.IsOn);
            }
        }
    }

    /// <summary>Takes it that we have switched events off on one server, as on a replica, which counts as a change there.</summary>
    public void Follow(IEnumerable<ScheduledEvent> paused)
    {
        foreach (var next in paused)
        {
            if (next.IsFromSource && _known.TryGetValue((next.Schema, next.Name, next.Created), out var known))
            {
                _known[(next.Schema, next.Name, next.Created)] = (known.Altered, next.Altered, known.IsOn);
            }
        }
    }

    /// <summary>Whether an event was on where it last ran; null when it was not seen there since it was changed.</summary>
    public bool? WasOn(ScheduledEvent one) =>
        _known.TryGetValue((one.Schema, one.Name, one.Created), out var known)
        && (one.IsNoNewerThan(known.Altered) || known.AlteredByUs == one.Altered)
            ? known.IsOn
            : null;

    /// <summary>The states of a primary's events, for other processes; null if it has none.</summary>
    public IReadOnlyList<KnownEvent>? Describe(ResultTable? events, bool wereSwitched) =>
        events is { Count: > 0 } ? [.. Read(events).Take(MaxStored).Select(one => Describe(one, wereSwitched))] : null;

    /// <summary>Reads the answer to <see cref="List"/>.</summary>
    public static IEnumerable<ScheduledEvent> Read(ResultTable events) =>
        Enumerable
            .Range(0, events.Count)
            .Select(row =>
            {
                string Text(string column) => events.Find(row, column) ?? "";
                return new ScheduledEvent(
                    Text("in_schema"),
                    Text("name"),
                    Text("definer"),
                    Text("status"),
                    Text("created"),
                    Text("altered")
                );
            });

    // A fence alters an event on one server only, so the replicas still have the version that was learned.
    private KnownEvent Describe(ScheduledEvent one, bool wereSwitched) =>
        wereSwitched
        && one.IsFromSource
        && _known.TryGetValue((one.Schema, one.Name, one.Created), out var known)
        && WasOn(one) is not null
            ? new(one.Id, known.Altered, known.IsOn) { IsPaused = known.IsOn }
            : new(one.Id, one.Altered, one.IsFromSource ? null : one.IsOn);
}
