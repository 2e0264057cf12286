using Ham4Db.Core.Gtid;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Events;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>Confirms the primary's failure on fresh probes and under the lock, before a failover changes anything.</summary>
public sealed class FailureCheck(
    EngineRegistry engines,
    GateCheck gate,
    FailoverPlanning planning,
    OldPrimaryReturn oldPrimary,
    RecoveryTimeline timeline,
    RecoveryHooks hooks,
    Ham4DbOptions options,
    TimeProvider time,
    ThisProcess process
)
{
    /// <summary>Observes the cluster while the lock is being taken, applies the gate, and runs the pre-hooks.</summary>
    internal async Task<CheckedFailure> RunAsync(RecoveryStepInput input, PrimaryClaim claim, FunctionContext context)
    {
        var seen = await ObserveAsync(input, isSilent: false, context.CancellationToken);
        var refusal = Verify(input, seen);
        var isInconclusive = refusal is { SucceededBy: null } && seen.Lacks(input.Request.Witnesses);
        if (refusal is not null && !isInconclusive)
        {
            return new(input, seen, refusal);
        }

        try
        {
            // If another manager held the lock meanwhile, the observation is stale. A witness that is missing from it
            // may only have been slow, or may be in that manager's hands, and a refusal delays the next attempt.
            var hadToWait = await claim.TakenAsync();
            if (isInconclusive)
            {
                input = input with { Request = input.Request with { SeenBy = "" } };
            }

            if (hadToWait || isInconclusive)
            {
                var isSilent = !isInconclusive && !seen.Ping.IsAlive;
                seen = await ObserveAsync(input, isSilent, context.CancellationToken);
                refusal = Verify(input, seen);
            }

            return refusal is null && RecoveryHooks.Precede(options, input.Request)
                ? await RunHooksAsync(input, seen, context)
                : new(input, seen, refusal);
        }
        catch (RecoveryStoppedException exception)
        {
            return new(input, seen, seen.Refuse(exception.Message));
        }
    }

    /// <summary>
    /// A pre-hook may power the primary off, so it runs only after the gate has passed and under the lock. The primary
    /// may return while the hook runs, so the gate must then pass again on new probes.
    /// </summary>
    private async Task<CheckedFailure> RunHooksAsync(
        RecoveryStepInput input,
        FailureObservation seen,
        FunctionContext context
    )
    {
        var started = time.GetTimestamp();
        var result = (await hooks.BeforeAsync(input, context)).ToResult();
        if (!result.IsDone)
        {
            return new(input, seen, seen.Refuse(result.Reason));
        }

        // A hasty ping is only enough while the monitor's own evidence is fresh.
        var isStale = time.GetElapsedTime(started) >= ProbeTimeouts.Patient;
        var request = isStale ? input.Request with { SeenBy = "" } : input.Request;
        seen = await ObserveAsync(input with { Request = request }, isSilent: false, context.CancellationToken);

        // A host that the hook has powered off is silent now, and silence is measured against the tolerance.
        if (request.Outage is { } outage)
        {
            var longer = outage with { Duration = outage.Duration + time.GetElapsedTime(started) };
            input = input with { Request = input.Request with { Outage = longer } };
        }

        return new(input, seen, Verify(input, seen));
    }

    private async Task<FailureObservation> ObserveAsync(
        RecoveryStepInput input,
        bool isSilent,
        CancellationToken cancellationToken
    )
    {
        var failed = input.Request.Primary;

        // A process that has just waited for the primary in vain need not wait as long again.
        var ping = input.Request.ReplacesStuck()
            ? ProbeStuckAsync(failed, cancellationToken)
            : oldPrimary.PingAsync(input.Request, isSilent ? process.Id : input.Request.SeenBy, cancellationToken);
        var silent = FindStillSilentAsync(input.Request.SilentReplicas, cancellationToken);
        var stopped = timeline.BegunAsync(input.Ticket, RecoveryTimeline.StopReceiver, cancellationToken);
        var probed = await planning.ProbeAsync(input, cancellationToken);
        return new FailureObservation(
            probed,
            await planning.PlanAsync(probed, input, overwritten: [], unreached: [], cancellationToken),
            await ping,
            await silent,
            HasIsolated: (await stopped).Count > 0
        );
    }

    // Pings do not wait for disk space. The server counts as silent while probes do, so its agent suspends it.
    private async Task<LivenessOutcome> ProbeStuckAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        var outcome = await engines.For(key).ProbeAsync(key, FailoverTimeouts.Probe, cancellationToken);
        return new(outcome.Succeeded, !outcome.Snapshot?.IsReadOnly, outcome.Failure);
    }

    private async Task<IReadOnlyList<InstanceKey>> FindStillSilentAsync(
        IReadOnlyList<ReceiverProgress> before,
        CancellationToken cancellationToken
    )
    {
        await using var receivers = await ReceiverWatch.OpenAsync(
            engines,
            before.Select(p => p.Replica),
            time,
            cancellationToken
        );
        var now = await receivers.ReadAsync(cancellationToken);
        return [.. before.Intersect(now).Select(p => p.Replica)];
    }

    /// <summary>Why nothing may be changed; null if the failover may proceed.</summary>
    private PreparedRecovery? Verify(RecoveryStepInput input, FailureObservation seen)
    {
        var request = input.Request;
        var topology = seen.Topology;
        var succession = ForeignPromotion.Find(
            topology,
            seen.Plan.OldPrimary,
            request.Replicas,
            request.Replicas,
            input.FailedCandidates
        );
        if (succession is not null)
        {
            var successor = topology.Members.GetValueOrDefault(succession.Successor);
            var isSeen = successor is { IsLastCheckValid: true };

            // If it got the term, every other member would be rebuilt from its older data.
            if (
                isSeen
                && topology.Members.TryGetValue(request.Primary, out var old)
                && OlderState.IsUnpromotedCopy(successor!.Snapshot, old.Snapshot)
            )
            {
                return seen.Refuse(
                    $"{successor.Key} runs as a primary without a promotion, as a restored backup does. Stop it, or make it a standby. Nothing was changed."
                );
            }

            return seen.Refuse($"{succession.Reason} Nothing was changed.") with
            {
                SucceededBy = isSeen ? succession.Successor : null,
            };
        }

        var mayLive = request.ReplacesStuck() ? !seen.Ping.IsAlive : request.ReplacesLiving;
        var dead = mayLive ? StepResult.Done : VerifyDead(seen, request.Primary);
        if (!dead.IsDone)
        {
            return seen.Refuse(dead.Reason);
        }

        var outage = request.Outage is { } earlier ? earlier with { IsProcessDown = seen.IsDown(request) } : null;
        var current = request with { Outage = outage };

        // Once this recovery has stopped the receivers, they can no longer testify. They did before it stopped them.
        if (!seen.HasIsolated && gate.Refuse(current, seen.AsWitnessed(request.Witnesses)) is { } blocker)
        {
            return seen.Refuse($"{blocker.Reason} Nothing was changed.");
        }

        return seen.Plan.IsExecutable ? null : seen.Refuse(seen.Plan.ExplainBlockers());
    }

    private static StepResult VerifyDead(FailureObservation seen, InstanceKey failed)
    {
        if (seen.Ping.IsAlive)
        {
            var how = seen.Ping switch
            {
                { Failure: { } failure } => $" ({failure.Message})",
                { IsWritable: false } => ", but it is read-only",
                _ => "",
            };
            return StepResult.NotDone($"{failed} responds again{how}; nothing was changed.");
        }

        var connected = seen
            .Topology.LocalReplicasOf(failed)
            .Where(r => r is { IsLastCheckValid: true, Snapshot.Replication.IsConnected: true })
            .Select(r => r.Key)
            .Except(seen.Silent)
            .ToList();
        return connected.Count == 0
            ? StepResult.Done
            : StepResult.NotDone(
                $"{connected.Count} of its replicas are still connected to {failed} ({string.Join(", ", connected)}); nothing was changed."
            );
    }
}

/// <summary>The result of a <see cref="FailureCheck"/>.</summary>
/// <param name="Input">The failover, with what the check has learned about the outage.</param>
/// <param name="Seen">The latest observation.</param>
/// <param name="Refusal">Why nothing may be changed; null if the failover may proceed.</param>
internal sealed record CheckedFailure(RecoveryStepInput Input, FailureObservation Seen, PreparedRecovery? Refusal);
