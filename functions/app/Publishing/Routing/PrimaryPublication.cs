namespace Ham4Db.Functions.Publishing;

/// <summary>Everything that tells others who the primaries are.</summary>
public sealed class PrimaryPublication
{
    private readonly KeyValuePublisher _keyValues;
    private readonly RouterWatch _routers;

    internal PrimaryPublication(KeyValuePublisher keyValues, RouterWatch routers) =>
        (_keyValues, _routers) = (keyValues, routers);

    /// <summary>Publishes what has changed.</summary>
    public Task TickAsync(CancellationToken cancellationToken) => _keyValues.TickAsync(cancellationToken);

    /// <summary>Reads the routers back and repairs them.</summary>
    public Task WatchRoutersAsync(CancellationToken cancellationToken) =>
        _routers.RunAsync(force: false, cancellationToken);

    /// <summary>Publishes a cluster's changed keys without waiting for the timer.</summary>
    public Task PublishKeysAsync(string clusterId) => _keyValues.PublishChangedAsync(clusterId);

    /// <summary>Publishes keys now, whatever was published before.</summary>
    /// <returns>What went wrong, a sentence each; it is tried again.</returns>
    public async Task<IReadOnlyList<string>> PublishAsync(
        IReadOnlySet<string> keys,
        CancellationToken cancellationToken
    )
    {
        var (keyValues, routers) = (
            _keyValues.PublishAsync(keys, cancellationToken),
            _routers.RunAsync(force: true, cancellationToken)
        );
        return [.. await keyValues, .. await routers];
    }
}
