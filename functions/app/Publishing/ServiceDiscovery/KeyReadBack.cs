using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Publishing;

/// <summary>Finds published keys that were changed or lost in a key-value store.</summary>
internal sealed class KeyReadBack(FleetStore store, Ham4DbOptions options, TimeProvider time)
{
    private const int KeysPerTick = 10;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<(string Target, string Key), long> _readAt = new();

    /// <summary>Reads the keys that have waited longest, a few at a time, and compares them.</summary>
    public async IAsyncEnumerable<(string Key, bool IsIntact)> ReadAsync(
        IKeyValueTarget target,
        IEnumerable<PrimaryEndpoint> rows,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var now = time.GetTimestamp();
        var due = rows.Select(row => (Row: row, At: _readAt.GetOrAdd((target.Name, row.Key), now)))
            .Where(key => time.GetElapsedTime(key.At) >= Interval)
            .OrderBy(key => key.At)
            .Take(KeysPerTick)
            .ToList();
        foreach (var (row, _) in due)
        {
            _readAt[(target.Name, row.Key)] = now;

            // Another manager may own the keys of a cluster that was forgotten or is only observed.
            var cluster = await store.Clusters.FindAsync(row.ClusterId, cancellationToken);
            if (cluster is null || ObserveOnly.Applies(options, cluster.Name, cluster.Alias))
            {
                continue;
            }

            yield return (row.Key, await IsIntactAsync(target, row, cancellationToken));
        }
    }

    private static async Task<bool> IsIntactAsync(
        IKeyValueTarget target,
        PrimaryEndpoint row,
        CancellationToken cancellationToken
    )
    {
        try
        {
            foreach (var (key, value) in row.Pairs)
            {
                var found = await target.ReadFenceAsync(key, cancellationToken);
                if (found.Text != value)
                {
                    return false;
                }
            }

            return true;
        }
        catch (PublishException exception) when (exception.ConcernsOneKey)
        {
            // The attempt to repair the key reports the refusal.
            return false;
        }
    }
}
