using System.Collections.Concurrent;

namespace Ham4Db.Storage;

/// <summary>
/// The one writer of this process: a thread that takes all calls that wait and has them applied in one transaction. So many callers share one flush to disk, and never
/// wait for each other's locks.
/// </summary>
internal sealed class WriteQueue : IDisposable
{
    private const int MaxCallsPerCommit = 256;

    private readonly BlockingCollection<PendingWrite> queue = [];
    private readonly string store;
    private readonly Action<List<PendingWrite>> commit;
    private readonly Thread thread;

    /// <param name="store">The store in words.</param>
    /// <param name="commit">Applies calls and tells each caller what came of it. It throws nothing.</param>
    public WriteQueue(string store, Action<List<PendingWrite>> commit)
    {
        (this.store, this.commit) = (store, commit);
        thread = new(Run) { IsBackground = true, Name = "Ham4Db store writer" };
        thread.Start();
    }

    /// <summary>Queues writes, whose <see cref="PendingWrite.Completion"/> ends once they are durable or refused.</summary>
    public PendingWrite Add(string table, IReadOnlyList<IReadOnlyList<EncodedWrite>> groups, CancellationToken ct)
    {
        var call = new PendingWrite(table, groups, ct);
        try
        {
            queue.Add(call, CancellationToken.None);
        }
        catch (InvalidOperationException e)
        {
            throw new ObjectDisposedException($"The store {store} is closed.", e);
        }

        return call;
    }

    /// <summary>Finishes what is queued.</summary>
    public void Dispose()
    {
        queue.CompleteAdding();
        thread.Join();
    }

    private void Run()
    {
        var calls = new List<PendingWrite>();
        foreach (var first in queue.GetConsumingEnumerable())
        {
            for (
                var next = first;
                next is not null;
                next = calls.Count < MaxCallsPerCommit && queue.TryTake(out var more) ? more : null
            )
            {
                if (!next.WasCancelled())
                {
                    calls.Add(next);
                }
            }

            if (calls.Count > 0)
            {
                commit(calls);
            }
            calls.Clear();
        }
    }
}
