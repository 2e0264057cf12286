namespace Ham4Db.Functions.Publishing;

/// <summary>For hosts that show their queues elsewhere: on Azure the storage account or the task scheduler does.</summary>
internal sealed class NoQueueMetrics : IHostQueues
{
    public IReadOnlyList<WorkQueue>? Read() => null;

    public bool TryAllowMemory() => false;

    public void SaveMemory() { }
}
