using Ham4Db.Core.Ports;
using Ham4Db.Functions.Fleet;
using Ham4Db.Storage;

namespace Ham4Db.Functions.Changes;

/// <summary>
/// Ends a rejoin's wait for an agent when the cluster gets another primary. A server has one rejoin at a time, so the
/// one that points it at that primary could not begin otherwise.
/// </summary>
internal sealed class PromotionWatch(FleetStore store, EpochTicket ticket, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <summary>Runs the wait. The agent continues its work in any case.</summary>
    /// <exception cref="InstanceOperationException">A later promotion has ended the wait.</exception>
    public async Task<T> RunAsync<T>(Func<CancellationToken, Task<T>> waitAsync, CancellationToken cancellationToken)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var waiting = waitAsync(ended.Token);
        var promotion = AwaitPromotionAsync(ended.Token);
        await Task.WhenAny(waiting, promotion);
        await ended.CancelAsync();
        try
        {
            return await waiting;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new InstanceOperationException(
                $"The cluster's epoch is {await promotion} and not {ticket.Epoch}: a newer recovery takes precedence."
            );
        }
    }

    private async Task<long> AwaitPromotionAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(Interval, time, cancellationToken);
            try
            {
                var state = await store.States.GetAsync(ticket.ClusterId, cancellationToken);
                if (state.Term?.Epoch > ticket.Epoch)
                {
                    return state.Epoch;
                }
            }
            catch (StoreUnavailableException)
            {
                // The store may be waiting for this very server to acknowledge its commits.
            }
        }
    }
}
