using System.Collections.Concurrent;

namespace Ham4Db.Functions.Publishing;

/// <summary>Finds the members that respond to the manager, but keep failing a router's own checks.</summary>
internal sealed class FailedChecks(TimeProvider time)
{
    // Manager and router notice a server's failure and its return at different times.
    private static readonly TimeSpan Lasting = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<string, Dictionary<InstanceKey, long>> _since = new(StringComparer.Ordinal);

    /// <summary>Records which members fail now.</summary>
    /// <param name="status">What is stored about the router, possibly by another manager.</param>
    /// <param name="failing">The members that respond to the manager, and fail the router's check.</param>
    /// <returns>Those that have failed for some time.</returns>
    public List<InstanceKey> Note(RouterStatus status, IEnumerable<InstanceKey> failing)
    {
        var before = _since.GetValueOrDefault(status.Id) ?? [];
        var since = failing.ToDictionary(key => key, key => before.GetValueOrDefault(key, time.GetTimestamp()));
        _since[status.Id] = since;
        var reported = status.Missing.Split(' ');
        return
        [
            .. since
                .Keys.Where(key => reported.Contains($"{key}") || time.GetElapsedTime(since[key]) >= Lasting)
                .Order(),
        ];
    }
}
