using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>Lets the candidate of a failover apply what it has received, and fetch from its siblings what it lacks.</summary>
public sealed class CandidateCatchUp(
    EngineRegistry engines,
    TopologyReader reader,
    BinlogPositionMap place,
    ApplierWait applier
)
{
    private static readonly TimeSpan DonorTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Returns when the candidate has applied everything; <paramref name="throwIfPointless"/> can end the wait.</summary>
    public async Task RunAsync(
        RecoveryStepInput input,
        EpochSession candidate,
        InstanceSnapshot snapshot,
        Action throwIfPointless,
        CancellationToken cancellationToken
    )
    {
        await EnsureUntouchedAsync(input, snapshot, cancellationToken);
        var standby = candidate.Key.Engine == DatabaseEngine.PostgreSql ? snapshot.Replication : null;
        if (standby is { Applier: ReplicationThreadState.Stopped })
        {
            await candidate.ChangeAsync(
                "resume-replay",
                $"Resume replay on {candidate.Key}.",
                session => session.ResumeReplayAsync(cancellationToken),
                cancellationToken
            );
        }

        if (standby is not { DelaySeconds: > 0 and var delay })
        {
            await ApplyAsync(input, candidate, throwIfPointless, cancellationToken);
            return;
        }

        // A delay prolongs the outage, and leaves received WAL exposed to whatever reaches the archive meanwhile.
        try
        {
            await candidate.ChangeAsync(
                "suspend-delay",
                $"Suspend the replay delay of {delay} s on {candidate.Key}.",
                session => session.SetDelayAsync(0, cancellationToken),
                cancellationToken
            );
            await ApplyAsync(input, candidate, throwIfPointless, cancellationToken);
        }
        finally
        {
            await candidate.FollowUpAsync(
                session => session.SetDelayAsync(delay, CancellationToken.None),
                CancellationToken.None
            );
        }
    }

    private static async Task StartAsync(IInstanceSession session, CancellationToken cancellationToken)
    {
        try
        {
            await session.StartReplicationAsync(cancellationToken);
        }
        catch (InstanceOperationException exception) when (exception.MayStillHappen)
        {
            // The wait for the position decides.
        }
    }

    private async Task ApplyAsync(
        RecoveryStepInput input,
        EpochSession candidate,
        Action throwIfPointless,
        CancellationToken cancellationToken
    )
    {
        var conditions = new WaitConditions(
            () => IsReadyAsync(input.Plan!.Alternative, cancellationToken),
            throwIfPointless
        );
        BinlogCoordinates? fetched = null;
        foreach (var step in input.Plan!.Steps.Where(s => s.Kind == PlanStepKind.CatchUp))
        {
            if (step.Positioning == Positioning.PseudoGtid)
            {
                fetched = await FetchByEntriesAsync(input.Ticket, candidate, step, conditions, cancellationToken);
            }
            else
            {
                await FetchAsync(candidate, step, conditions, cancellationToken);
            }
        }

        await candidate.ChangeAsync(
            RecoveryTimeline.WaitForApply,
            $"Wait until {candidate.Key} has applied everything that it received.",
            async session =>
            {
                await applier.ForReceivedAsync(session, conditions, cancellationToken);
                if (input.Plan!.UsesPositions)
                {
                    await session.StopReplicationAsync(cancellationToken);
                }
            },
            cancellationToken
        );
        if (input.Plan.UsesPositions)
        {
            await place.FixAsync(input.Ticket, input.Plan.OldPrimary, candidate, fetched, cancellationToken);
        }
    }

    // The size of a backlog says nothing about its duration, so only a replica without one counts as ready.
    private async Task<bool> IsReadyAsync(InstanceKey? alternative, CancellationToken cancellationToken)
    {
        if (alternative is not { } key)
        {
            return false;
        }

        try
        {
            await using var session = await engines.For(key).OpenUncheckedAsync(key, DonorTimeout, cancellationToken);
            return await session.WaitForRelayLogAppliedAsync(TimeSpan.Zero, cancellationToken);
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            return false;
        }
    }

    // Another operator may have moved it since it was planned; its source is the old primary, or a sibling that it catches up from.
    private async Task EnsureUntouchedAsync(
        RecoveryStepInput input,
        InstanceSnapshot snapshot,
        CancellationToken cancellationToken
    )
    {
        var (plan, source) = (
            input.Plan!,
            await reader.SourceOfAsync(input.Ticket.ClusterId, snapshot, cancellationToken)
        );
        if (plan.Verdicts.Any(v => v.Instance == source) || source == plan.OldPrimary)
        {
            return;
        }
        throw new RecoverySupersededException(
            $"{snapshot.Key} replicates from {source}, which is not part of the plan: another operator moved it. Nothing was promoted."
        );
    }

    // Pointing it elsewhere drops what it has received and not applied, so that comes first. The plan says how far the sibling can take it.
    private Task FetchAsync(
        EpochSession candidate,
        PlanStep step,
        WaitConditions conditions,
        CancellationToken cancellationToken
    ) =>
        candidate.ChangeAsync(
            RecoveryTimeline.CatchUp,
            step.Description,
            async session =>
            {
                await applier.ForReceivedAsync(session, conditions, cancellationToken);
                await Repointing.RunAsync(session, new SourceChange(step.Source!.Value), cancellationToken);
                await StartAsync(session, cancellationToken);
                await applier.ForGtidSetAsync(session, step.GtidSet, step.Source!.Value, conditions, cancellationToken);
                await session.StopStreamingAsync(cancellationToken);
            },
            cancellationToken
        );

    /// <summary>Catches up from a sibling, at the position that matching log entries give. The candidate then has the sibling's position in the old primary's log.</summary>
    private async Task<BinlogCoordinates> FetchByEntriesAsync(
        EpochTicket ticket,
        EpochSession candidate,
        PlanStep step,
        WaitConditions conditions,
        CancellationToken cancellationToken
    )
    {
        var key = step.Source!.Value;
        await using var donor = await engines.For(key).OpenUncheckedAsync(key, DonorTimeout, cancellationToken);
        await applier.ForReceivedAsync(donor, conditions, cancellationToken);
        var given = await donor.ProbeAsync(cancellationToken);
        if (
            given
            is not {
                BinlogPosition.IsEmpty: false,
                Replication: { Receiver: ReplicationThreadState.Stopped, Executed.IsEmpty: false } there
            }
        )
        {
            throw new InstanceOperationException(
                $"The position of {key} is still changing, so {candidate.Key} cannot catch up with it."
            );
        }
        await candidate.ChangeAsync(
            RecoveryTimeline.CatchUp,
            step.Description,
            async session =>
            {
                // A run before this one may have pointed it there already; what it has received of another log would be thrown away.
                if ((await session.ProbeAsync(cancellationToken)).Replication?.Source != key)
                {
                    await applier.ForReceivedAsync(session, conditions, cancellationToken);
                }
                await place.MoveAsync(ticket, session, key, cancellationToken, cancellationToken);
                await applier.ForPositionAsync(session, given.BinlogPosition, key, conditions, cancellationToken);
                await session.StopReceiverAsync(cancellationToken);
            },
            cancellationToken
        );
        return there.Executed;
    }
}
