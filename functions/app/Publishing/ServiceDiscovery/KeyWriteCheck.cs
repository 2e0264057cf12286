using Ham4Db.Core.Health;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Publishing;

/// <summary>Proves that each key-value store would accept a new primary. A key that is intact shows only that it can be read.</summary>
internal sealed class KeyWriteCheck(KeyValueTargets targets, FleetStore store)
{
    /// <returns>A line for each store that refuses or cannot be reached.</returns>
    public async Task<IEnumerable<CheckLine>> RunAsync(string clusterId, CancellationToken cancellationToken)
    {
        if (!targets.AreConfigured)
        {
            return [];
        }

        var rows = await store.PrimaryEndpoints.ListAsync(clusterId, cancellationToken);
        var stores = await targets.ListAsync(cancellationToken);
        var lines = await Task.WhenAll(
            stores.SelectMany(target => rows.Select(row => TryAsync(target, row.Key, cancellationToken)))
        );
        return lines.OfType<CheckLine>();
    }

    // The epoch is written back on the condition that it is unchanged, so even a late request changes no value.
    private static async Task<CheckLine?> TryAsync(
        IKeyValueTarget target,
        string key,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var fence = await target.ReadFenceAsync(key + PublishedEpoch.Suffix, cancellationToken);

            // The publisher itself reports why it cannot create a key.
            if (fence != PublishedEpoch.None)
            {
                await target.TryWriteAsync(key + PublishedEpoch.Suffix, fence, fence.Epoch, [], cancellationToken);
            }

            return null;
        }
        catch (PublishException exception)
        {
            return new(
                CheckTopic.Router,
                CheckStatus.Fail,
                $"The key {key} could not follow a new primary: {exception.Message.TrimEnd('.')}."
            );
        }
    }
}
