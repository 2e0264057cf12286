namespace Ham4Db.Core.Determinism;

/// <summary>Waits for work that continues when its caller stops waiting.</summary>
public static class TaskWaits
{
    /// <summary>Returns whether the task has ended in time. A failure of the task is not thrown.</summary>
    public static async Task<bool> EndsWithinAsync(this Task task, TimeSpan timeout, TimeProvider time)
    {
        await task.WaitAsync(timeout, time)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        return task.IsCompleted;
    }
}
