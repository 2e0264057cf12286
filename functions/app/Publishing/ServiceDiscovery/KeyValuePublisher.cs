using Ham4Db.Functions.Fleet;
using Ham4Db.Storage;

namespace Ham4Db.Functions.Publishing;

/// <summary>
/// Keeps stores outside equal to the keys of primaries that we keep. It looks at what is and not at what happened, so that nothing is lost whenever a process
/// dies or a store cannot be reached; and it runs beside recoveries, so that none waits for it.
/// </summary>
internal sealed class KeyValuePublisher(
    KeyValueTargets targets,
    KeyReadBack readBack,
    FleetStore store,
    TimeProvider time,
    ILogger<KeyValuePublisher> logger
)
{
    private readonly PublishPauses _pauses = new(time);
    private readonly PublishFailures _failures = new(store);

    /// <summary>Publishes the changed keys of one cluster. It does not throw, because the timer tries again.</summary>
    public async Task PublishChangedAsync(string clusterId)
    {
        if (!targets.AreConfigured)
        {
            return;
        }

        try
        {
            var rows = await store.PrimaryEndpoints.ListAsync(clusterId, CancellationToken.None);
            var all = await ListAsync(CancellationToken.None);
            await Task.WhenAll(all.SelectMany(target => rows.Select(row => PublishIfChangedAsync(target, row))));
        }
        catch (Exception exception)
        {
            PublishLog.Failed(logger, "a key-value store", exception.Message);
        }

        async Task PublishIfChangedAsync(IKeyValueTarget target, PrimaryEndpoint row)
        {
            var given = await store.PublishedKeys.FindAsync(target.Name, row.Key, CancellationToken.None);
            if (given?.Row != row)
            {
                await PublishAsync(target, row.Key, CancellationToken.None);
                _failures.Clear(target, row.Key);
            }
        }
    }

    /// <summary>Publishes what differs from what each store was given, where it is not waited because of an earlier failure.</summary>
    public async Task TickAsync(CancellationToken cancellationToken)
    {
        if (!targets.AreConfigured)
        {
            return;
        }
        var all = await ListAsync(cancellationToken);
        await Task.WhenAll(
            all.Select(target => PublishAsync(target, isMeant: _ => true, force: false, cancellationToken))
        );
        await _failures.ReportAsync(all, cancellationToken);
    }

    /// <summary>Publishes keys to every store whatever they were given before. What fails is published later.</summary>
    /// <returns>What went wrong, a sentence for each store.</returns>
    public async Task<IReadOnlyList<string>> PublishAsync(
        IReadOnlySet<string> keys,
        CancellationToken cancellationToken
    )
    {
        if (!targets.AreConfigured)
        {
            return [];
        }
        var problems = await Task.WhenAll(
            (await ListAsync(cancellationToken)).Select(target =>
                PublishAsync(target, keys.Contains, force: true, cancellationToken)
            )
        );
        return [.. problems.Where(problem => problem.Length > 0)];
    }

    private async Task<IReadOnlyList<IKeyValueTarget>> ListAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await targets.ListAsync(cancellationToken);
        }
        catch (PublishException exception)
        {
            PublishLog.Failed(logger, "consul", exception.Message);
            return [];
        }
    }

    private async Task<string> PublishAsync(
        IKeyValueTarget target,
        Func<string, bool> isMeant,
        bool force,
        CancellationToken cancellationToken
    )
    {
        if (!force && _pauses.IsPaused(target.Name))
        {
            return "";
        }
        List<string> conflicts = [];
        try
        {
            var given = (
                await store.PublishedKeys.ListAsync(new RowRange(target.Name), cancellationToken)
            ).ToDictionary(published => published.Row.Key, published => published.Row);
            var rows = await store.PrimaryEndpoints.ListAsync(cancellationToken);
            foreach (
                var row in rows.Where(row => isMeant(row.Key) && (force || given.GetValueOrDefault(row.Key) != row))
            )
            {
                await PublishKeyAsync(row.Key);
            }
            foreach (var gone in given.Keys.Except(rows.Select(row => row.Key)).Where(isMeant).ToList())
            {
                // What was written there by an earlier version may have been another cluster's.
                if (PrimaryEndpoint.Above(gone) is { } above && rows.Exists(row => row.Key == above))
                {
                    await PublishKeyAsync(above);
                }
                await store.PublishedKeys.RemoveAsync(target.Name, gone, cancellationToken);
            }

            // Without the shared store, a difference may be another manager's newer decision.
            var published = rows.Where(row =>
                !force && store.DetachedSince is null && given.GetValueOrDefault(row.Key) == row
            );
            await foreach (var (key, isIntact) in readBack.ReadAsync(target, published, cancellationToken))
            {
                if (isIntact)
                {
                    _pauses.Succeed($"{target.Name} {key}");
                    _failures.Clear(target, key);
                }
                else
                {
                    await PublishKeyAsync(key, isDamaged: true);
                }
            }

            _pauses.Succeed(target.Name);
            _failures.Clear(target);
            return string.Join("; ", conflicts);
        }
        catch (PublishException exception)
        {
            _pauses.Fail(target.Name);
            PublishLog.Failed(logger, target.Name, exception.Message);
            _failures.Note(target, exception.Message);
            return exception.Message;
        }

        // A key that is refused must not delay those of other clusters.
        async Task PublishKeyAsync(string key, bool isDamaged = false)
        {
            var pause = $"{target.Name} {key}";
            if (!force && _pauses.IsPaused(pause))
            {
                return;
            }

            try
            {
                await PublishAsync(target, key, cancellationToken);
                _pauses.Succeed(pause);
                _failures.Clear(target, key);
            }
            catch (PublishException exception) when (exception.ConcernsOneKey)
            {
                _pauses.Fail(pause);
                _failures.Note(target, exception.Message, key);
                conflicts.Add(exception.Message);
                PublishLog.Failed(logger, target.Name, exception.Message);
            }
            catch (PublishException exception) when (isDamaged)
            {
                _failures.Note(target, exception.Message, key);
                throw;
            }
        }
    }

    // What is outside is read first, then what we keep, then it is written if it is still so outside: a publisher that was held up anywhere in between cannot
    // put an older primary over a newer one. The epoch keeps out one whose store is not ours, such as one that was restored from a backup.
    private async Task PublishAsync(IKeyValueTarget target, string key, CancellationToken cancellationToken)
    {
        var fence = await target.ReadFenceAsync(key + PublishedEpoch.Suffix, cancellationToken);
        var (found, _) = await store.PrimaryEndpoints.FindAsync(key, cancellationToken);
        if (found is not { } row)
        {
            return;
        }
        // A key keeps its epoch when it moves to a younger cluster.
        var given = await store.PublishedKeys.FindAsync(target.Name, key, cancellationToken);
        var state = await store.States.GetAsync(row.ClusterId, cancellationToken);
        var epoch = Math.Max(state.Epoch, given?.Epoch ?? 0);
        if (fence.Epoch > epoch)
        {
            throw new PublishException(
                $"{target.Name} has {key} of epoch {fence.Epoch}, and the local epoch is {epoch}: another deployment wrote it. Remove {key}{PublishedEpoch.Suffix} there if that one is gone"
            )
            {
                ConcernsOneKey = true,
            };
        }
        if (!await target.TryWriteAsync(key + PublishedEpoch.Suffix, fence, epoch, row.Pairs, cancellationToken))
        {
            return;
        }
        await store.PublishedKeys.SaveAsync(new PublishedKey(target.Name, row, epoch), cancellationToken);
        PublishLog.Published(logger, key, row.Primary, target.Name);
    }
}
