using System.Threading.Channels;

namespace Ham4Db.Runtime.Hosting;

/// <summary>Runs work items, a bounded number at a time, in the order in which they came.</summary>
internal sealed class WorkPool(int degree)
{
    private readonly Channel<Func<Task>> items = Channel.CreateUnbounded<Func<Task>>();
    private Task workers = Task.CompletedTask;
    private volatile bool closed;

    public void Start() => workers = Task.WhenAll(Enumerable.Range(0, degree).Select(_ => Task.Run(WorkAsync)));

    public void Enqueue(Func<Task> item) => items.Writer.TryWrite(item);

    /// <summary>Begins nothing more; the task ends when the running items have ended.</summary>
    public Task CloseAsync()
    {
        closed = true;
        items.Writer.TryComplete();
        return workers;
    }

    private async Task WorkAsync()
    {
        await foreach (var item in items.Reader.ReadAllAsync())
        {
            if (closed)
            {
                return;
            }
            await item();
        }
    }
}
