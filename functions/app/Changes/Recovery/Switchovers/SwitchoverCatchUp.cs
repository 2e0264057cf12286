using Ham4Db.Core.Health;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>Everything that a switchover can wait for while clients still write. None of it uses the budget.</summary>
public sealed class SwitchoverCatchUp(
    EngineRegistry engines,
    AccessChecks access,
    TopologyReader reader,
    Ham4DbOptions options,
    TimeProvider time
)
{
    private const int PingsOfOutage = 2;
    private static readonly TimeSpan PingPause = TimeSpan.FromSeconds(1);

    // InnoDB refreshes its list of transactions only if it has not been read for 100 ms.
    private static readonly TimeSpan ActivityPause = TimeSpan.FromMilliseconds(120);

    /// <summary>Waits until the candidate has applied what the old primary had at a probe.</summary>
    public static Task<bool> ReachesAsync(
        IUncheckedSession candidate,
        InstanceSnapshot old,
        RecoveryPlan plan,
        TimeSpan within,
        CancellationToken cancellationToken
    ) =>
        plan.UsesPositions
            ? candidate.WaitForPositionAsync(old.BinlogPosition, within, cancellationToken)
            : candidate.WaitForGtidSetAsync(old.ExecutedGtidSet, within, cancellationToken);

    /// <summary>Returns when the write stop can be expected to fit into its budget.</summary>
    /// <exception cref="InstanceOperationException">It cannot.</exception>
    internal Task RunAsync(Switchover switchover, EpochSession old, CancellationToken cancellationToken) =>
        WhileWritingAsync(old, waiting => WaitAsync(switchover, old.Session, waiting), cancellationToken);

    /// <summary>The same where the agents elect the primary, and move the replicas themselves.</summary>
    /// <exception cref="InstanceOperationException">The write stop would not fit into its budget.</exception>
    internal Task BeforeElectionAsync(
        RecoveryStepInput input,
        EpochSession old,
        EpochSession candidate,
        CancellationToken cancellationToken
    ) =>
        WhileWritingAsync(
            old,
            async waiting =>
            {
                var plan = input.Plan!;
                await PrepareAsync(input, candidate, old.Session, [candidate.Key], waiting);
                await CatchUpAsync(plan, candidate.Session, old.Session, waiting);
                await EnsureNoHarmAsync(plan, old.Session, waiting);
            },
            cancellationToken
        );

    private async Task WhileWritingAsync(
        EpochSession old,
        Func<CancellationToken, Task> wait,
        CancellationToken cancellationToken
    )
    {
        var state = await old.EnsureInChargeAsync(cancellationToken);
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var watching = state.Term is { IsProtected: true, IsClosed: false }
            ? CancelAtOutageAsync(old.Key, waiting)
            : Task.CompletedTask;
        try
        {
            await wait(waiting.Token);
            waiting.Token.ThrowIfCancellationRequested();
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new InstanceOperationException(
                $"{old.Key} no longer accepts writes, so the switchover gives way to its recovery."
            );
        }
        finally
        {
            await waiting.CancelAsync();
            await watching.ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext
            );
        }
    }

    // No other recovery can begin during a switchover, so it must not keep waiting after clients have lost the primary.
    private async Task CancelAtOutageAsync(InstanceKey primary, CancellationTokenSource waiting)
    {
        for (var misses = 0; misses < PingsOfOutage; )
        {
            await Task.Delay(PingPause, time, waiting.Token);
            var answer = await engines.For(primary).PingAsync(primary, ProbeTimeouts.Patient, waiting.Token);
            misses = answer.IsWritable == true ? 0 : misses + 1;
        }
        await waiting.CancelAsync();
    }

    private async Task PrepareAsync(
        RecoveryStepInput input,
        EpochSession candidate,
        IUncheckedSession old,
        IEnumerable<InstanceKey> living,
        CancellationToken cancellationToken
    )
    {
        var (plan, engine) = (input.Plan!, engines.For(old.Key));

        // A ping starts the watch that tells a restart of the new primary from a kill.
        await engine.PingAsync(candidate.Key, FailoverTimeouts.Probe, cancellationToken);
        if (plan.Switchover is { ShutsDown: true })
        {
            await engine.CleanShutdown!.PrepareAsync(old.Key, Switchover.OrderOf(input), cancellationToken);
        }

        await new SwitchoverArchive(engines, time).PrepareAsync(plan, candidate, old, living, cancellationToken);
        await DrainAsync(old, Switchover.BudgetOf(plan), cancellationToken);
    }

    private async Task WaitAsync(Switchover switchover, IUncheckedSession old, CancellationToken cancellationToken)
    {
        await PrepareAsync(switchover.Input, switchover.Candidate, old, switchover.Claim.Living, cancellationToken);

        // Where commits are stuck, the probes of the catch-up would be too.
        var probed = await engines.For(old.Key).ProbeAsync(old.Key, ProbeTimeouts.Patient, cancellationToken);
        if (probed.Succeeded)
        {
            Task Catch() => CatchUpAsync(switchover.Plan, switchover.Candidate.Session, old, cancellationToken);
            await Catch();
            await switchover.Siblings.MoveAheadAsync(Catch);
        }
        else if (await IsOutOfSpaceAsync(old.Key, cancellationToken))
        {
            throw new InstanceOperationException($"The disk of {old.Key} has filled up. Writes were not stopped.");
        }

        var topology = await reader.ReadAsync(switchover.Ticket.ClusterId, cancellationToken);
        switchover.Staying = StayingAcknowledgers.Find(switchover, topology, engines, time);
        if (switchover.Staying is { } staying)
        {
            await staying.EnsureBeforeWriteStopAsync(cancellationToken);
        }

        await EnsureNoHarmAsync(switchover.Plan, old, cancellationToken);
    }

    // A backup or a long write may have begun since the preflight: a webhook's approval can take minutes.
    private async Task EnsureNoHarmAsync(RecoveryPlan plan, IUncheckedSession old, CancellationToken cancellationToken)
    {
        var locked = await access.CheckCommitLockAsync(plan.Candidate!.Value, cancellationToken);
        if (locked is not null)
        {
            throw new InstanceOperationException($"{locked.Description} Writes were not stopped.");
        }

        var activity = await old.ReadActivityAsync(cancellationToken);
        var lines = activity is null ? [] : ActivityRules.OfPrimary(old.Key, activity, Switchover.BudgetOf(plan));
        if (lines.FirstOrDefault(line => line.Status == CheckStatus.Fail) is { } harm)
        {
            throw new InstanceOperationException($"{harm.Description} Writes were not stopped.");
        }
    }

    // The write stop and its undo would each wait for space, and the failover would wait for both.
    private async Task<bool> IsOutOfSpaceAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        try
        {
            var disks = engines.For(key).Control is { } agent ? await agent.ReadDisksAsync(key, cancellationToken) : [];
            return disks.Any(disk => disk.WasFull());
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            // A silent agent must not prevent the switchover away from its host.
            return false;
        }
    }

    // A transaction that is open on a read-only MySQL server cannot commit, so it gets its time beforehand.
    private async Task DrainAsync(IUncheckedSession old, TimeSpan budget, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        var open = await ListAsync();
        while (open.Count > 0 && time.GetElapsedTime(started) < budget)
        {
            await Task.Delay(ActivityPause, time, cancellationToken);
            open.IntersectWith(await ListAsync());
        }

        async Task<HashSet<string>> ListAsync()
        {
            var clients = (await old.ReadActivityAsync(cancellationToken))?.Clients ?? [];
            return [.. clients.Select(client => client.WriteTransaction).Where(id => id.Length > 0)];
        }
    }

    // Each round takes as long as the candidate is behind, which is what the write stop will have to wait.
    private async Task CatchUpAsync(
        RecoveryPlan plan,
        IUncheckedSession candidate,
        IUncheckedSession old,
        CancellationToken cancellationToken
    )
    {
        var limit = TimeSpan.FromSeconds(options.ReasonableMaintenanceReplicationLagSeconds);
        var started = time.GetTimestamp();
        for (var left = limit; left > TimeSpan.Zero; left = limit - time.GetElapsedTime(started))
        {
            var snapshot = await old.ProbeAsync(cancellationToken);
            var round = time.GetTimestamp();
            var isReached = await ApplierWait.ForSwitchoverAsync(
                candidate,
                within => ReachesAsync(candidate, snapshot, plan, within, cancellationToken),
                left,
                cancellationToken
            );
            if (isReached && time.GetElapsedTime(round) < Switchover.BudgetOf(plan) / 3)
            {
                return;
            }
        }

        throw new InstanceOperationException(
            $"{candidate.Key} did not catch up with {old.Key} within {limit.TotalSeconds:F0} s. Writes were not stopped."
        );
    }
}
