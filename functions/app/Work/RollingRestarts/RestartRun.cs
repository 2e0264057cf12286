namespace Ham4Db.Functions.Work;

/// <summary>One execution of a step of a rolling restart, which may wait for up to a timeout.</summary>
internal sealed class RestartRun(WorkStep<RollingRestart> step, TimeSpan timeout, TimeProvider time)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    public RollingRestart Restart => step.Work;

    public RestartStep Step { get; } = step.Work.Steps[step.Work.Completed];

    /// <summary>An earlier execution began this step and did not complete it.</summary>
    public bool WasInterrupted { get; } = step.Work.IsStepBegun;

    public Caller Caller => step.Caller;

    public TimeSpan Timeout => timeout;

    public CancellationToken Cancellation => step.Cancellation;

    /// <inheritdoc cref="WorkStep{T}.SaveAsync"/>
    public Task SaveAsync(Func<RollingRestart, RollingRestart> change) => step.SaveAsync(change);

    /// <exception cref="WorkSupersededException">Another execution has taken over.</exception>
    public Task EnsureInChargeAsync() => SaveAsync(now => now);

    /// <summary>Repeats an attempt until it returns no problem, and shows the problem in the meantime.</summary>
    /// <exception cref="OperationException">The problem outlasted the timeout.</exception>
    public async Task RepeatAsync(Func<Task<string?>> attempt)
    {
        var started = time.GetTimestamp();
        var problem = await attempt();
        while (problem is not null)
        {
            if (time.GetElapsedTime(started) > timeout)
            {
                throw OperationException.Refused(problem);
            }

            await Task.Delay(PollInterval, time, Cancellation);
            await SaveAsync(now => now with { Message = problem });
            problem = await attempt();
        }
    }
}
