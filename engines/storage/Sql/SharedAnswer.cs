namespace Ham4Db.Storage;

/// <summary>Asks once for all who want to know at the same time. An answer is never older than the question: who comes while one is on its way gets the next.</summary>
internal sealed class SharedAnswer<T>(Func<Task<T>> ask)
{
    private readonly Lock gate = new();
    private Task<T>? current;
    private Task<T>? next;

    public Task<T> AskAsync()
    {
        lock (gate)
        {
            if (current is null or { IsCompleted: true })
            {
                return current = next is { IsCompleted: false } ? next : ask();
            }
            return next ??= AfterAsync(current);
        }
    }

    private async Task<T> AfterAsync(Task<T> before)
    {
        await before.ContinueWith(
            _ => { },
            CancellationToken.None,
            TaskContinuationOptions.None,
            TaskScheduler.Default
        );
        Task<T> mine;
        lock (gate)
        {
            mine = current = ask();
            next = null;
        }

        return await mine;
    }
}
