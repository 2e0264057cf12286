using System.Collections.Concurrent;

namespace Ham4Db.Functions.Fleet;

/// <summary>
/// The primaries that are silent toward this process, and its second opinion on those that are silent toward other
/// managers. Both travel in the managers' heartbeats.
/// </summary>
public sealed class PrimarySuspicions(EngineRegistry engines, TimeProvider time)
{
    // A miss gives up the veto, and this process usually has to log in first.
    private static readonly TimeSpan PingTimeout = TimeSpan.FromSeconds(2);

    // A monitor renews its suspicion with every ping, so an older one belongs to a cluster that has moved or is gone.
    private static readonly TimeSpan Expiry = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<InstanceKey, (DateTimeOffset Since, DateTimeOffset Renewed)> _own = new();
    private volatile IReadOnlyDictionary<InstanceKey, bool> _opinions = new Dictionary<InstanceKey, bool>();
    private Task _checking = Task.CompletedTask;

    /// <summary>The monotonic time at which this process began to watch.</summary>
    public DateTimeOffset WatchingSince { get; } = time.GetSteadyNow();

    /// <summary>The primaries that are silent toward this process.</summary>
    public IReadOnlyList<SuspectedPrimary> Own
    {
        get
        {
            var now = time.GetSteadyNow();
            return
            [
                .. _own.Where(pair => now - pair.Value.Renewed < Expiry)
                    .Select(pair => new SuspectedPrimary(pair.Key, now - pair.Value.Since)),
            ];
        }
    }

    /// <summary>Records or renews that a primary has been silent since a monotonic time.</summary>
    public void Suspect(InstanceKey primary, DateTimeOffset since) => _own[primary] = (since, time.GetSteadyNow());

    /// <summary>Ends the suspicion of an instance, if there is one.</summary>
    public void Clear(InstanceKey key) => _own.TryRemove(key, out _);

    /// <summary>Adds this process's suspicions and opinions to its heartbeat.</summary>
    public ManagerRecord AddTo(ManagerRecord heartbeat)
    {
        var opinions = _opinions.ToLookup(opinion => opinion.Value, opinion => opinion.Key);
        return heartbeat with { Suspects = Own, Reaches = [.. opinions[true]], Misses = [.. opinions[false]] };
    }

    /// <summary>Starts pinging the suspects of other managers. The heartbeat must not wait for a silent server.</summary>
    public void BeginChecking(IEnumerable<ManagerRecord> others, CancellationToken cancellationToken)
    {
        if (_checking.IsCompleted)
        {
            var suspects = others.SelectMany(manager => manager.Suspects).Select(suspect => suspect.Key);
            _checking = CheckAsync([.. suspects.Distinct()], cancellationToken);
        }
    }

    private async Task CheckAsync(List<InstanceKey> suspects, CancellationToken cancellationToken)
    {
        var answers = await Task.WhenAll(
            suspects.Select(key => engines.For(key).PingAsync(key, PingTimeout, cancellationToken))
        );
        _opinions = suspects.Zip(answers).ToDictionary(pair => pair.First, pair => pair.Second.IsAlive);
    }
}
