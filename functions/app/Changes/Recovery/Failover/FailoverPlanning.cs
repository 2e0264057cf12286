using Ham4Db.Core.Planning;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Publishing;

namespace Ham4Db.Functions.Changes;

/// <summary>Plans a failover on fresh probes, and judges what its isolation of the old primary proves about a loss.</summary>
public sealed class FailoverPlanning(
    TopologyReader reader,
    EngineRegistry engines,
    FleetStore store,
    GateCheck gate,
    LostEventCounter losses,
    Ham4DbOptions options,
    ThisProcess process
)
{
    /// <summary>Probes every member but the old primary.</summary>
    internal Task<ClusterTopology> ProbeAsync(RecoveryStepInput input, CancellationToken cancellationToken)
    {
        var timeout = ProbeTimeouts.Patience(process, input.Request.SeenBy, FailoverTimeouts.Probe);
        return reader.ProbeAsync(input.Ticket.ClusterId, timeout, input.Request.Primary, cancellationToken);
    }

    /// <summary>Chooses the candidate and the steps.</summary>
    internal async Task<RecoveryPlan> PlanAsync(
        ClusterTopology topology,
        RecoveryStepInput input,
        IEnumerable<InstanceKey> overwritten,
        IReadOnlyList<InstanceKey> unreached,
        CancellationToken cancellationToken
    )
    {
        var unlisted = await RouterFindings.FindUnroutableAsync(store, options, topology, cancellationToken);
        var policy = Policies.ForRecovery(options, topology);
        policy = policy with
        {
            DataLoss = Policies.DataLossOf(options, input.Request.ClusterName, input.Request.ClusterAlias),
            IsForced = input.Request.IsForced,
            AcceptsLoss = input.Request.AcceptsLoss,
            Site = input.Request.Site,
            IsOldPrimaryReverted = input.Request.IsReverted,
            OldPrimaryRanUnseen = input.Request.Outage is { RanUnseen: true },
            IgnoredForPromotion = policy.IgnoredForPromotion.Concat(input.FailedCandidates).ToHashSet(),
            Overwritten = overwritten.ToHashSet(),
            Unroutable = [.. unlisted, .. unreached],
        };
        return RecoveryPlanner.PlanDeadPrimary(topology, input.Request.Primary, policy, input.Request.Designated);
    }

    /// <summary>Plans on the replicas' final positions.</summary>
    /// <returns>The plan or its refusal, and whether another isolation could lift that refusal.</returns>
    internal async Task<(PreparedRecovery Prepared, bool CanIsolateMore)> FinishAsync(
        RecoveryStepInput input,
        FailureObservation seen,
        Isolation isolation,
        Task<IReadOnlyList<InstanceKey>> unreached,
        CancellationToken cancellationToken
    )
    {
        var (fenced, wasFencedAtOnce, receivers) = isolation;
        var topology = await ProbeAsync(input, cancellationToken);
        var planned = await PlanAsync(topology, input, receivers.Overwritten, await unreached, cancellationToken);
        var plan = await losses.CompleteAsync(planned, cancellationToken);
        if (receivers.FindConnected(topology).Except(seen.Silent).Any() && !input.Request.ReplacesLiving)
        {
            var reason = $"A replica is connected to {plan.OldPrimary} again; no replica was promoted.";
            return (seen.Refuse(reason), CanIsolateMore: false);
        }

        // An expired lease is no proof that nothing is lost, because the agent may have died with the primary's pause.
        var isFenceConfirmed = wasFencedAtOnce && await ConfirmFenceAsync(plan.OldPrimary, cancellationToken);
        var needsStoppedReceivers = !fenced.IsDone || (!isFenceConfirmed && plan.Loss.Verdict == LossVerdict.None);
        if (needsStoppedReceivers && receivers.FindDoubt(topology, plan.OldPrimary) is { } doubt)
        {
            var policy = Policies.DataLossOf(options, input.Request.ClusterName, input.Request.ClusterAlias);
            if (policy == DataLossPolicy.Require && !input.Request.IsForced)
            {
                var reason = $"{doubt} DataLossPolicy is require. {PromotionGate.Override(plan.OldPrimary)}";
                return (seen.Refuse(reason), !input.Request.ReplacesLiving && receivers.CanStopMore(topology));
            }

            plan = plan with { Loss = StoppedReceivers.WithDoubt(plan.Loss, doubt) };
        }

        // The WAL of openGauss cannot show whether it has run again, so its agent must be there to prevent that.
        var staysOut =
            !engines.For(plan.OldPrimary).FenceStops
            || (wasFencedAtOnce ? isFenceConfirmed : input.Request.Outage is { FencesItself: true });
        var prepared = PreparedRecovery.Of(plan, topology, plan.ExplainBlockers()) with
        {
            SeenBy = process.Id,
            WasLossless = WasLossless(topology, plan) && staysOut,
            IsUnfenced = !fenced.IsDone,
            HoldReason = gate.RefusePromotion(input.Request, seen.Topology)?.Reason,
            Stranded = await FindStrandedAsync(topology, plan, input, cancellationToken),
        };
        return (prepared, CanIsolateMore: false);
    }

    private async Task<IReadOnlyList<InstanceKey>> FindStrandedAsync(
        ClusterTopology topology,
        RecoveryPlan plan,
        RecoveryStepInput input,
        CancellationToken cancellationToken
    )
    {
        var state = await store.States.GetAsync(input.Ticket.ClusterId, cancellationToken);
        var replicas = input.Request.Replicas.ToHashSet();
        if (state.LastRecovery is { IsAbandoned: true, Plan.Candidate: { } abandoned })
        {
            replicas.Add(abandoned);
        }

        return
        [
            .. replicas
                .Where(key => key != plan.OldPrimary && key != plan.Candidate)
                .Where(key =>
                    topology.Members.GetValueOrDefault(key)
                        is { IsLastCheckValid: true, Snapshot: { IsReplica: false, IsReadOnly: true } }
                ),
        ];
    }

    // An agent's port refuses connections when only the agent has died, so the agent itself must show the fence.
    private async Task<bool> ConfirmFenceAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        var engine = engines.For(key);
        if (!engine.FenceStops)
        {
            return true;
        }

        var outcome = await engine.ProbeAsync(key, FailoverTimeouts.Probe, cancellationToken);
        return outcome.Snapshot?.Condition?.State == ServerState.Fenced;
    }

    private static bool WasLossless(ClusterTopology topology, RecoveryPlan plan) =>
        plan.Loss is { IsKnown: false, Durability: DurabilityClass.Synchronous, Verdict: LossVerdict.None }
        && topology.Members.TryGetValue(plan.OldPrimary, out var old)
        && topology.LocalReplicasOf(plan.OldPrimary).Count(m => !m.IsLastCheckValid)
            < old.Snapshot.SemiSync.WaitForReplicaCount;
}
