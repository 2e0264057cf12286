using Ham4Db.Functions.Publishing;
using Ham4Db.Runtime.Hosting;

namespace Ham4Db.Cli.Hosting;

/// <summary>Queues of the embedded host.</summary>
internal sealed class EmbeddedQueues(RuntimeQueues queues) : IHostQueues
{
    public IReadOnlyList<WorkQueue> Read() =>
        [.. queues.Read().Select(queue => new WorkQueue(queue.Name, queue.Waiting, queue.Later, queue.Oldest))];

    public bool TryAllowMemory() => queues.TryAllowMemory();

    public void SaveMemory() => queues.SaveMemory();
}
