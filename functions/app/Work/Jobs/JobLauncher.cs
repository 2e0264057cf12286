using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Work;

/// <summary>Gives a stored job the orchestration that drives it.</summary>
internal sealed class JobLauncher(FleetStore store, ManagerHeartbeats managers, Random random)
{
    /// <summary>Starts a new orchestration. An earlier one stops at its next access to the job.</summary>
    public async Task LaunchAsync(Job job, DurableTaskClient client, CancellationToken cancellationToken)
    {
        var runner = $"job:{random.NewId()}";
        var taken = await store.Jobs.ChangeAsync(
            job.Uid,
            now => now?.Runner == job.Runner ? now with { Runner = runner, Manager = managers.Name } : null,
            cancellationToken
        );
        if (taken is not null)
        {
            await DurableStart.TryAsync(
                client,
                DurableNames.RunJob,
                new JobTicket(job.Uid, runner),
                runner,
                cancellationToken
            );
        }
    }

    /// <summary>Continues the jobs whose manager is gone.</summary>
    public async Task ResumeOrphansAsync(DurableTaskClient client, CancellationToken cancellationToken)
    {
        foreach (var job in (await store.Jobs.ListAsync(cancellationToken)).Where(job => job.IsOpen()))
        {
            if (await managers.IsOrphanAsync(job.Runner, job.Manager, client, cancellationToken))
            {
                await LaunchAsync(job, client, cancellationToken);
            }
        }
    }
}
