using System.Collections.Concurrent;

namespace Ham4Db.Functions.Configuration;

/// <summary>The pauses that agents have shown this process. An agent speaks only for the cluster of its own server.</summary>
internal sealed class KnownPauses
{
    private readonly ConcurrentDictionary<InstanceKey, ClusterPause> _latest = new();
    private TaskCompletionSource _changed = NewSignal();

    public KnownPauses() => First = _changed.Task;

    /// <summary>Completes when an agent first shows one.</summary>
    public Task First { get; }

    /// <summary>No agent has ever shown one.</summary>
    public bool IsEmpty => _latest.IsEmpty;

    /// <summary>Completes when an agent next shows a newer one.</summary>
    public Task Changed => Volatile.Read(ref _changed).Task;

    public void Note(InstanceKey server, ClusterPause pause)
    {
        var key = Plain(server);
        if (_latest.GetValueOrDefault(key)?.Serial >= pause.Serial)
        {
            return;
        }

        _latest.AddOrUpdate(key, pause, (_, known) => known.Serial >= pause.Serial ? known : pause);
        Interlocked.Exchange(ref _changed, NewSignal()).SetResult();
    }

    /// <summary>The latest start or end of a pause among these servers; null for none.</summary>
    public ClusterPause? FindLatest(IEnumerable<InstanceKey> servers) =>
        IsEmpty
            ? null
            : servers.Select(key => _latest.GetValueOrDefault(Plain(key))).MaxBy(pause => pause?.Serial ?? 0);

    /// <summary>The pause of the cluster that has these servers; null if it is not paused.</summary>
    public ClusterPause? Find(IEnumerable<InstanceKey> servers) =>
        FindLatest(servers) is { IsActive: true } pause ? pause : null;

    /// <inheritdoc cref="Find(IEnumerable{InstanceKey})"/>
    public ClusterPause? Find(ClusterTopology topology) => IsEmpty ? null : Find(topology.Members.Keys);

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private static InstanceKey Plain(InstanceKey key) => key with { Host = key.Host.ToLowerInvariant() };
}
