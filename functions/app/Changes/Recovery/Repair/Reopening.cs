using Ham4Db.Core.Operations;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Core.Reconciliation;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>Gives a read-only primary its writes back, and the replicas that its commits wait for.</summary>
public sealed class Reopening(
    TopologyReader reader,
    EpochSessionFactory sessions,
    WriteFence fence,
    Ham4DbOptions options,
    TimeProvider time
)
{
    private const string Step = "make-writable";

    /// <summary>Runs the step. The caller holds the primary lock.</summary>
    internal async Task<MoveResult> RunAsync(
        RecoveryStepInput input,
        PlanStep step,
        PrimaryClaim claim,
        CancellationToken cancellationToken
    )
    {
        await using var primary = await sessions.OpenAsync(input.Ticket, step.Target, cancellationToken);
        // The plan may be old, especially in a second run, so the cluster is probed once more.
        var topology = await reader.ProbeAsync(
            input.Ticket.ClusterId,
            ProbeTimeouts.Patient,
            dead: null,
            cancellationToken,
            isWithoutDemoted: true
        );
        var blockers = RecoveryPlanner.PlanReadOnlyPrimary(topology, input.Plan!.OldPrimary).Blockers;
        if (blockers.Any(blocker => blocker.Code != BlockerCode.AlreadyWritable))
        {
            return new MoveResult(string.Join(' ', blockers.Select(blocker => blocker.Reason)), IsLost: true);
        }

        await primary.ChangeAsync(
            Step,
            step.Description,
            _ => GrantAsync(primary, input.Plan, claim, cancellationToken),
            cancellationToken
        );

        // The fence of an aborted recovery has disabled the events, and a restart does not undo that.
        if (topology.Members[step.Target].Snapshot.ScheduledEvents?.Any(known => known.IsPaused) == true)
        {
            await fence.ResumeEventsAsync(input.Ticket, primary, cancellationToken);
        }

        // A host that loses power closes no connection, and the reconciler repairs that only after this recovery.
        var stale = Differences
            .Find(topology, Policies.ForRecovery(options, topology))
            .Where(difference => difference.Kind == DifferenceKind.StaleConnection && difference.IsSafe())
            .Select(difference => difference.Instance)
            .Intersect(topology.LocalReplicasOf(step.Target).Select(replica => replica.Key));
        await Task.WhenAll(stale.Select(key => ReconnectAsync(input.Ticket, key, cancellationToken)));
        return MoveResult.Moved;
    }

    // A restart since the plan was made has discarded the settings that the plan relies on.
    private static async Task GrantAsync(
        EpochSession primary,
        RecoveryPlan plan,
        PrimaryClaim claim,
        CancellationToken cancellationToken
    )
    {
        var reopening = await primary.ReadReopeningAsync(cancellationToken);
        var commits = reopening == CommitSettings.Unchanged ? CommitSettings.Of(plan) : reopening;
        await WriteAccess.GrantAsync(primary, new WriteGrant(commits, claim.EnsureAsync), cancellationToken);
    }

    private async Task ReconnectAsync(EpochTicket ticket, InstanceKey key, CancellationToken cancellationToken)
    {
        using var deadline = new Deadline(ProbeTimeouts.Patient, time, cancellationToken);
        try
        {
            await using var replica = await sessions.OpenAsync(ticket, key, deadline.Token);
            // Canceling the request itself could end it between the stop and the start of the receiver.
            await replica.ChangeAsync(
                StepAction.Reconnect,
                $"Reconnect {key} to its source.",
                session => session.ReconnectReceiverAsync(cancellationToken),
                cancellationToken
            );
        }
        catch (Exception exception)
            when (!cancellationToken.IsCancellationRequested
                && exception
                    is InstanceUnreachableException
                        or InstanceOperationException
                        or RecoveryStoppedException
                        or OperationCanceledException
            )
        {
            // The primary accepts writes, and the reconciler tries again.
        }
    }
}
