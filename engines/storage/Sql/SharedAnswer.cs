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
        // Without the yield this could clear `next` before the caller sets it, and all later callers would get this answer.
        await ((Task)before).ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding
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
