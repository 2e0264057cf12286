using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Work;

/// <summary>One execution of a step, with its access to the stored record.</summary>
internal sealed class RestartRun(
    RollingRestart restart,
    Caller caller,
    FleetStore store,
    TimeSpan timeout,
    TimeProvider time,
    CancellationToken cancellationToken
)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    public RollingRestart Restart { get; private set; } = restart;

    public RestartStep Step { get; } = restart.Steps[restart.Completed];

    /// <summary>An earlier execution began this step and did not complete it.</summary>
    public bool WasInterrupted { get; } = restart.IsStepBegun;

    public Caller Caller => caller;

    public TimeSpan Timeout => timeout;

    public CancellationToken Cancellation => cancellationToken;

    /// <exception cref="RecoverySupersededException">Another execution has taken over.</exception>
    public async Task SaveAsync(Func<RollingRestart, RollingRestart> change)
    {
        var saved = await store.Restarts.ChangeAsync(
            Restart.ClusterId,
            now =>
                now is { State: RestartState.Running }
                && (now.Runner, now.Completed) == (Restart.Runner, Restart.Completed)
                    ? change(now)
                    : null,
            cancellationToken
        );
        Restart = saved ?? throw new RecoverySupersededException("Another manager continues the rolling restart.");
    }

    /// <exception cref="RecoverySupersededException">Another execution has taken over.</exception>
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

            await Task.Delay(PollInterval, time, cancellationToken);
            await SaveAsync(now => now with { Message = problem });
            problem = await attempt();
        }
    }
}
