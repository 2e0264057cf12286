using System.Collections.Concurrent;
using Ham4Db.Core.Health;
using Ham4Db.Functions.Changes;

namespace Ham4Db.Functions.Monitoring;

/// <summary>
/// Opens a new connection to each member from time to time. Probes keep their connections, so they notice neither a
/// server that lets nobody in nor a revoked privilege. The results feed the health verdict and never start a recovery.
/// </summary>
public sealed class PeriodicAccessCheck(AccessChecks checks, TimeProvider time)
{
    private static readonly TimeSpan FirstDelay = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PrimaryInterval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ReplicaInterval = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(4);

    private readonly ConcurrentDictionary<InstanceKey, Result> _results = new();
    private readonly long _started = time.GetTimestamp();
    private Task _running = Task.CompletedTask;

    /// <summary>The checks that failed twice in a row, on members whose probes succeed.</summary>
    public IReadOnlyList<CheckLine> FailuresOf(ClusterTopology topology) =>
        [
            .. topology
                .Members.Values.Where(member => member.IsLastCheckValid)
                .Select(member => _results.GetValueOrDefault(member.Key))
                .Where(result => result is { Failures: >= 2 })
                .Select(result => result!.Line!),
        ];

    /// <summary>Whether the last two attempts to open a new connection to a member failed.</summary>
    public bool RefusesConnections(InstanceKey key) =>
        _results.GetValueOrDefault(key) is { Failures: >= 2, Line.Topic: CheckTopic.Connection };

    /// <summary>Starts the checks that are due, without waiting for them.</summary>
    public void Begin(ClusterTopology topology, CancellationToken cancellationToken)
    {
        if (!_running.IsCompleted || time.GetElapsedTime(_started) < FirstDelay)
        {
            return;
        }

        // A result from before an outage says nothing about the server after it.
        foreach (
            var key in _results.Keys.Where(key =>
                topology.Members.GetValueOrDefault(key) is not { IsLastCheckValid: true }
            )
        )
        {
            _results.TryRemove(key, out _);
        }

        var due = topology.Members.Values.Where(member => member.IsLastCheckValid && IsDue(member.Key, topology));
        _running = CheckAsync([.. due.Select(member => member.Key)], cancellationToken);
    }

    private bool IsDue(InstanceKey key, ClusterTopology topology)
    {
        if (!_results.TryGetValue(key, out var last))
        {
            return true;
        }

        var interval = last.Failures switch
        {
            1 => RetryInterval,
            0 when key != topology.Primary?.Key => ReplicaInterval,
            _ => PrimaryInterval,
        };
        return time.GetElapsedTime(last.At) >= interval;
    }

    private async Task CheckAsync(List<InstanceKey> keys, CancellationToken cancellationToken)
    {
        foreach (var key in keys)
        {
            var line = await checks.CheckPrivilegesAsync(key, cancellationToken);
            var last = _results.GetValueOrDefault(key);
            var now = time.GetTimestamp();
            _results[key] = line?.Status switch
            {
                CheckStatus.Fail => new Result(line, 1 + (last?.Failures ?? 0), now),
                // A check without an answer does not show that an earlier failure is over.
                CheckStatus.Warn when last is not null => last with { At = now },
                _ => new Result(line, Failures: 0, now),
            };
        }
    }

    private sealed record Result(CheckLine? Line, int Failures, long At);
}
