using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Work;

/// <summary>Runs the current step of a job and records its outcome. Every step can be repeated.</summary>
internal sealed class JobDriver(
    DrillSteps drills,
    WorkSwitchover switchovers,
    RestartChecks restartChecks,
    RestartRequests restarts,
    Audit audit,
    FleetStore store,
    TimeProvider time
) : IWorkDriver<Job>
{
    /// <summary>Work that was meant for a quiet hour must not begin long after it.</summary>
    public static readonly TimeSpan LatestStart = TimeSpan.FromMinutes(15);

    private static readonly TimeSpan Poll = TimeSpan.FromSeconds(1);

    // A canceled job, or a step of the clock, is noticed after this time.
    private static readonly TimeSpan LongestWait = TimeSpan.FromMinutes(10);

    public async Task<TimeSpan> AdvanceAsync(WorkStep<Job> step)
    {
        var job = step.Work;
        var wait = job.At - time.GetUtcNow();
        if (job.State == JobState.Scheduled && wait > TimeSpan.Zero)
        {
            return wait < LongestWait ? wait : LongestWait;
        }

        // A manager that works in memory would repeat the step after a restart.
        if (store.IsInMemory)
        {
            return Poll;
        }

        var next = await RunStepAsync(step);
        await step.SaveAsync(_ => next);
        if (!next.IsOpen())
        {
            await audit.WriteAsync(
                "job",
                job.ClusterId,
                job.Drill?.Primary,
                step.Caller,
                $"Job {job.Uid} ({job.Kind}) has ended. {next.Message}"
            );
        }

        return job.State == JobState.Scheduled ? TimeSpan.Zero : Poll;
    }

    private async Task<bool> HasActedAsync(Job job, CancellationToken cancellationToken) =>
        job.Kind switch
        {
            JobKind.Drill => job.Drill is not null,
            JobKind.Switchover => await switchovers.HasBegunAsync(job.Uid, cancellationToken),
            _ => job.Message.Length > 0
                || (await store.Restarts.FindAsync(job.ClusterId, cancellationToken))?.Uid == job.Uid,
        };

    private async Task<Job> RunStepAsync(WorkStep<Job> step)
    {
        var (job, caller, cancellationToken) = (step.Work, step.Caller, step.Cancellation);
        if (time.GetUtcNow() - job.At > LatestStart && !await HasActedAsync(job, cancellationToken))
        {
            return job.End(
                JobState.Failed,
                "No manager could begin it in time, so nothing was changed.",
                time.GetUtcNow()
            );
        }

        if (job.State == JobState.Scheduled)
        {
            return job with { State = JobState.Running };
        }

        try
        {
            return job.Kind switch
            {
                JobKind.Drill => await drills.AdvanceAsync(step),
                JobKind.Switchover => await SwitchOverAsync(job, caller, cancellationToken),
                _ => await RestartAsync(job, caller, cancellationToken),
            };
        }
        catch (Exception exception) when (step.IsFailedBy(exception))
        {
            return step.Work.End(JobState.Failed, exception.Message, time.GetUtcNow());
        }
    }

    private async Task<Job> SwitchOverAsync(Job job, Caller caller, CancellationToken cancellationToken)
    {
        if (await switchovers.FindPrimaryBeforeAsync(job, cancellationToken) is { } primary)
        {
            if (primary == job.To)
            {
                return job.End(JobState.Succeeded, $"{primary} is already the primary.", time.GetUtcNow());
            }

            // The best replica could now be the very server that the operator wanted to free.
            if (job is { To: null, From: { } from } && from != primary)
            {
                throw OperationException.Refused($"{from} is no longer the primary, so nothing was changed.");
            }
        }

        var outcome = await switchovers.RunAsync(job.Uid, job.ClusterId, job.To, caller, cancellationToken);
        return job.End(JobState.Succeeded, $"{outcome.RequireSuccessor()} is the new primary.", time.GetUtcNow());
    }

    private async Task<Job> RestartAsync(Job job, Caller caller, CancellationToken cancellationToken)
    {
        var restart = await store.Restarts.FindAsync(job.ClusterId, cancellationToken);
        if (restart?.Uid != job.Uid && job.Message.Length == 0)
        {
            var plan = await restartChecks.PlanAsync(job.ClusterId, job.Actor, cancellationToken);
            restart = await restarts.StartAsync(plan with { Uid = job.Uid }, caller.Client, cancellationToken);
        }

        return restart switch
        {
            _ when restart?.Uid != job.Uid => throw OperationException.Refused(
                "Another rolling restart has taken its place."
            ),
            { State: RestartState.Running } => job with
            {
                Message = $"Step {restart.Completed + 1} of {restart.Steps.Count}.",
            },
            { State: RestartState.Succeeded } => job.End(
                JobState.Succeeded,
                "Every server was restarted.",
                time.GetUtcNow()
            ),
            { State: RestartState.Cancelled } => job.End(
                JobState.Canceled,
                "The rolling restart was canceled.",
                time.GetUtcNow()
            ),
            _ => throw OperationException.Refused(
                $"The rolling restart did not complete. {restart!.Message}".TrimEnd()
            ),
        };
    }
}
