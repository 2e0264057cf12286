using Ham4Db.Core.Ports;

namespace Ham4Db.Functions.Changes;

/// <summary>Sessions on replicas, over which it is read what they have heard of their source. One that does not tell in time is left out.</summary>
public sealed class ReceiverWatch(IReadOnlyList<IUncheckedSession> sessions, TimeProvider time) : IAsyncDisposable
{
    /// <summary>How long a replica is waited for.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    /// <summary>Opens the sessions.</summary>
    public static async Task<ReceiverWatch> OpenAsync(
        EngineRegistry engines,
        IEnumerable<InstanceKey> replicas,
        TimeProvider time,
        CancellationToken cancellationToken
    ) =>
        new(
            await CollectAsync<InstanceKey, IUncheckedSession>(
                replicas,
                async (key, ending) => await engines.For(key).OpenUncheckedAsync(key, Timeout, ending),
                time,
                cancellationToken
            ),
            time
        );

    /// <summary>Reads it, always in the same order.</summary>
    public Task<IReadOnlyList<ReceiverProgress>> ReadAsync(CancellationToken cancellationToken) =>
        CollectAsync(sessions, (session, ending) => session.ReadReceiverProgressAsync(ending), time, cancellationToken);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (var session in sessions)
        {
            await session.DisposeAsync();
        }
    }

    private static async Task<IReadOnlyList<TAnswer>> CollectAsync<T, TAnswer>(
        IEnumerable<T> asked,
        Func<T, CancellationToken, Task<TAnswer?>> ask,
        TimeProvider time,
        CancellationToken cancellationToken
    )
        where TAnswer : class
    {
        using var ending = new Deadline(Timeout, time, cancellationToken);
        return [.. (await Task.WhenAll(asked.Select(TryAsync))).OfType<TAnswer>()];

        async Task<TAnswer?> TryAsync(T one)
        {
            try
            {
                return await ask(one, ending.Token);
            }
            catch (Exception exception)
                when (exception
                        is InstanceUnreachableException
                            or InstanceOperationException
                            or OperationCanceledException
                )
            {
                return null;
            }
        }
    }
}
