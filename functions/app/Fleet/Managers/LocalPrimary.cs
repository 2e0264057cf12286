using Ham4Db.Functions.Configuration;
using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>Finds out whether this manager's host runs a primary. The loss of that host would then cost both.</summary>
public sealed class LocalPrimary(FleetStore store, Ham4DbOptions options, TimeProvider time)
{
    // A cluster that has just changed its primary stays with the manager that knows how that went.
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LookEvery = TimeSpan.FromSeconds(3);

    private Task _looking = Task.CompletedTask;
    private long? _lookedAt;
    private long? _settledSince;
    private volatile string? _clusterId;

    /// <summary>The shard of that primary's cluster, among a number of shards; null if this host runs no primary.</summary>
    public int? ShardAmong(int shards) => _clusterId is { } id ? Shard.IndexOf(id, shards) : null;

    /// <summary>Looks again if that is due. Only one caller may use it.</summary>
    public Task LookAsync(CancellationToken cancellationToken)
    {
        var isDue = _looking.IsCompleted && (_lookedAt is not { } last || time.GetElapsedTime(last) >= LookEvery);
        if (!isDue || options.Stored.Hosts.Count == 0)
        {
            return Task.CompletedTask;
        }

        _lookedAt = time.GetTimestamp();
        return _looking = TryReadAsync(cancellationToken);
    }

    private async Task TryReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            await ReadAsync(cancellationToken);
        }
        catch (StoreUnavailableException)
        {
            // The store's outage is reported elsewhere, and may be that of this very primary.
            (_clusterId, _settledSince) = (null, null);
        }
    }

    private async Task ReadAsync(CancellationToken cancellationToken)
    {
        var host = options.Stored.FindHost(ManagerCertificate.UrlOf(options).IdnHost);
        var entry = host is null ? null : await store.Directory.FindAsync(host.Key, cancellationToken);
        var state = entry is null ? null : await store.States.GetAsync(entry.ClusterId, cancellationToken);
        if (state?.Term is not { } term || term.Key != host!.Key)
        {
            (_clusterId, _settledSince) = (null, null);
            return;
        }

        _settledSince = state is { ActiveRecovery: null, ActiveOperation: null }
            ? _settledSince ?? time.GetTimestamp()
            : null;
        _clusterId = _settledSince is { } since && time.GetElapsedTime(since) >= Settling ? entry!.ClusterId : null;
    }
}
