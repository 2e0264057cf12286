using System.Collections.Concurrent;

namespace Ham4Db.Functions.Fleet;

/// <summary>When this manager last did anything that could renew each primary's write lease.</summary>
public sealed class LeaseRequests(TimeProvider time)
{
    // An earlier process may have renewed a lease until this one started.
    private readonly long _startedAt = time.GetTimestamp();
    private readonly ConcurrentDictionary<string, long> _latest = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Records a request. Call it before deciding, so that no renewal is newer than its record.</summary>
    public void Note(InstanceKey primary)
    {
        var now = time.GetTimestamp();
        _latest.AddOrUpdate(primary.ToString(), now, (_, known) => Math.Max(known, now));
    }

    /// <summary>The time since the latest request for a primary.</summary>
    public TimeSpan SilenceOf(string primary) => time.GetElapsedTime(_latest.GetValueOrDefault(primary, _startedAt));
}
