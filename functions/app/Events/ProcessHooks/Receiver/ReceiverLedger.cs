using System.Text.Json;

namespace Ham4Db.Functions.Events;

/// <summary>The events that a receiver has handled. A file keeps them across restarts.</summary>
internal sealed class ReceiverLedger
{
    private const int EventsPerCluster = 100;

    private readonly string _path;
    private readonly List<Entry> _entries;
    private readonly Lock _lock = new();

    public ReceiverLedger(string path)
    {
        _path = path;
        _entries = File.Exists(path) ? JsonSerializer.Deserialize<List<Entry>>(File.ReadAllBytes(path)) ?? [] : [];
    }

    /// <summary>Why the event's hooks failed; empty if they succeeded, and null if the event is new or is replayed after a failure.</summary>
    public string? Find(HookEvent hook)
    {
        lock (_lock)
        {
            var known = _entries.Find(entry => entry.Id == hook.Id);
            var isNewReplay = hook.Fields.ReplayedAt > (known?.ReplayedAt ?? DateTimeOffset.MinValue);
            return known is { Failure.Length: > 0 } && isNewReplay ? null : known?.Failure;
        }
    }

    /// <summary>
    /// Whether a later change of the primary has been handled. Epoch and time must agree, because epochs start again
    /// with a new store and clocks can be set back.
    /// </summary>
    public bool IsOutdated(HookEvent hook)
    {
        lock (_lock)
        {
            return LastChange(hook.Fields.ClusterId) is { } last && last.Epoch > hook.Fields.Epoch && last.At > hook.At;
        }
    }

    /// <summary>Whether the pre-hooks of a later recovery have fenced the primary that this event announces.</summary>
    public bool IsOvertaken(HookEvent hook)
    {
        lock (_lock)
        {
            return ChangesPrimary(hook)
                && _entries.Exists(entry =>
                    entry.ClusterId == hook.Fields.ClusterId
                    && entry.Fenced == hook.Successor
                    && entry.Epoch > hook.Fields.Epoch
                    && entry.At > hook.At
                );
        }
    }

    public void Add(HookEvent hook, string failure, bool hasFenced)
    {
        var cluster = hook.Fields.ClusterId;
        var added = new Entry(
            hook.Id,
            cluster,
            hook.Fields.Epoch,
            hook.At,
            ChangesPrimary(hook),
            failure,
            hook.Fields.ReplayedAt,
            hasFenced ? hook.Subject : null
        );
        lock (_lock)
        {
            _entries.RemoveAll(entry => entry.Id == hook.Id);
            _entries.Add(added);
            var last = LastChange(cluster);
            var old = _entries
                .Where(entry => entry.ClusterId == cluster && entry != last)
                .SkipLast(EventsPerCluster)
                .ToHashSet();
            _entries.RemoveAll(old.Contains);
            using (var file = File.Create(_path + ".new"))
            {
                JsonSerializer.Serialize(file, _entries);
                file.Flush(flushToDisk: true);
            }

            File.Move(_path + ".new", _path, overwrite: true);
        }
    }

    private static bool ChangesPrimary(HookEvent hook) =>
        hook.Point is HookPoint.PostPrimaryFailover or HookPoint.PostGracefulTakeover;

    private Entry? LastChange(string clusterId) =>
        _entries.FindLast(entry => entry.ClusterId == clusterId && entry.ChangesPrimary);

    private sealed record Entry(
        string Id,
        string ClusterId,
        long? Epoch,
        DateTimeOffset At,
        bool ChangesPrimary,
        string Failure,
        DateTimeOffset? ReplayedAt,
        string? Fenced
    );
}
