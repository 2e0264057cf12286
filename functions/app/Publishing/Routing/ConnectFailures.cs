using System.Collections.Concurrent;

namespace Ham4Db.Functions.Publishing;

/// <summary>A router's counters for one server. They start again when the router does.</summary>
/// <param name="Failed">Rises when it cannot connect to the server for a client.</param>
/// <param name="Answered">Rises when the server responds to it.</param>
internal sealed record ConnectCounts(long Failed, long Answered);

/// <summary>
/// Tells from a router's counters that its clients do not reach the primary, as behind a firewall. A health check
/// would not wait for clients, but MySQL blocks a host that keeps connecting without logging in.
/// </summary>
internal sealed class ConnectFailures(TimeProvider time)
{
    private static readonly TimeSpan Lasting = TimeSpan.FromSeconds(5);

    // A single client fails once in each connect timeout.
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(6);

    private readonly ConcurrentDictionary<string, Reading> _readings = new(StringComparer.Ordinal);

    /// <summary>Records a router's counters for the primary.</summary>
    /// <returns>Whether connections have kept failing for some time, and no client has had a response meanwhile.</returns>
    public bool Note(string routerId, InstanceKey primary, ConnectCounts? counts)
    {
        if (counts is null)
        {
            return false;
        }

        var now = time.GetTimestamp();
        var reading = new Reading(primary, counts, Streak: null);
        if (_readings.TryGetValue(routerId, out var last) && last.Primary == primary && IsUnanswered(last.Counts))
        {
            var streak =
                last.Streak is { } known && time.GetElapsedTime(known.Last) < LongestPause ? last.Streak : null;
            reading = reading with
            {
                Streak = counts.Failed > last.Counts.Failed ? (streak?.First ?? now, now) : streak,
            };
        }

        _readings[routerId] = reading;
        return reading.Streak is var (first, latest) && time.GetElapsedTime(first, latest) >= Lasting;

        bool IsUnanswered(ConnectCounts before) => counts.Answered == before.Answered;
    }

    private sealed record Reading(InstanceKey Primary, ConnectCounts Counts, (long First, long Last)? Streak);
}
