using System.Collections.Concurrent;

namespace Ham4Db.Runtime.Hosting;

/// <summary>Wakes whoever waits for the end of an orchestration.</summary>
internal sealed class CompletionSignals
{
    private readonly ConcurrentDictionary<string, TaskCompletionSource> waits = new(StringComparer.Ordinal);

    /// <summary>Ends when the orchestration ends next; to be taken before its state is read.</summary>
    public Task Next(string instanceId) =>
        waits.GetOrAdd(instanceId, static _ => new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    public void Signal(string instanceId)
    {
        if (waits.TryRemove(instanceId, out var source))
        {
            source.SetResult();
        }
    }
}
