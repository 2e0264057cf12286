using Ham4Db.Functions.Fleet;
using Ham4Db.Storage;

namespace Ham4Db.Functions.Work;

/// <summary>One execution of the current step of long work, with its access to the stored record.</summary>
internal sealed class WorkStep<T>(TypedTable<T> table, T work, DurableTaskClient client, CancellationToken cancellation)
    where T : class, ILongWork<T>
{
    /// <summary>The record as it was last read or saved.</summary>
    public T Work { get; private set; } = work;

    public Caller Caller { get; } = new(work.Actor, client);

    public CancellationToken Cancellation => cancellation;

    /// <summary>Whether an exception fails the work. After any other, the step runs again.</summary>
    public bool IsFailedBy(Exception exception) =>
        exception
            is not (
                OperationCanceledException
                or StoreUnavailableException
                or RecoveryStoppedException
                or WorkSupersededException
            );

    /// <summary>Changes the record, provided that it is still at this step and still belongs to this runner.</summary>
    /// <exception cref="WorkSupersededException">It does not.</exception>
    public async Task SaveAsync(Func<T, T> change)
    {
        var saved = await table.ChangeAsync(Work.Key, now => IsUnchanged(now) ? change(now!) : null, cancellation);
        Work = saved ?? throw new WorkSupersededException();
    }

    private bool IsUnchanged(T? now) =>
        now?.Position is { } position && (position, now.Runner) == (Work.Position, Work.Runner);
}
