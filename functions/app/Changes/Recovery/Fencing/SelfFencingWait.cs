using Ham4Db.Core.Planning;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;
using Ham4Db.Storage;

namespace Ham4Db.Functions.Changes;

/// <summary>
/// Waits until the agent of an unreachable primary has fenced it. The wait begins after the replicas' receivers have
/// stopped, because until then the replicas may renew the primary's write lease. It is shortened by the time for which
/// the lease has provably not been renewed, so a lost host's lease expires during the tolerance. An agent
/// that can be reached, as beside a hung server, ends the lease on request.
/// </summary>
public sealed class SelfFencingWait(
    AgentDirectory agents,
    AgentTestimony testimony,
    EngineRegistry engines,
    TopologyReader reader,
    FleetStore store,
    RecoveryTimeline timeline,
    Ham4DbOptions options,
    TimeProvider time,
    ThisProcess process
)
{
    /// <summary>The step that waits.</summary>
    public const string Step = "wait-for-self-fencing";

    /// <summary>The step that lets managers renew the lease of a demoted primary, because it has no successor.</summary>
    public const string ResumeStep = "resume-old-primary";

    // In that time every process that answers agents knows that it must not, and an answer on its way has arrived.
    private static readonly TimeSpan Notice = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Spare = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(500);

    /// <summary>Waits if there is something to wait for.</summary>
    /// <param name="input">The failover.</param>
    /// <param name="topology">The cluster before its receivers were stopped.</param>
    /// <param name="fenced">The result of the manager's own fence.</param>
    /// <param name="areReceiversStopped">No attempt to stop a receiver has failed.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>The result of the fence afterward. "Not done" forbids the promotion.</returns>
    public async Task<StepResult> RunAsync(
        RecoveryStepInput input,
        ClusterTopology topology,
        StepResult fenced,
        bool areReceiversStopped,
        CancellationToken cancellationToken
    )
    {
        var request = input.Request;
        var key = request.Primary;
        await agents.RefreshAsync(cancellationToken);
        var wait = WaitFor(testimony.ReportOf(key));
        var isTrusted = request.Outage?.FencesItself ?? testimony.WasRunning(key, TimeSpan.Zero);

        // A refused connection can come from a firewall, so a running agent is asked.
        if (
            fenced.IsDone
            && (!isTrusted || wait == TimeSpan.Zero || await testimony.ConfirmsDownAsync(key, cancellationToken))
        )
        {
            return fenced;
        }

        var needsReplicas =
            request.Outage is { } outage
            && topology.Members.TryGetValue(key, out var primary)
            && PromotionGate.NeedsReplicasToCommit(primary, outage);
        var isStarved =
            needsReplicas
            && areReceiversStopped
            && topology.LocalReplicasOf(key).All(replica => replica.IsLastCheckValid);
        if (wait > TimeSpan.Zero && (!isStarved || options.PromoteUnreachedAfterSeconds > 0))
        {
            // A silent member was not stopped, and each further probe of it would prolong the outage.
            List<InstanceKey> responding =
            [
                .. topology.Members.Values.Where(m => m.IsLastCheckValid).Select(m => m.Key),
            ];
            var hasReturned = false;
            await timeline.StepAsync(
                input.Ticket,
                Step,
                key,
                $"{key} could be neither reached nor made read-only: wait up to {Math.Ceiling(wait.TotalSeconds)} s, in which its agent stops it.",
                async () =>
                {
                    hasReturned = await HoldAsync(input, responding, wait, cancellationToken);
                },
                cancellationToken
            );
            if (hasReturned)
            {
                return StepResult.NotDone($"{key} responds again; no replica was promoted.");
            }
            if (isTrusted && testimony.FencesWithout(key, await FindStoppedAsync(input, responding, cancellationToken)))
            {
                return StepResult.Done;
            }
        }

        // The gate let this failover pass only because it expected the agent's fence.
        var wasRequired =
            request is { IsForced: false, Outage.FencesItself: true }
            && !needsReplicas
            && Policies.ForGate(options, topology, isWithoutStore: false).DataLoss == DataLossPolicy.Require;
        return wasRequired && !fenced.IsDone
            ? StepResult.NotDone($"{fenced.Reason} DataLossPolicy is require. {PromotionGate.Override(key)}")
            : fenced;
    }

    /// <summary>Returns the write lease to a demoted primary. The caller must have ruled out a successor.</summary>
    /// <returns>Whether a primary that may have been suspended answers again.</returns>
    public async Task<bool> ResumeDemotedAsync(RecoveryStepInput input, CancellationToken cancellationToken) =>
        await ReturnLeaseAsync(input, cancellationToken)
        && await AwaitResumeAsync(input.Request.Primary, cancellationToken);

    /// <summary>The same without waiting.</summary>
    /// <returns>Whether the primary is demoted, and its agent uses the lease.</returns>
    public async Task<bool> ReturnLeaseAsync(RecoveryStepInput input, CancellationToken cancellationToken)
    {
        var key = input.Request.Primary;
        await agents.RefreshAsync(cancellationToken);
        var state = await store.States.GetAsync(input.Ticket.ClusterId, cancellationToken);
        if (
            testimony.ReportOf(key)?.LeaseWitnesses is null
            || !state.Demoted.Any(d => d.Key == key && d.RecoveryUid == input.Ticket.Uid)
        )
        {
            return false;
        }

        if ((await timeline.BegunAsync(input.Ticket, ResumeStep, cancellationToken)).Count == 0)
        {
            await timeline.StepAsync(
                input.Ticket,
                ResumeStep,
                key,
                $"No replica was promoted: renew the write lease of {key}.",
                () => Task.CompletedTask,
                cancellationToken
            );
        }

        return true;
    }

    /// <summary>Gives the agent time to resume its primary after the failover was given up.</summary>
    /// <returns>Whether a primary that may have been suspended answers again.</returns>
    public async Task<bool> AwaitResumeAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        await agents.RefreshAsync(cancellationToken);
        if (
            testimony.ReportOf(key) is not { LeaseWitnesses.Length: > 0 } report
            || !testimony.WasRunning(key, TimeSpan.Zero)
        )
        {
            return false;
        }

        // Within two renewals, an agent that can be reached has resumed its server or reported that it is suspended.
        var term = TimeSpan.FromSeconds(report.SelfFencingSeconds);
        var reportedBy = time.GetSteadyNow() + Notice + (term * 2 / 5);
        var end = time.GetSteadyNow() + Notice + term;
        while (time.GetSteadyNow() < (testimony.ReportOf(key) is { IsSuspended: true } ? end : reportedBy))
        {
            var pause = Task.Delay(Poll, time, cancellationToken);
            var answer = await engines.For(key).PingAsync(key, Poll, cancellationToken);
            if (answer.IsAlive)
            {
                return true;
            }
            if (await testimony.ConfirmsDownAsync(key, cancellationToken))
            {
                return false;
            }
            await pause;
        }
        return false;
    }

    private TimeSpan WaitFor(AgentReport? report) =>
        report switch
        {
            null or { SelfFencingSeconds: <= 0 } => TimeSpan.Zero,
            { LeaseWitnesses: null } => TimeSpan.FromSeconds(options.PromoteUnreachedAfterSeconds),
            _ => TimeSpan.FromSeconds(Math.Max(options.PromoteUnreachedAfterSeconds, report.SelfFencingSeconds)),
        };

    /// <summary>Refuses the agent's heartbeats for a time.</summary>
    /// <returns>Whether the primary answered meanwhile. It then keeps its role, because its new commits reach no replica.</returns>
    private async Task<bool> HoldAsync(
        RecoveryStepInput input,
        List<InstanceKey> responding,
        TimeSpan wait,
        CancellationToken cancellationToken
    )
    {
        using var holding = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var expiry = WaitForExpiryAsync(input, responding, Notice + wait, cancellationToken);
        if (options.PromoteUnreachedAfterSeconds == 0)
        {
            expiry = Task.WhenAny(expiry, RevokeAsync(input.Request.Primary, holding.Token)).Unwrap();
        }
        try
        {
            return await HoldUntilAsync(input, expiry, Notice + wait, cancellationToken);
        }
        finally
        {
            await holding.CancelAsync();
        }
    }

    private async Task<bool> HoldUntilAsync(
        RecoveryStepInput input,
        Task expiry,
        TimeSpan limit,
        CancellationToken cancellationToken
    )
    {
        var key = input.Request.Primary;
        var end = time.GetSteadyNow() + limit;
        var hasReturned = false;
        while (!hasReturned && !expiry.IsCompleted && end - time.GetSteadyNow() is { Ticks: > 0 } left)
        {
            // The hold is rewritten because it would end too early if the wall clock were set forward.
            await store.AgentHolds.SaveAsync(new AgentHold(key, time.GetUtcNow() + left + Spare), cancellationToken);
            var pause = Task.Delay(Poll, time, cancellationToken);
            var ping = engines.For(key).PingAsync(key, Poll, cancellationToken);
            await Task.WhenAny(Task.WhenAll(ping, pause), expiry);
            hasReturned =
                ping is { IsCompletedSuccessfully: true, Result.IsAlive: true } && !input.Request.ReplacesLiving;
        }

        await store.AgentHolds.RemoveAsync(key, cancellationToken);
        if (expiry.IsCompleted)
        {
            // An error is no proof of the expiry.
            await expiry;
        }

        return hasReturned;
    }

    /// <summary>Ends when the primary's agent has given up the lease, at a time when nothing renews it any longer.</summary>
    private async Task RevokeAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        await Task.Delay(Notice, time, cancellationToken);
        while (!await testimony.TryRevokeLeaseAsync(key, cancellationToken))
        {
            await Task.Delay(Poll, time, cancellationToken);
        }
    }

    /// <summary>Ends when the lease has provably expired. Without a proof, that is after the end of the whole wait.</summary>
    private async Task WaitForExpiryAsync(
        RecoveryStepInput input,
        List<InstanceKey> responding,
        TimeSpan term,
        CancellationToken cancellationToken
    )
    {
        var silence = TimeSpan.Zero;
        try
        {
            // An operator's own minimum wait is kept.
            if (options.PromoteUnreachedAfterSeconds == 0)
            {
                var stopped = await FindStoppedAsync(input, responding, cancellationToken);
                silence = await testimony.FindLeaseSilenceAsync(input.Request.Primary, stopped, cancellationToken);
            }
        }
        catch (StoreUnavailableException)
        {
            // The whole wait needs no proof.
        }

        if (silence < term)
        {
            await Task.Delay(term - silence, time, cancellationToken);
        }
    }

    private async Task<IEnumerable<InstanceKey>> FindStoppedAsync(
        RecoveryStepInput input,
        List<InstanceKey> responding,
        CancellationToken cancellationToken
    )
    {
        await agents.RefreshAsync(cancellationToken);
        var topology = await reader.LookAsync(
            input.Ticket.ClusterId,
            responding,
            ProbeTimeouts.Patience(process, input.Request.SeenBy, FailoverTimeouts.Probe),
            cancellationToken
        );
        return topology
            .Members.Values.Where(member => member.IsLastCheckValid)
            .Where(member => member.Snapshot.Replication is null or { Receiver: ReplicationThreadState.Stopped })
            .Select(member => member.Key);
    }
}
