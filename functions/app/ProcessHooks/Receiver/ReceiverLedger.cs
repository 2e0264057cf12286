using System.Text.Json;
using Ham4Db.Functions.Webhooks.Events;

namespace Ham4Db.Functions.ProcessHooks.Receiver;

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

    /// <summary>Why the event's hooks failed; empty if they succeeded, and null if the event is new.</summary>
    public string? Find(HookEvent hook)
    {
        lock (_lock)
        {
            return _entries.Find(entry => entry.Id == hook.Id)?.Failure;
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

    public void Add(HookEvent hook, string failure)
    {
        var cluster = hook.Fields.ClusterId;
        var changesPrimary = hook.Point is HookPoint.PostPrimaryFailover or HookPoint.PostGracefulTakeover;
        lock (_lock)
        {
            _entries.Add(new Entry(hook.Id, cluster, hook.Fields.Epoch, hook.At, changesPrimary, failure));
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

    private Entry? LastChange(string clusterId) =>
        _entries.FindLast(entry => entry.ClusterId == clusterId && entry.ChangesPrimary);

    private sealed record Entry(
        string Id,
        string ClusterId,
        long? Epoch,
        DateTimeOffset At,
        bool ChangesPrimary,
        string Failure
    );
}
