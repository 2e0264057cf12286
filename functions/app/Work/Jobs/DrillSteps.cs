using System.Globalization;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Work;

/// <summary>A drill orders one fault, and then only watches: the ordinary automatic path does everything else.</summary>
internal sealed class DrillSteps(
    RestartChecks checks,
    WorkSwitchover switchovers,
    EngineRegistry engines,
    ManagerHeartbeats managers,
    FleetStore store,
    Ham4DbOptions options,
    TimeProvider time
)
{
    private static readonly TimeSpan KillDuration = TimeSpan.FromSeconds(8);

    // Beyond the tolerance, the failover of a silent primary waits for its write lease.
    private static readonly TimeSpan BeyondTolerance = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan LongestFailover = TimeSpan.FromMinutes(2);

    // The old primary may need a rebuild.
    private static readonly TimeSpan LongestRepair = TimeSpan.FromHours(1);

    // Until then, a manager may have neither inspected the servers nor renewed the primary's lease.
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(30);

    private volatile bool _hasFoundReady;

    /// <summary>An agent strikes only the very process that the manager has seen, and openGauss has no such identity.</summary>
    public static bool AreSupported(ClusterTopology topology) =>
        topology.Members.Keys.All(key => key.Engine != DatabaseEngine.OpenGauss);

    /// <summary>Throws unless the cluster is healthy and protected, and nothing else disturbs it.</summary>
    /// <returns>The cluster as it is now.</returns>
    public async Task<ClusterView> EnsureReadyAsync(Job job, CancellationToken cancellationToken)
    {
        var view = await checks.ProbeAsync(job.ClusterId, cancellationToken);
        if (!AreSupported(view.Topology))
        {
            throw OperationException.Refused("Drills are not supported on openGauss. Nothing was changed.");
        }

        var problem = await FindProblemAsync(view, cancellationToken)
            ?? await FindOtherWorkAsync(job, view, cancellationToken);
        _hasFoundReady |= problem is null;
        return problem is null
            ? view
            : throw OperationException.Refused(
                $"A drill needs a healthy, protected cluster. {problem} Nothing was changed."
            );
    }

    /// <returns>The job after its current step.</returns>
    public Task<Job> AdvanceAsync(WorkStep<Job> step) =>
        step.Work.Drill switch
        {
            null when managers.Uptime < WarmUp && !_hasFoundReady => Task.FromResult(step.Work),
            null => StrikeAsync(step),
            { Successor: null } drill => AwaitFailoverAsync(step.Work, drill, step.Cancellation),
            { RepairMilliseconds: null } drill => AwaitRepairAsync(step.Work, drill, step.Caller, step.Cancellation),
            var drill => FinishAsync(step.Work, drill, step.Caller, step.Cancellation),
        };

    private static string Seconds(long? milliseconds) =>
        string.Create(CultureInfo.InvariantCulture, $"{milliseconds / 1000.0:0.0#} s");

    private async Task<string?> FindProblemAsync(ClusterView view, CancellationToken cancellationToken)
    {
        var protection = StoredProtection.Of(view, await store.GlobalSwitch.GetAsync(cancellationToken));
        return protection.Lacks is [var lack, ..]
            ? lack.Description
            : await checks.FindProblemAsync(view, cancellationToken);
    }

    private async Task<string?> FindOtherWorkAsync(Job job, ClusterView view, CancellationToken cancellationToken)
    {
        var jobs = await store.ListJobsAsync(job.ClusterId, cancellationToken);
        var restart = await store.Restarts.FindAsync(job.ClusterId, cancellationToken);
        var isBusy =
            restart is { State: RestartState.Running }
            || jobs.Exists(other => other.State == JobState.Running && other.Uid != job.Uid && GoesFirst(other));
        return isBusy ? "A rolling restart or another job is running." : OperationGate.Refuse(view.State);

        // Two drills that begin at the same moment would otherwise both give way.
        bool GoesFirst(Job other) =>
            other is not { Kind: JobKind.Drill, Drill: null } || string.CompareOrdinal(other.Uid, job.Uid) < 0;
    }

    // The order is recorded first and never repeated, so that no drill causes a second failure.
    private async Task<Job> StrikeAsync(WorkStep<Job> step)
    {
        var (job, cancellationToken) = (step.Work, step.Cancellation);
        var view = await EnsureReadyAsync(job, cancellationToken);
        var primary = view.Topology.Primary!;
        var struck = job with
        {
            Drill = new(primary.Key, time.GetUtcNow(), view.State.Epoch),
            Message = $"Waiting for the failover of {primary.Key}.",
        };
        await step.SaveAsync(now => now == job ? struck : throw new WorkSupersededException());

        var fault = job.Fault ?? DrillFault.Kill;

        try
        {
            var order = new DrillOrder(
                job.Uid,
                view.State.Epoch,
                new(primary.Key, primary.Snapshot, IsRunning: true),
                fault,
                DurationOf(job, view)
            );
            await engines.For(primary.Key).Control!.StrikeAsync(order, cancellationToken);
        }
        catch (InstanceUnreachableException)
        {
            // The order may have arrived, which the next step finds out.
        }

        return struck;
    }

    private TimeSpan DurationOf(Job job, ClusterView view) =>
        job.Fault == DrillFault.Isolate
            ? Policies.ForGate(options, view.Topology, isWithoutStore: false).Tolerance + BeyondTolerance
            : KillDuration;

    // A drill that kept waiting would take the next real failure for its own, acknowledge it and switch back.
    private async Task EnsureStillStruckAsync(Job job, DrillReport drill, CancellationToken cancellationToken)
    {
        var elapsed = time.GetUtcNow() - drill.StruckAt;
        if (elapsed < KillDuration)
        {
            return;
        }
        var view = await checks.ProbeAsync(job.ClusterId, cancellationToken);
        var hasReturned =
            elapsed > DurationOf(job, view)
            && view.State.ActiveRecovery is null
            && view.Topology.Members.GetValueOrDefault(drill.Primary)
                is { IsLastCheckValid: true, IsDemoted: false, Snapshot.IsReadOnly: false };
        if (hasReturned)
        {
            throw OperationException.Refused($"{drill.Primary} returned before it was replaced.");
        }
        if (elapsed >= LongestFailover)
        {
            throw OperationException.Refused(
                $"{drill.Primary} was not replaced within {LongestFailover.TotalMinutes} minutes. Its agent undoes the fault. See 'ham4db status {job.ClusterId}'."
            );
        }
    }

    private async Task<Job> AwaitFailoverAsync(Job job, DrillReport drill, CancellationToken cancellationToken)
    {
        var failover = await store
            .Recoveries.ListAsync(cancellationToken)
            .TakeWhile(recovery => recovery.StartedAt > drill.StruckAt - LongestFailover)
            .Where(recovery => recovery is { Kind: RecoveryKind.DeadPrimary, Status: RecoveryStatus.Succeeded })
            .FirstOrDefaultAsync(
                recovery =>
                    recovery.ClusterId == job.ClusterId
                    && recovery.Failed == drill.Primary
                    && recovery.Epoch > drill.Epoch,
                cancellationToken
            );
        if (failover is null)
        {
            await EnsureStillStruckAsync(job, drill, cancellationToken);
            return job;
        }

        var view = await checks.ProbeAsync(job.ClusterId, cancellationToken);
        var steps = await store.Steps.ListAsync(failover.Uid, cancellationToken);
        var outage = (long)(DrillOutage.FindEnd(failover, steps, view.Topology) - drill.StruckAt).TotalMilliseconds;
        return job with
        {
            Drill = drill with
            {
                RecoveryUid = failover.Uid,
                Successor = failover.Successor,
                OutageMilliseconds = outage,
            },
            Message = $"{failover.Successor} is the new primary. Waiting for {drill.Primary} to become a replica.",
        };
    }

    private async Task<Job> AwaitRepairAsync(
        Job job,
        DrillReport drill,
        Caller caller,
        CancellationToken cancellationToken
    )
    {
        var view = await checks.ProbeAsync(job.ClusterId, cancellationToken);
        var elapsed = time.GetUtcNow() - drill.StruckAt;
        if ((OperationGate.Refuse(view.State) ?? await checks.FindProblemAsync(view, cancellationToken)) is { } problem)
        {
            return elapsed < LongestRepair
                ? job with
                {
                    Message = $"{drill.Successor} is the new primary. Waiting until the cluster is healthy. {problem}",
                }
                : throw OperationException.Refused($"The cluster has not become healthy again. {problem}");
        }

        // The rejoin has compared the logs, and corrected the failover's own estimate if that was wrong.
        var failover = await store.Recoveries.FindAsync(drill.RecoveryUid, cancellationToken);
        var repaired = drill with
        {
            RepairMilliseconds = (long)elapsed.TotalMilliseconds,
            Loss = failover?.Plan?.Loss.Verdict,
        };
        if (repaired.Loss != LossVerdict.None)
        {
            return (job with { Drill = repaired }).End(
                JobState.Failed,
                $"The failover may have lost commits. {failover?.Plan?.Loss.Description}",
                time.GetUtcNow()
            );
        }

        var acknowledgment = new Acknowledgement(job.Actor, time.GetUtcNow(), $"Drill {job.Uid}");
        await CallClusterEntity.CallAsync<int>(
            store,
            caller.Client,
            job.ClusterId,
            ClusterOperations.Acknowledge,
            new AcknowledgeRecovery(drill.RecoveryUid, acknowledgment),
            cancellationToken
        );
        return job with { Drill = repaired, Message = "The cluster is healthy again." };
    }

    private async Task<Job> FinishAsync(Job job, DrillReport drill, Caller caller, CancellationToken cancellationToken)
    {
        var whyStay = job.SwitchesBack ? await FindReasonToStayAsync(job, drill, cancellationToken) : null;
        var remark = whyStay is null ? "" : $" The drill did not switch back, because {whyStay}.";
        InstanceKey? primary = null;
        try
        {
            if (job.SwitchesBack && whyStay is null)
            {
                var outcome = await switchovers.RunAsync(
                    job.Uid,
                    job.ClusterId,
                    drill.Primary,
                    caller,
                    cancellationToken
                );
                primary = outcome.RequireSuccessor();
            }
        }
        catch (OperationException exception)
        {
            // The failover has been rehearsed all the same, and its report must not be lost.
            remark = $" The drill did not switch back. {exception.Message}";
        }

        primary ??= (await store.States.GetAsync(job.ClusterId, cancellationToken)).Term?.Key ?? drill.Successor;
        var report =
            $"{drill.Primary} was {(job.Fault == DrillFault.Isolate ? "isolated" : "killed")}, and {drill.Successor} replaced it. "
            + $"Writes stopped for {Seconds(drill.OutageMilliseconds)}. No acknowledged commit was lost. "
            + $"The cluster was healthy again after {Seconds(drill.RepairMilliseconds)}. The primary is {primary}.";
        return job.End(JobState.Succeeded, report + remark, time.GetUtcNow());
    }

    private async Task<string?> FindReasonToStayAsync(
        Job job,
        DrillReport drill,
        CancellationToken cancellationToken
    ) =>
        await switchovers.FindPrimaryBeforeAsync(job, cancellationToken) switch
        {
            null => null,
            var primary when primary != drill.Successor => "the primary has changed again",
            _ when time.GetUtcNow() - drill.StruckAt > LongestRepair => "it began more than an hour ago",
            _ => null,
        };
}
