using Ham4Db.Core.Analysis;
using Ham4Db.Core.Gtid;
using Ham4Db.Core.Planning;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Work;

/// <summary>Recoveries that a person asks for. Each is the cluster's one recovery orchestration.</summary>
internal sealed class Recoveries(
    FleetLookup lookup,
    FleetReader reader,
    FleetStore store,
    OperationRunner runs,
    Random random
)
{
    /// <summary>Recovers an instance whose analysis calls for it, passing over switches, downtime and blocks.</summary>
    /// <param name="failed">The instance.</param>
    /// <param name="candidate">Its successor; null leaves the choice to the planner.</param>
    /// <param name="caller">Who asks.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <param name="acceptsLoss">The operator accepts a known loss.</param>
    /// <returns>What is to be asked for.</returns>
    /// <exception cref="OperationException">It is not to be attempted; the message says why.</exception>
    public async Task<AcceptedOperation> RecoverAsync(
        InstanceKey failed,
        InstanceKey? candidate,
        Caller caller,
        CancellationToken cancellationToken,
        bool acceptsLoss = false
    )
    {
        var instance = await lookup.ReadInstanceAsync(failed, cancellationToken);
        var finding = instance.Cluster.Findings.FirstOrDefault(f => f.Instance == failed);
        if (
            finding is null
            && instance.Cluster.Topology.Primary is { InMaintenance: true } primary
            && primary.Key == failed
        )
        {
            throw OperationException.Refused(
                $"Recovery not attempted: {failed} is under maintenance. To replace it anyway, run 'ham4db failover {failed} --force'."
            );
        }
        if (finding is null or { Code: AnalysisCode.NoProblem })
        {
            throw OperationException.Refused(
                $"Recovery not attempted: {failed} is healthy ({nameof(AnalysisCode.NoProblem)})."
            );
        }
        if (AutoRecoveryPolicy.KindFor(finding.Action) is not { } kind)
        {
            throw OperationException.Refused(
                $"Recovery not attempted: {failed} has the finding {FailureAnalysis.LegacyName(finding.Code)} ({finding.Description}), for which no recovery exists."
            );
        }

        EnsureMember(instance.Cluster, candidate);
        var request = Request(instance.Cluster, failed, caller) with
        {
            Kind = kind,
            Code = finding.Code,
            Designated = candidate,
            AcceptsLoss = acceptsLoss,
        };
        return Wanted("recover", request);
    }

    /// <summary>Hands a well primary's role over.</summary>
    /// <param name="cluster">The cluster.</param>
    /// <param name="designated">The new primary; null for the only replica, or for any when <paramref name="isAutomatic"/>.</param>
    /// <param name="isAutomatic">Choose among several replicas, and start replication on the old primary afterwards.</param>
    /// <param name="budgetMilliseconds">How long writes may stop; null for the cluster's budget.</param>
    /// <param name="caller">Who asks.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>What is to be asked for.</returns>
    /// <exception cref="OperationException">It is not to be attempted; the message says why.</exception>
    public async Task<AcceptedOperation> SwitchOverAsync(
        ClusterRecord cluster,
        InstanceKey? designated,
        bool isAutomatic,
        int? budgetMilliseconds,
        Caller caller,
        CancellationToken cancellationToken
    )
    {
        var view = await reader.ReadAsync(cluster, cancellationToken);
        EnsureMember(view, designated);
        var request = Request(view, PrimaryOf(view), caller) with
        {
            Kind = RecoveryKind.PlannedTakeover,
            Designated = designated,
            ChooseSuccessor = isAutomatic,
            StartOldPrimary = isAutomatic,
            BudgetMilliseconds = budgetMilliseconds,
        };
        return Wanted(isAutomatic ? "graceful-master-takeover-auto" : "graceful-master-takeover", request);
    }

    /// <summary>Replaces a primary whether it lives or not; one that lives is fenced first.</summary>
    /// <param name="cluster">The cluster.</param>
    /// <param name="designated">The new primary; null leaves the choice to the planner.</param>
    /// <param name="caller">Who asks.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <param name="acceptsLoss">The operator accepts a known loss.</param>
    /// <returns>What is to be asked for.</returns>
    /// <exception cref="OperationException">It is not to be attempted; the message says why.</exception>
    public async Task<AcceptedOperation> ForceAsync(
        ClusterRecord cluster,
        InstanceKey? designated,
        Caller caller,
        CancellationToken cancellationToken,
        bool acceptsLoss = false
    )
    {
        var view = await reader.ReadAsync(cluster, cancellationToken);
        EnsureMember(view, designated);
        var primary = PrimaryOf(view);
        var request = Request(view, primary, caller) with
        {
            Kind = RecoveryKind.DeadPrimary,
            Code = view.Findings.FirstOrDefault(f => f.Instance == primary)?.Code ?? AnalysisCode.NoProblem,
            Designated = designated,
            IgnoreLiveness = true,
            AcceptsLoss = acceptsLoss,
        };
        return Wanted(designated is null ? "force-master-failover" : "force-master-takeover", request);
    }

    /// <summary>Starts what one of the others made.</summary>
    /// <param name="wanted">What is to be done.</param>
    /// <param name="uid">Its id: started again with the same, it is done once.</param>
    /// <param name="caller">Who asks.</param>
    /// <param name="cancellationToken">Gives up; it may have been started.</param>
    /// <exception cref="OperationException">Another one runs in the cluster.</exception>
    public Task<AcceptedOperation> StartAsync(
        AcceptedOperation wanted,
        string uid,
        Caller caller,
        CancellationToken cancellationToken
    )
    {
        var request = wanted.Recovery! with { Uid = uid };
        var target = request.Designated is { } designated ? $" in favor of {designated}" : "";
        var loss = request.AcceptsLoss ? " The operator accepts a known loss." : "";
        return runs.StartAsync(
            wanted with
            {
                Uid = uid,
                Recovery = request,
            },
            $"{wanted.Kind} of {request.Primary}{target} was requested.{loss}",
            caller,
            () => DescribeRunningAsync(request, cancellationToken),
            cancellationToken
        );
    }

    /// <summary>Starts what one of the others made, and waits for its end.</summary>
    /// <exception cref="OperationException">Another one runs in the cluster.</exception>
    public async Task<OperationRun> RunAsync(
        Task<AcceptedOperation> wanted,
        Caller caller,
        CancellationToken cancellationToken
    )
    {
        var accepted = await StartAsync(await wanted, random.NewId(), caller, cancellationToken);
        return await runs.WaitForResultAsync(accepted.Uid, caller.Client, cancellationToken)
            ?? throw OperationException.Refused("The recovery ended without a result.");
    }

    private static AcceptedOperation Wanted(string kind, RecoveryRequest request) =>
        new()
        {
            Uid = "",
            Kind = kind,
            ClusterId = request.ClusterId,
            ClusterName = request.ClusterName,
            Instance = request.Primary,
            Actor = request.Actor,
            Recovery = request,
        };

    private static InstanceKey PrimaryOf(ClusterView view)
    {
        var primary = view.Topology.Primary
            ?? throw OperationException.Refused($"Cluster {view.Record.Name} has no known primary.");

        // Right after a promotion, the stored probes still show the primary that it replaced.
        return view.State.Term is { } latest && !latest.Precedes(primary) ? latest.Key : primary.Key;
    }

    private static void EnsureMember(ClusterView view, InstanceKey? designated)
    {
        if (designated is { } key && !view.Topology.Members.ContainsKey(key))
        {
            var onHost = view.Topology.Members.Keys.Where(member => member.Host == key.Host).ToList();
            var hint = onHost is [var only] ? $" The server on that host is {only}." : "";
            throw OperationException.NotFound(
                $"Instance not found: {key} is not a known instance of cluster {view.Record.Name}.{hint}"
            );
        }
    }

    private static RecoveryRequest Request(ClusterView view, InstanceKey primary, Caller caller) =>
        new()
        {
            ClusterId = view.Record.ClusterId,
            ClusterName = view.Record.Name,
            ClusterAlias = view.Record.Alias,
            Primary = primary,
            Process = FailedProcess.Of(view.Topology, primary),
            Replicas = [.. view.Topology.ReplicasOf(primary).Select(r => r.Key)],
            Receiving = [.. view.Topology.ReceiversOf(primary)],
            IsForced = true,
            Actor = caller.Actor,
            NoticedAt = view.State.Detections.FirstOrDefault(d => d.Instance == primary)?.At,
        };

    private async Task<string> DescribeRunningAsync(RecoveryRequest request, CancellationToken cancellationToken)
    {
        var state = await store.States.GetAsync(request.ClusterId, cancellationToken);
        var since = state.ActiveRecovery is { } active
            ? $", recovery {active.Uid} of {active.Failed} since {active.StartedAt:u}"
            : "";
        return $"Recovery not attempted: a recovery of cluster {request.ClusterName} is already running{since}. Only one may run at a time.";
    }
}
