using Ham4Db.Core.Analysis;
using Ham4Db.Core.Gtid;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Core.Rebuilding;
using Ham4Db.Core.Sites;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;

namespace Ham4Db.Functions.Monitoring;

/// <summary>Starts the recovery that a cluster's findings call for, if it may start automatically.</summary>
public sealed class RecoveryTrigger(
    MonitoredCluster cluster,
    StartThrottle starts,
    OutageEvidence outages,
    GateCheck gate,
    TermExchange terms,
    OwnerPrecedence precedence,
    Ham4DbOptions options,
    TimeProvider time,
    ThisProcess process,
    ILogger<RecoveryTrigger> logger
)
{
    private readonly HashSet<(InstanceKey Instance, AnalysisCode Code)> _recorded = [];

    /// <summary>Starts at most one; <paramref name="silent"/> are the replicas whose overdue heartbeats the findings rest on.</summary>
    public async Task StartAsync(
        ClusterRecord record,
        ClusterTopology topology,
        IReadOnlyList<ReceiverProgress> silent,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        if (cluster.State.ActiveRecovery is not null)
        {
            return;
        }
        if (ObserveOnly.Applies(options, record.Name, record.Alias))
        {
            await RecordAsync(record, topology, cancellationToken);
            return;
        }

        var now = time.GetUtcNow();
        var requests = AutoRecoveryPolicy
            .Automatic(record.Findings, options, record.Name, record.Alias)
            .Where(c =>
                (!cluster.State.HoldsElections() || (c.Kind.ReplacesSource() && HasOpenPrimary(topology)))
                && !IsSettledByDemotion(c.Kind, c.Finding, cluster.State)
                && !IsCandidateInDoubt(c.Kind, c.Finding, cluster.State)
                && !IsOwnDoing(c.Finding, topology, cluster.State)
            )
            .Select(c => Request(c.Kind, c.Finding, record, topology) with { SilentReplicas = silent })
            .ToList();
        // A recovery that is held back must not keep another from its turn.
        var request = requests.Find(r => !IsHeldBack(r, now) && WhyNot(r, topology) is null)
            ?? requests.FirstOrDefault();
        if (request is null)
        {
            return;
        }

        if (WhyNot(request, topology) is { } blocker)
        {
            await RefuseAsync(request, blocker, client, cancellationToken);
            return;
        }

        if (precedence.Yields(request))
        {
            return;
        }

        request = request with { LockQuorum = gate.LockQuorumOf(request, topology) };
        var isStarted = await starts.StartAsync(
            RecoverCluster.InstanceId(cluster.Id, cluster.State.Generation),
            DurableNames.RecoverCluster,
            request,
            client,
            cancellationToken
        );
        if (isStarted && !IsHeldBack(request, now))
        {
            precedence.NoteRecovery();
            Log.Recovering(logger, request.Primary, cluster.Id);
        }
    }

    // During an election the agents move the replicas, so a manager's view of who follows whom is about to be outdated.
    private static bool HasOpenPrimary(ClusterTopology topology) =>
        topology.Primary is { IsLastCheckValid: true, Snapshot.IsReadOnly: false };

    // A demoted server may have a successor, unless its failover gave way to it and then found its data stale.
    private static bool IsSettledByDemotion(RecoveryKind kind, Finding finding, ClusterState state) =>
        state.Demoted.Any(demoted =>
            demoted.Key == finding.Instance && !(demoted.ReturnedStale && kind == RecoveryKind.DeadPrimary)
        );

    // A candidate that may have been promoted only looks like a replica, and its followers may have its commits.
    private static bool IsCandidateInDoubt(RecoveryKind kind, Finding finding, ClusterState state) =>
        kind.ReplacesSource() && state.FindUnsettled()?.Recovery.Plan?.Candidate == finding.Instance;

    // A switchover shuts a PostgreSQL primary down, and openGauss restarts a server that hands its role over. A recovery of
    // that would take the epoch from the work that causes it; a primary that dies during an operation still counts.
    internal static bool IsOwnDoing(Finding finding, ClusterTopology topology, ClusterState state)
    {
        var change = state.ActiveRecovery ?? state.FindUnsettled()?.Recovery;
        if (change?.Plan is { Switchover.ShutsDown: true } plan && plan.OldPrimary == finding.Instance)
        {
            return true;
        }

        // A seal may restart the old primary.
        if (
            state.HoldsElections()
            && change is { Kind: RecoveryKind.PlannedTakeover }
            && change.Failed == finding.Instance
        )
        {
            return true;
        }

        return topology.Members.GetValueOrDefault(finding.Instance)?.Snapshot is { Condition: not null } snapshot
            && (
                state.ActiveRecovery is { Kind: RecoveryKind.PlannedTakeover }
                || (state.ActiveOperation is not null && snapshot.IsReplica)
            );
    }

    /// <summary>Records, once for each finding, the recovery that would start if the cluster were not only observed.</summary>
    private async Task RecordAsync(ClusterRecord record, ClusterTopology topology, CancellationToken cancellationToken)
    {
        _recorded.IntersectWith(record.Findings.Select(finding => (finding.Instance, finding.Code)));
        foreach (var finding in record.Findings.Where(finding => finding is { IsSkippable: false, IsGuessed: false }))
        {
            if (
                AutoRecoveryPolicy.KindFor(finding.Action) is not { } kind
                || _recorded.Contains((finding.Instance, finding.Code))
                || WhyNot(Request(kind, finding, record, topology), topology) is not null
            )
            {
                continue;
            }

            var policy = Policies.ForRecovery(options, topology);
            var plan =
                kind == RecoveryKind.DeadPrimary
                    ? RecoveryPlanner.PlanDeadPrimary(topology, finding.Instance, policy)
                    : RecoveryPlanner.PlanRepair(kind, topology, finding.Instance, policy);
            var outcome = plan.IsExecutable
                ? $"Steps: {string.Join(' ', plan.Steps.Select(step => step.Description))} Loss: {plan.Loss.Description}"
                : $"The plan is refused: {plan.ExplainBlockers()}";
            _recorded.Add((finding.Instance, finding.Code));
            await cluster.AuditAsync(
                "would-recover",
                finding.Instance,
                $"{finding.Code}. {outcome}",
                cancellationToken
            );
        }
    }

    private bool IsHeldBack(RecoveryRequest request, DateTimeOffset now)
    {
        var isOn = new GlobalSwitch(AreRecoveriesDisabled: false, "", now);
        return RecoveryGate.Refuse(
            cluster.State,
            request,
            isOn,
            TimeSpan.FromSeconds(options.RecoveryPeriodBlockSeconds),
            now
        )
            is not null;
    }

    private RecoveryRequest Request(
        RecoveryKind kind,
        Finding finding,
        ClusterRecord record,
        ClusterTopology topology
    ) =>
        new()
        {
            ClusterId = cluster.Id,
            ClusterName = record.Name,
            ClusterAlias = record.Alias,
            Kind = kind,
            Code = finding.Code,
            Primary = finding.Instance,
            Process = FailedProcess.Of(topology, finding.Instance),
            Replicas = [.. topology.ReplicasOf(finding.Instance).Select(r => r.Key)],
            Receiving = [.. topology.ReceiversOf(finding.Instance)],
            Witnesses =
            [
                .. topology.LocalReplicasOf(finding.Instance).Where(Witnesses.CannotConnect).Select(r => r.Key),
            ],
            SeenBy = process.Id,
            FollowsRestart = topology.Members[finding.Instance].RestartedReadOnly,
            IsReverted = topology.Members[finding.Instance].IsReverted,
            Outage = cluster.Instances.TryGetValue(finding.Instance, out var failed) ? outages.Describe(failed) : null,
            NoticedAt = cluster.Instances.TryGetValue(finding.Instance, out var watch) ? watch.TroubleSince : null,
        };

    private PlanBlocker? WhyNot(RecoveryRequest request, ClusterTopology topology)
    {
        if (request.Kind.ReplacesSource())
        {
            var hasWitness = topology.ReplicasOf(request.Primary).Any(Witnesses.CannotConnect);
            return hasWitness ? gate.Refuse(request, topology) : PromotionGate.NoWitness(request.Primary);
        }

        if (request is { Kind: RecoveryKind.DeadPrimary, ReplacesLiving: false, Outage: null })
        {
            return new PlanBlocker(BlockerCode.WithinTolerance, $"No ping of {request.Primary} has failed yet.");
        }

        if (
            request.ReplacesStuck()
            && PromotionGate.CheckStuckPrimary(
                topology.Members[request.Primary],
                Policies.ForGate(options, topology, isWithoutStore: false)
            )
                is { } early
        )
        {
            return early;
        }

        if (
            request.Kind is RecoveryKind.DeadPrimary or RecoveryKind.ReadOnlyPrimary
            && SiteOutage.FindPossibleSuccessor(topology, cluster.State.Term?.Process) is { } silent
        )
        {
            return new PlanBlocker(
                BlockerCode.NoQuorum,
                $"The active site has restarted, and the site of {silent.Key} is silent and may have been promoted. If it was not, begin a new downtime for {silent.Key}."
            );
        }

        if (request.Kind == RecoveryKind.DeadPrimary && terms.Undiscovered is [_, ..] undiscovered)
        {
            return new PlanBlocker(
                BlockerCode.NoQuorum,
                $"The agents name members that this manager has not reached: {string.Join(", ", undiscovered)}. To proceed anyway, run 'ham4db recover {request.Primary}'."
            );
        }

        // Without the placement, a server at a standby site looks like any other candidate.
        if (request.Kind == RecoveryKind.DeadPrimary && terms.AwaitsPlacement())
        {
            return new PlanBlocker(
                BlockerCode.NoQuorum,
                $"A majority of the agents has yet to confirm the zones and sites. {PromotionGate.Override(request.Primary)}"
            );
        }

        // A hopeless attempt would take the epoch from the rejoin or the repair that brings an acknowledger back.
        if (request.Kind == RecoveryKind.SemiSyncReplicas && cluster.State.Term is { IsProtected: true })
        {
            var plan = RecoveryPlanner.PlanRepair(
                request.Kind,
                topology,
                request.Primary,
                Policies.ForRecovery(options, topology)
            );
            return plan.Blockers is [var blocker, ..] ? blocker : gate.Refuse(request, topology);
        }

        if (request.Kind == RecoveryKind.ReadOnlyPrimary && AwaitsItsCopy(topology, request.Primary))
        {
            return new PlanBlocker(
                BlockerCode.NoCandidate,
                $"{request.Primary} stays read-only until the rebuild gives it a replica that can acknowledge commits."
            );
        }

        // A restart has turned semi-synchronous replication off, and only the term says that commits have to wait.
        if (
            request.Kind == RecoveryKind.ReadOnlyPrimary
            && terms.MayBeUnlearned()
            && MayHaveAcknowledger(request, topology)
        )
        {
            return new PlanBlocker(
                BlockerCode.NoQuorum,
                $"{request.Primary} stays read-only until a majority of the agents has shown whether its commits must wait. To proceed anyway, run 'ham4db set-writeable {request.Primary}'."
            );
        }

        var isUnexamined = cluster.Instances.GetValueOrDefault(request.Primary) is { Unjudged: not null };
        if (request.Kind == RecoveryKind.ReadOnlyPrimary && isUnexamined)
        {
            return new PlanBlocker(
                BlockerCode.DataLoss,
                $"{request.Primary} has restarted, and its binary logs have not yet been compared with its replicas."
            );
        }

        return gate.Refuse(request, topology);
    }

    // A primary that has just restarted is discovered without its replicas.
    private bool MayHaveAcknowledger(RecoveryRequest request, ClusterTopology topology) =>
        terms.Undiscovered.Count > 0
        || topology
            .ReplicasOf(request.Primary)
            .Append(topology.Members[request.Primary])
            .Any(member => member.Snapshot.SemiSync.ReplicaEnabled);

    private static bool AwaitsItsCopy(ClusterTopology topology, InstanceKey primary) =>
        RebuildRules.IsPausedForCopy(topology.Members[primary])
        && topology.Desired.Durability is { Acknowledgers: > 0, WhenTooFew: ShortfallPolicy.Block }
        && !topology
            .LocalReplicasOf(primary)
            .Any(replica => replica is { IsLastCheckValid: true, Snapshot.Replication.IsRunning: true });

    private async Task RefuseAsync(
        RecoveryRequest request,
        PlanBlocker blocker,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        if (cluster.State.Block?.Reason == blocker.Reason || !starts.May("refuse:" + blocker.Code))
        {
            return;
        }

        Log.Refused(logger, request.Primary, blocker.Reason);
        var block = new BlockedRecovery(
            request.Primary,
            request.Code,
            blocker.Reason,
            "",
            time.GetUtcNow(),
            Until: null
        )
        {
            ToleranceEndsAt = blocker.Code == BlockerCode.WithinTolerance ? FindToleranceEnd(request) : null,
        };
        await cluster.SignalAsync(client, ClusterOperations.Refuse, block, cancellationToken);
    }

    private DateTimeOffset? FindToleranceEnd(RecoveryRequest request)
    {
        var policy = Policies.ForGate(options, cluster.Topology, isWithoutStore: false);
        return request.Outage is { } outage ? time.GetUtcNow() + policy.ToleranceFor(outage) - outage.Duration : null;
    }
}
