using System.Collections.Concurrent;
using Ham4Db.Agents;

namespace Ham4Db.Functions.Fleet;

/// <summary>
/// The agents that have found out that they do not manage the server at their address. They are not stored, because
/// the real agent of that server can have the same ID.
/// </summary>
public sealed class MisdirectedAgents(TimeProvider time)
{
    private const int MaxCount = 1000;
    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<string, Entry> _entries = new(StringComparer.Ordinal);

    /// <summary>Takes a heartbeat in.</summary>
    public void Hear(AgentReport report, string problem)
    {
        foreach (var expired in _entries.Where(entry => !IsCurrent(entry.Value)))
        {
            _entries.TryRemove(expired);
        }

        if (_entries.Count < MaxCount)
        {
            var lifetime = (TimeSpan.FromSeconds(report.IntervalSeconds) * 2) + Delay;
            _entries[report.Id] = new(AgentFailures.Clean(problem), time.GetTimestamp(), lifetime);
        }
    }

    /// <summary>The problem of an agent that uses this ID; null if there is none.</summary>
    public string? Find(string id) =>
        _entries.TryGetValue(id, out var entry) && IsCurrent(entry) ? entry.Problem : null;

    private bool IsCurrent(Entry entry) => time.GetElapsedTime(entry.At) < entry.Lifetime;

    private sealed record Entry(string Problem, long At, TimeSpan Lifetime);
}
