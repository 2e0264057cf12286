using Ham4Db.Core.Operations;
using Ham4Db.Core.Protection;
using Ham4Db.Core.Reconciliation;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Monitoring;

/// <summary>Stores what a cluster teaches about its desired state and its term, and starts the repair of each safe difference.</summary>
/// <remarks>
/// A repair of settings is the operation <c>reconcile</c>. Like any operation it plans again on fresh probes, runs under
/// the cluster's epoch and locks, and gives way to a recovery.
/// </remarks>
public sealed class Reconciler(
    MonitoredCluster cluster,
    Rejoins rejoins,
    Rebuilds rebuilds,
    LostAcknowledgments acknowledgments,
    WriteFence fence,
    SupersededSessions superseded,
    EngineRegistry engines,
    FleetStore store,
    AgentTerms terms,
    TermExchange exchange,
    StartThrottle starts,
    GlobalSwitchCache globalSwitch,
    Ham4DbOptions options,
    TimeProvider time,
    Random random
)
{
    private static readonly TimeSpan StoreAgain = TimeSpan.FromMilliseconds(500);

    // A replica that connects between two probes of one round looks as if its source did not know it.
    private static readonly TimeSpan SecondLook = TimeSpan.FromMilliseconds(500);

    // After a partition, TCP sends a request again within two minutes.
    private static readonly TimeSpan LateStop = TimeSpan.FromMinutes(2);

    private readonly RepairSchedule _schedule = new(time);
    private DateTimeOffset? _withdrawnFor;

    /// <summary>Whether no repair is waiting for its time.</summary>
    public bool IsIdle => _schedule.IsEmpty;

    /// <summary>Runs after each evaluation of the cluster.</summary>
    public async Task RunAsync(
        ClusterRecord record,
        ClusterTopology topology,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        await (
            cluster.State.HoldsElections()
                ? Task.CompletedTask
                : rejoins.AcceptPromotedAsync(topology, client, cancellationToken)
        );
        if (cluster.State.ActiveRecovery is not null)
        {
            return;
        }

        await ReleaseCommitsAsync(topology, cancellationToken);
        await rebuilds.RunAsync(topology, client, cancellationToken);
        var isStored = await LearnAsync(record, topology, client, cancellationToken);
        var differences = Differences.Find(topology, Policies.ForRecovery(options, topology));
        var safe = differences.Where(difference => difference.IsSafe()).ToList();
        _schedule.Keep(safe, isRepairing: cluster.State.ActiveOperation is not null);
        if (ObserveOnly.Applies(options, topology))
        {
            foreach (var difference in safe)
            {
                await RecordAsync(difference, cancellationToken);
            }

            return;
        }

        foreach (var difference in safe.Where(difference => !difference.IsRejoin()))
        {
            // A repair raises the epoch, which would end any rejoin that began with it.
            if (
                await MayRepairAsync(difference, topology, isStored, cancellationToken)
                && await TryRepairAsync(difference, topology, client, cancellationToken)
            )
            {
                return;
            }
        }

        foreach (var difference in safe.Where(difference => difference.IsRejoin()))
        {
            await rejoins.StartAsync(difference, topology, client, cancellationToken);
        }
    }

    /// <returns>Whether the store already has the desired state.</returns>
    private async Task<bool> LearnAsync(
        ClusterRecord record,
        ClusterTopology topology,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        var desired = MarkInterrupted(topology);
        var isStored = ReferenceEquals(desired, cluster.State.Desired);
        var term = await LearnTermAsync(record, topology, cancellationToken);
        var orderEpoch = topology.Members.Keys.Max(key => engines.For(key).Control?.EpochOf(key)) ?? 0;
        var agentEpoch = Math.Max(orderEpoch, terms.EpochOf(cluster.Id));
        var hasLearned = !isStored || term != cluster.State.Term || agentEpoch > cluster.State.Epoch;
        if (hasLearned && !await DropsMemberAsync(desired, cancellationToken) && starts.May("desired", StoreAgain))
        {
            var change = new SetDesiredState(desired, cluster.State.Epoch) { Term = term, AgentEpoch = agentEpoch };
            await cluster.SignalAsync(client, ClusterOperations.SetDesiredState, change, cancellationToken);
        }

        return isStored;
    }

    // A member that was just taken from the agents' term is in the store before this monitor has loaded it.
    private async Task<bool> DropsMemberAsync(DesiredState desired, CancellationToken cancellationToken)
    {
        var dropped = cluster
            .State.Desired.Members.Where(entry =>
                desired.Find(entry.Key) is null && !cluster.Instances.ContainsKey(entry.Key)
            )
            .ToList();
        if (dropped.Count == 0)
        {
            return false;
        }

        var directory = await store.Directory.GetAsync(cancellationToken);
        return dropped.Exists(entry => directory.Find(entry.Key)?.ClusterId == cluster.Id);
    }

    // A stop that got no answer can still arrive. A stopped receiver is then Ham4Db's doing and not an operator's.
    private DesiredState MarkInterrupted(ClusterTopology topology)
    {
        var desired = topology.Desired;
        foreach (var entry in desired.Members.Where(entry => entry.WasInterrupted))
        {
            if (cluster.Instances.GetValueOrDefault(entry.Key) is { Member.IsSilent: true } silent)
            {
                silent.StopPendingAt = time.GetSteadyNow();
            }
        }

        var stopped = cluster
            .Instances.Values.Where(instance => time.GetSteadyNow() - instance.StopPendingAt < LateStop)
            .Where(instance => instance.Member.Snapshot.Replication?.Receiver == ReplicationThreadState.Stopped)
            .Select(instance => instance.Key)
            .Where(key => desired.Find(key) is { WasInterrupted: false })
            .ToList();
        if (stopped.Count == 0)
        {
            return desired;
        }

        var members = desired.Members.Select(entry =>
            stopped.Contains(entry.Key) ? entry with { WasInterrupted = true } : entry
        );
        return desired with { Members = [.. members] };
    }

    private async Task<Term?> LearnTermAsync(
        ClusterRecord record,
        ClusterTopology topology,
        CancellationToken cancellationToken
    )
    {
        // What is seen during an operation is out of date by the time that it could be stored.
        if (cluster.State.ActiveOperation is not null)
        {
            return cluster.State.Term;
        }

        // A fence or a write stop that arrived after the primary was seen writable would look like an operator's choice.
        if (
            cluster.State.Term is { OwedSince: { } since } owed
            && since != _withdrawnFor
            && topology.Members.GetValueOrDefault(owed.Key) is { IsLastCheckValid: true, IsDemoted: false } holder
        )
        {
            await fence.WithdrawAsync(owed.Key, cancellationToken);
            var isEnded =
                holder.RefusesNewConnections
                || cluster.State.LastRecovery is not { } last
                || await superseded.TryEndAsync(owed.Key, last, cancellationToken);
            _withdrawnFor = isEnded ? since : _withdrawnFor;
            cluster.Instances.GetValueOrDefault(owed.Key)?.ProbeSoon();
            return owed;
        }

        var state = cluster.State;
        var term = TermLearner.Learn(state, topology, await JudgeProtectionAsync(record, topology, cancellationToken));
        if (term is not { IsProtected: true } || state.TermRevision > 0)
        {
            return term;
        }

        var isKept = await exchange.TryEstablishAsync(state with { Term = term, Desired = topology.Desired });
        return isKept ? term : term with { IsProtected = state.Term is { IsProtected: true } };
    }

    private async Task<ClusterProtection?> JudgeProtectionAsync(
        ClusterRecord record,
        ClusterTopology topology,
        CancellationToken cancellationToken
    )
    {
        if (record.Setups is not [_, ..] && cluster.State.Term is not { IsProtected: true })
        {
            return null;
        }

        var now = time.GetUtcNow();
        var view = new ClusterView(record, topology, cluster.State, new Heartbeat(now, "", 0), options, now);
        return StoredProtection.OfConditions(
            view,
            await globalSwitch.ReadAsync(cancellationToken),
            topology,
            record.Setups
        );
    }

    private async Task ReleaseCommitsAsync(ClusterTopology topology, CancellationToken cancellationToken)
    {
        if (
            topology.Primary is not { } primary
            || !LostAcknowledgments.AreSuspected(primary)
            || ObserveOnly.Applies(options, topology)
        )
        {
            return;
        }

        if (await IsAutomaticAsync(primary.Key, topology.Desired.Durability.IsRequested, topology, cancellationToken))
        {
            acknowledgments.Begin(primary.Key, cancellationToken);
        }
    }

    private async Task<bool> MayRepairAsync(
        Difference difference,
        ClusterTopology topology,
        bool isStored,
        CancellationToken cancellationToken
    )
    {
        // A shortfall must be in the store before commits stop waiting, so that a later failover claims no safety.
        // A replica that restarts within the tolerance costs no durability.
        var isShortfall = difference.Kind == DifferenceKind.Shortfall;
        var delay = difference.Kind switch
        {
            DifferenceKind.Shortfall or DifferenceKind.LostLeader or DifferenceKind.PausedEvents => Policies
                .ForGate(options, topology, isWithoutStore: false)
                .Tolerance,
            DifferenceKind.StaleConnection or DifferenceKind.BlockedCopy => SecondLook,
            _ => TimeSpan.Zero,
        };
        if (delay == SecondLook && _schedule.IsNew(difference))
        {
            LookAgain();
        }

        if (
            cluster.State.ActiveOperation is not null
            || (isShortfall && !isStored)
            || !_schedule.IsDue(difference, delay)
        )
        {
            return false;
        }

        var concernsDurability = difference.Kind is DifferenceKind.Durability or DifferenceKind.NotAcknowledging;
        var isRequested =
            difference.IsAboutPlacement()
            || (
                concernsDurability
                && (topology.Desired.Durability.IsRequested || topology.Primary!.HasAcknowledgerRules())
            );
        return await IsAutomaticAsync(difference.Instance, isRequested, topology, cancellationToken);
    }

    private void LookAgain()
    {
        foreach (var instance in cluster.Instances.Values)
        {
            instance.LookAgain(time.GetSteadyNow());
        }
    }

    private async Task<bool> IsAutomaticAsync(
        InstanceKey key,
        bool isRequested,
        ClusterTopology topology,
        CancellationToken cancellationToken
    )
    {
        var everywhere = await globalSwitch.ReadAsync(cancellationToken);
        if (everywhere.AreRecoveriesDisabled || cluster.State.AreRecoveriesDisabled)
        {
            return false;
        }

        if (isRequested)
        {
            return true;
        }

        return ClusterNames.Of(options, topology).AreChosenBy(options.RecoverMasterClusterFilters)
            && !HostFilters.Matches(options.RecoveryIgnoreHostnameFilters, key.Host, key.Port);
    }

    private async Task<bool> TryRepairAsync(
        Difference difference,
        ClusterTopology topology,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        var request = new OperationRequest
        {
            Kind = OperationKind.Reconcile,
            ClusterId = cluster.Id,
            Instance = difference.Instance,
        };
        var name = ClusterNames.Of(options, topology).Name;
        var order = new OperationOrder(random.NewId(), request, name, RecoveryRequest.AutomaticActor);
        var isStarted = await starts.StartAsync(
            OperateCluster.InstanceId(cluster.Id, cluster.State.Generation),
            DurableNames.OperateCluster,
            order,
            client,
            cancellationToken,
            StoreAgain
        );
        if (isStarted)
        {
            _schedule.NoteAttempt(difference);
            var message = $"{difference.Description} Operation {order.Uid} repairs that.";
            await cluster.AuditAsync(OperationKind.Reconcile, difference.Instance, message, cancellationToken);
        }

        return isStarted;
    }

    private async Task RecordAsync(Difference difference, CancellationToken cancellationToken)
    {
        if (_schedule.IsNew(difference))
        {
            _schedule.NoteAttempt(difference);
            await cluster.AuditAsync("would-repair", difference.Instance, difference.Description, cancellationToken);
        }
    }
}
