namespace Ham4Db.Functions.Work;

/// <summary>The steps of one kind of long work.</summary>
internal interface IWorkDriver<T>
    where T : class, ILongWork<T>
{
    /// <summary>Runs the current step, and saves its outcome.</summary>
    /// <returns>The time until the next step, if the work has not ended.</returns>
    Task<TimeSpan> AdvanceAsync(WorkStep<T> step);
}
