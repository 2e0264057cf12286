using Ham4Db.Core.Operations;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Publishing;

namespace Ham4Db.Functions.Changes;

/// <summary>
/// Stops the old primary's writes and proves that the candidate has all of them, under one deadline. Everything here
/// can be undone; the promotion, which follows, cannot.
/// </summary>
public sealed class WriteStop(
    EngineRegistry engines,
    WriteFence fence,
    RouterHolds routers,
    BinlogPositionMap place,
    TimeProvider time
)
{
    // The rest of the budget is for the promotion, or for the undo.
    private const double ShareOfBudget = 0.85;

    /// <summary>Throws unless the old primary is still read-only and has committed nothing since its final probe.</summary>
    internal static async Task EnsureUnchangedAsync(
        IUncheckedSession old,
        InstanceSnapshot final,
        CancellationToken cancellationToken
    )
    {
        var now = await old.ProbeAsync(cancellationToken);
        if (!now.IsReadOnly)
        {
            throw new InstanceOperationException($"{old.Key} was made writable again during the switchover.");
        }

        // A running PostgreSQL primary always writes WAL, and a co-primary receives it. Neither is a client's commit.
        var isComparable = old.Key.Engine == DatabaseEngine.MySql && !final.IsReplica;
        var (before, after) = (PositionOf(final), PositionOf(now));
        if (isComparable && before != after)
        {
            throw new InstanceOperationException(
                $"{old.Key} advanced from {before} to {after} in read-only mode. A privileged account, a scheduled event or another replication channel writes there."
            );
        }

        static string PositionOf(InstanceSnapshot snapshot) =>
            snapshot.GtidKind == GtidKind.None ? snapshot.BinlogPosition.ToString() : snapshot.ExecutedGtidSet;
    }

    /// <summary>Runs the write stop.</summary>
    /// <returns>The old primary with its final position.</returns>
    /// <exception cref="InstanceOperationException">The budget ran out, or the position is not final.</exception>
    internal async Task<InstanceSnapshot> RunAsync(
        Switchover switchover,
        EpochSession old,
        CancellationToken cancellationToken
    )
    {
        var held = await routers.HoldAsync(switchover.Ticket, switchover.Budget, cancellationToken);
        var leaving = time.GetTimestamp();
        await switchover.Store.RecordAndLeaveAsync(cancellationToken);
        var left = (switchover.Budget * ShareOfBudget) - held - time.GetElapsedTime(leaving);
        using var budget = new CancellationTokenSource(left > TimeSpan.Zero ? left : TimeSpan.Zero, time);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(budget.Token, cancellationToken);
        var overdue = $"{old.Key} did not stop its writes";
        try
        {
            if (!switchover.ShutsDown)
            {
                await FenceAsync(switchover, old, deadline.Token);

                // The fence has succeeded, so only its record can have used up the budget.
                overdue = "The store did not record the write stop";
                deadline.Token.ThrowIfCancellationRequested();
                overdue = $"The replicas of {old.Key} did not stop receiving";
                await switchover.Siblings.StopReceivingAsync(deadline.Token);
                overdue = $"{old.Key} did not report its final position";
            }

            var final = switchover.ShutsDown
                ? await ShutDownAsync(switchover, old, deadline.Token)
                : await ReadFinalAsync(old.Session, switchover.Budget, deadline.Token);
            overdue = $"{switchover.Candidate.Key} did not execute everything that {old.Key} has";
            await WaitForCandidateAsync(switchover, final, deadline.Token);
            if (!switchover.ShutsDown)
            {
                overdue = $"{old.Key} did not report its final position";
                await EnsureUnchangedAsync(old.Session, final, deadline.Token);
            }
            else if (switchover.Staying is { } staying)
            {
                overdue = $"The replicas of {switchover.Candidate.Key} did not receive its changes";
                await staying.EnsureAfterShutdownAsync(switchover.Budget, deadline.Token);
            }

            return final;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new InstanceOperationException(
                $"{overdue} within the budget of {switchover.Budget.TotalSeconds:0.###} s."
            );
        }
    }

    private Task FenceAsync(Switchover switchover, EpochSession old, CancellationToken deadline) =>
        old.ChangeAsync(
            RecoveryTimeline.Demote,
            EngineOperations.KillsClients(old.Key)
                ? $"Stop writes on {old.Key}: read-only, client connections killed."
                : $"Stop writes on {old.Key}: read-only.",
            async session =>
            {
                await session.StopWritesAsync(switchover.Budget, deadline);
                await session.BlockCommitsAsync(deadline);
                var events = await WriteFence.SwitchEventsAsync(session, enabled: false, deadline);
                await session.VerifyWriteStopAsync(
                    switchover.Budget,
                    switchover.Plan.Switchover is { IsStrict: true },
                    deadline
                );
                var left = (await session.KillClientConnectionsAsync(deadline)).Left;
                await fence
                    .RecordLeftAsync(switchover.Ticket, old.Key, events is null ? left : [.. left, events])
                    .WaitAsync(deadline);
            },
            deadline
        );

    private async Task<InstanceSnapshot> ShutDownAsync(
        Switchover switchover,
        EpochSession old,
        CancellationToken deadline
    )
    {
        var snapshot = await old.Session.ProbeAsync(deadline);
        var shutdown = engines.For(old.Key).CleanShutdown!;
        await old.ChangeAsync(
            RecoveryTimeline.Demote,
            $"Shut down {old.Key} cleanly.",
            async session =>
            {
                await session.StopWritesAsync(switchover.Budget, deadline);
                var final = await shutdown.ShutDownAsync(snapshot, switchover.Order, switchover.Budget, deadline);
                snapshot = snapshot with { ExecutedGtidSet = final };
            },
            deadline
        );
        return snapshot;
    }

    private static async Task<InstanceSnapshot> ReadFinalAsync(
        IUncheckedSession old,
        TimeSpan budget,
        CancellationToken deadline
    )
    {
        var snapshot = await old.ProbeAsync(deadline);
        if (!snapshot.IsReplica)
        {
            return snapshot;
        }

        // In a circle the old primary also passes on what it has received.
        var isApplied = await old.WaitForRelayLogAppliedAsync(budget, deadline);
        return isApplied ? await old.ProbeAsync(deadline) : throw new OperationCanceledException(deadline);
    }

    private async Task WaitForCandidateAsync(Switchover switchover, InstanceSnapshot final, CancellationToken deadline)
    {
        var candidate = switchover.Candidate;
        await candidate.ChangeAsync(
            RecoveryTimeline.WaitForApply,
            $"Wait until {candidate.Key} has executed everything that {final.Key} has.",
            async session =>
            {
                var isReached = await ApplierWait.ForSwitchoverAsync(
                    session,
                    within => SwitchoverCatchUp.ReachesAsync(session, final, switchover.Plan, within, deadline),
                    switchover.Budget,
                    deadline
                );
                if (!isReached)
                {
                    throw new OperationCanceledException(deadline);
                }

                // A lock can hold this up, so it belongs under the deadline and not into the promotion.
                await session.StopReplicationAsync(deadline);
            },
            deadline
        );
        if (switchover.Plan.UsesPositions)
        {
            await place.FixAsync(switchover.Ticket, final.Key, candidate, fetched: null, deadline).WaitAsync(deadline);
        }
    }
}
