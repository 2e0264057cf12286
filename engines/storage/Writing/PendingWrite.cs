namespace Ham4Db.Storage;

/// <summary>One call's writes on their way through a writer's queue.</summary>
internal sealed class PendingWrite(
    string table,
    IReadOnlyList<IReadOnlyList<EncodedWrite>> groups,
    CancellationToken ct
)
{
    // Callers go on elsewhere: the writer's thread has the next commit to make.
    private readonly TaskCompletionSource<string> completion = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private RowConflictException? conflict;
    private string etag = "";
    private volatile bool moved;

    /// <summary>Ends once the writes are durable or refused; the result is the last ETag.</summary>
    public Task<string> Completion => completion.Task;

    public string Table => table;

    public IReadOnlyList<IReadOnlyList<EncodedWrite>> Groups => groups;

    /// <summary>The most that any of its writes asks for. A deleted row must not come back.</summary>
    public RowReplication Replication { get; } =
        groups
            .SelectMany(group => group)
            .Min(write => write.Kind == WriteKind.Delete ? RowReplication.Full : write.Source.Replication);

    /// <summary>Nothing more of it is applied: a row was not as it has to be, or the caller was told that it failed.</summary>
    public bool IsRefused => conflict is not null || completion.Task.IsCompleted;

    /// <summary>True if the caller has his answer already: he gave up before the work was begun.</summary>
    public bool WasCancelled() =>
        completion.Task.IsCompleted || (ct.IsCancellationRequested && completion.TrySetCanceled(ct));

    public void Applied(string newETag) => (etag, moved) = (newETag, true);

    /// <summary>Whether anything was applied since this was asked last.</summary>
    public bool HasMoved()
    {
        var result = moved;
        moved = false;
        return result;
    }

    public void Refused(RowConflictException reason) => conflict = reason;

    /// <summary>Tells the caller what came of it; only after the commit, which makes it true.</summary>
    public void Committed()
    {
        if (conflict is null)
        {
            completion.TrySetResult(etag);
        }
        else
        {
            completion.TrySetException(conflict);
        }
    }

    /// <summary>Tells the caller that it failed; what was not begun yet never will be.</summary>
    public void Failed(Exception error) => completion.TrySetException(error);
}
