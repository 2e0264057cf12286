using System.Collections.Concurrent;
using System.Diagnostics;
using Ham4Db.Core.Analysis;
using Ham4Db.Core.Gtid;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Inventory;
using Ham4Db.Functions.Monitoring;
using Ham4Db.Functions.Recovery.Fencing;
using Ham4Db.Functions.Store;

namespace Ham4Db.Functions.Recovery.Failover;

/// <summary>Makes sure that the primary is dead, fences what can be fenced, cuts the replicas off from it and plans on their final positions.</summary>
public sealed class PrepareFailover(
    TopologyReader reader,
    EngineRegistry engines,
    PrimaryLock primaryLock,
    FencedSessionFactory guard,
    FleetStore store,
    WriteFence fence,
    RecoveryTimeline timeline,
    LostEventCounter losses,
    SelfFencingWait selfFencing,
    Ham4DbOptions options
)
{
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PingTimeout = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan FenceTimeout = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan Moment = TimeSpan.FromSeconds(3);

    /// <summary>Runs the activity. Run twice, it finds the replicas cut off already and plans the same. Where it ends with a problem, <see cref="UndoFailover"/> undoes what it did.</summary>
    [Function(DurableNames.PrepareFailover)]
    public async Task<PreparedRecovery> RunAsync([ActivityTrigger] RecoveryStepInput input, FunctionContext context)
    {
        var cancellationToken = context.CancellationToken;
        var failed = input.Request.Primary;
        var patience = Evidence.Patience(input.Request.SeenBy, ProbeTimeout);
        await using var claim = primaryLock.Begin(input.Ticket, doubtful: [failed], cancellationToken);
        var (topology, answer, silent) = await LookAsync(input, patience, cancellationToken);
        if (WhyNot(topology, answer, silent, input) is { } known)
        {
            return known;
        }
        try
        {
            if (await claim.TakenAsync())
            {
                // What was seen is what was there before whoever had it began.
                (topology, answer, silent) = await LookAsync(input, patience, cancellationToken);
                if (WhyNot(topology, answer, silent, input) is { } changed)
                {
                    return changed;
                }
            }
        }
        catch (RecoverySupersededException exception)
        {
            return new PreparedRecovery(Plan(topology, input), IdentityOf(topology, failed), exception.Message);
        }

        var (plan, serverId) = (Plan(topology, input), IdentityOf(topology, failed));
        ConcurrentDictionary<InstanceKey, bool> overwritten = [];
        // What stands still already, perhaps on somebody's purpose, is not to be started when this is undone.
        Task[] StopReceivers() =>
            [
                .. plan
                    .Steps.Where(s =>
                        s.Kind == PlanStepKind.StopReceiver
                        && topology.Members[s.Target].Snapshot.Replication?.Receiver != ReplicationThreadState.Stopped
                    )
                    .Select(s => StopReceiverAsync(input, s.Target, overwritten, cancellationToken)),
            ];

        try
        {
            // Each moment in which they can reach a primary with an older state may spoil them.
            var early = input.Request.Code == AnalysisCode.OutdatedPrimary ? StopReceivers() : null;
            if (answer.IsAlive && await FenceLivingAsync(input, cancellationToken) is { Length: > 0 } unfenced)
            {
                await Task.WhenAll(early ?? []);
                return new PreparedRecovery(plan, serverId, unfenced);
            }

            Task<bool>[] fences =
            [
                .. plan
                    .Steps.Where(s => s.Kind == PlanStepKind.FenceOldPrimary && s.Target == failed)
                    .Select(s => FenceAsync(input.Ticket, s, cancellationToken)),
            ];
            var others = plan
                .Steps.Where(s => s.Kind == PlanStepKind.FenceOldPrimary && s.Target != failed)
                .Select(s => FenceAsync(input.Ticket, s, cancellationToken));
            var started = Stopwatch.GetTimestamp();
            await Task.WhenAll([.. fences, .. others, .. early ?? StopReceivers()]);
            var isFenced = answer.IsAlive || fences.Any(fence => fence.Result);
            var hasWaited = !isFenced && await selfFencing.RunAsync(input.Ticket, failed, cancellationToken);
            // A replica may have hung meanwhile, perhaps the best of them.
            hasWaited |= !isFenced && Stopwatch.GetElapsedTime(started) > Moment;
            if (hasWaited && await AfterWaitAsync(input, cancellationToken) is { Length: > 0 } back)
            {
                return new PreparedRecovery(plan, serverId, back);
            }
        }
        catch (RecoverySupersededException exception)
        {
            return new PreparedRecovery(plan, serverId, exception.Message);
        }

        topology = await reader.ProbeAsync(input.Ticket.ClusterId, patience, failed, cancellationToken);
        plan = await losses.CompleteAsync(Plan(topology, input, overwritten.Keys), cancellationToken);
        return new PreparedRecovery(plan, serverId, plan.IsExecutable ? "" : Explain(plan))
        {
            WasLossless = WasLossless(topology, plan),
            Stranded = await FindStrandedAsync(topology, plan, input, cancellationToken),
        };
    }

    private async Task<(ClusterTopology Topology, LivenessOutcome Answer, IReadOnlyList<InstanceKey> Silent)> LookAsync(
        RecoveryStepInput input,
        TimeSpan patience,
        CancellationToken cancellationToken
    )
    {
        var failed = input.Request.Primary;
        var ping = engines
            .For(failed)
            .PingAsync(failed, Evidence.Patience(input.Request.SeenBy, PingTimeout), cancellationToken);
        var silent = FindStillSilentAsync(input.Request.SilentReplicas, cancellationToken);
        return (
            await reader.ProbeAsync(input.Ticket.ClusterId, patience, failed, cancellationToken),
            await ping,
            await silent
        );
    }

    private async Task<IReadOnlyList<InstanceKey>> FindStillSilentAsync(
        IReadOnlyList<ReceiverProgress> before,
        CancellationToken cancellationToken
    )
    {
        await using var receivers = await ReceiverWatch.OpenAsync(
            engines,
            before.Select(p => p.Replica),
            cancellationToken
        );
        return [.. before.Intersect(await receivers.ReadAsync(cancellationToken)).Select(p => p.Replica)];
    }

    /// <summary>What forbids to change anything, by what is seen; null when nothing does.</summary>
    private PreparedRecovery? WhyNot(
        ClusterTopology topology,
        LivenessOutcome answer,
        IReadOnlyList<InstanceKey> silent,
        RecoveryStepInput input
    )
    {
        var (plan, failed, replicas) = (Plan(topology, input), input.Request.Primary, input.Request.Replicas);
        PreparedRecovery Because(string problem) => new(plan, IdentityOf(topology, failed), problem);
        if (
            ForeignPromotion.Find(topology, plan.OldPrimary, replicas, replicas, input.FailedCandidates) is
            { } succession
        )
        {
            return Because($"{succession.Reason} Nothing was changed.") with
            {
                SucceededBy = topology.Members.GetValueOrDefault(succession.Successor) is { IsLastCheckValid: true }
                    ? succession.Successor
                    : null,
            };
        }
        if (!input.Request.ReplacesLiving && LivenessProblem(topology, answer, silent, failed) is { Length: > 0 } alive)
        {
            return Because(alive);
        }
        return plan.IsExecutable ? null : Because(Explain(plan));
    }

    private static string IdentityOf(ClusterTopology topology, InstanceKey key) =>
        topology.Members.TryGetValue(key, out var member) ? DirectoryEntry.IdentityOf(member.Snapshot) : "";

    private async Task<IReadOnlyList<InstanceKey>> FindStrandedAsync(
        ClusterTopology topology,
        RecoveryPlan plan,
        RecoveryStepInput input,
        CancellationToken cancellationToken
    )
    {
        var before = await store.States.GetAsync(input.Ticket.ClusterId, cancellationToken);
        IEnumerable<InstanceKey> replicas = before.LastRecovery is { IsAbandoned: true, Plan.Candidate: { } left }
            ? input.Request.Replicas.Append(left)
            : input.Request.Replicas;
        return
        [
            .. replicas
                .Distinct()
                .Where(key =>
                    key != plan.OldPrimary
                    && key != plan.Candidate
                    && topology.Members.GetValueOrDefault(key)
                        is { IsLastCheckValid: true, Snapshot: { IsReplica: false, IsReadOnly: true } }
                ),
        ];
    }

    private static bool WasLossless(ClusterTopology topology, RecoveryPlan plan) =>
        plan.Loss is { IsKnown: false, Durability: DurabilityClass.Synchronous }
        && topology.Members.TryGetValue(plan.OldPrimary, out var old)
        && topology.ReplicasOf(plan.OldPrimary).Count(m => !m.IsLastCheckValid)
            < old.Snapshot.SemiSync.WaitForReplicaCount;

    /// <summary>What forbids a plan, in words.</summary>
    internal static string Explain(RecoveryPlan plan) => string.Join(' ', plan.Blockers.Select(b => b.Reason));

    private RecoveryPlan Plan(
        ClusterTopology topology,
        RecoveryStepInput input,
        IEnumerable<InstanceKey>? overwritten = null
    )
    {
        var policy = Policies.ForRecovery(options, topology);
        policy = policy with
        {
            IsForced = input.Request.IsForced,
            IgnoredForPromotion = policy.IgnoredForPromotion.Concat(input.FailedCandidates).ToHashSet(),
            Overwritten = (overwritten ?? []).ToHashSet(),
        };
        return RecoveryPlanner.PlanDeadPrimary(topology, input.Request.Primary, policy, input.Request.Designated);
    }

    private static string LivenessProblem(
        ClusterTopology topology,
        LivenessOutcome ping,
        IReadOnlyList<InstanceKey> silent,
        InstanceKey failed
    )
    {
        if (ping.IsAlive)
        {
            var how =
                ping.Failure is { } failure ? $" ({failure.Message})"
                : ping.IsWritable == false ? ", but it is read-only: make it writable, or let another take over"
                : "";
            return $"{failed} answers again{how}; nothing was changed.";
        }

        var connected = topology
            .ReplicasOf(failed)
            .Where(r =>
                r is { IsLastCheckValid: true, Snapshot.Replication.IsConnected: true } && !silent.Contains(r.Key)
            )
            .ToList();
        return connected.Count == 0
            ? ""
            : $"{connected.Count} of its replicas are still connected to {failed} ({string.Join(", ", connected.Select(r => r.Key))}); nothing was changed.";
    }

    private async Task<string> FenceLivingAsync(RecoveryStepInput input, CancellationToken cancellationToken)
    {
        try
        {
            await using var primary = await guard.OpenAsync(input.Ticket, input.Request.Primary, cancellationToken);
            await fence.CloseGivenUpAsync(
                input.Ticket,
                primary,
                $"Make {primary.Key} read-only and end its client connections.",
                cancellationToken
            );
            return "";
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            return $"{input.Request.Primary} answers and cannot be fenced: {exception.Message} Promoting another instance would make two writable primaries.";
        }
    }

    private async Task<bool> FenceAsync(FencingToken ticket, PlanStep step, CancellationToken cancellationToken)
    {
        var isFenced = false;
        await timeline.StepAsync(
            ticket,
            RecoveryTimeline.Fence,
            step.Target,
            step.Description,
            async () =>
            {
                // It goes over a connection that is kept, which no lock ends.
                await FencedSession.EnsureInChargeAsync(store, ticket, cancellationToken);
                isFenced = await engines.For(step.Target).TryFenceAsync(step.Target, FenceTimeout, cancellationToken);
            },
            cancellationToken
        );
        return isFenced;
    }

    // The wait is long: meanwhile it may have come back.
    private async Task<string> AfterWaitAsync(RecoveryStepInput input, CancellationToken cancellationToken)
    {
        var failed = input.Request.Primary;
        if (!(await engines.For(failed).PingAsync(failed, Evidence.Patient, cancellationToken)).IsAlive)
        {
            return "";
        }
        return input.Request.ReplacesLiving
            ? await FenceLivingAsync(input, cancellationToken)
            : $"{failed} answers again; nobody was promoted.";
    }

    private async Task StopReceiverAsync(
        RecoveryStepInput input,
        InstanceKey key,
        ConcurrentDictionary<InstanceKey, bool> overwritten,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await using var replica = await guard.OpenAsync(input.Ticket, key, cancellationToken);
            // Once it is cut off nothing tells that any more.
            if (
                input.Request.Code == AnalysisCode.OutdatedPrimary
                && OlderState.IsOverwritten(await replica.Session.ProbeAsync(cancellationToken))
            )
            {
                overwritten[key] = true;
            }
            await replica.ChangeAsync(
                RecoveryTimeline.StopReceiver,
                $"Stop receiving on {key}, so that its position is final.",
                session => session.StopReceiverAsync(cancellationToken),
                cancellationToken
            );
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            // The probe that follows sees it as it is; the plan on final positions decides without it.
        }
    }
}
