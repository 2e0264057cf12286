using Ham4Db.Core.Analysis;
using Ham4Db.Core.Planning;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>Plans a recovery in which the primary stays, on a fresh look at every instance.</summary>
public sealed class PrepareRepair(TopologyReader reader, GateCheck gate, Ham4DbOptions options)
{
    /// <summary>Runs the activity; it changes nothing.</summary>
    [Function(DurableNames.PrepareRepair)]
    public async Task<PreparedRecovery> RunAsync([ActivityTrigger] RecoveryStepInput input, FunctionContext context)
    {
        var request = input.Request;
        var topology = await reader.ProbeAsync(
            input.Ticket.ClusterId,
            ProbeTimeouts.Patient,
            dead: null,
            context.CancellationToken,
            isWithoutDemoted: request.Kind == RecoveryKind.ReadOnlyPrimary
        );
        var plan = RecoveryPlanner.PlanRepair(
            request.Kind,
            topology,
            request.Primary,
            Policies.ForRecovery(options, topology),
            request.Designated
        );
        var problem = request.Kind.ReplacesSource()
            ? LivenessProblem(topology, request)
            : gate.Refuse(request, topology)?.Reason ?? "";
        if (problem.Length == 0 && !plan.IsExecutable)
        {
            problem = plan.ExplainBlockers();
        }
        return new PreparedRecovery(plan, OldPrimaryServerId: "", problem);
    }

    private static string LivenessProblem(ClusterTopology topology, RecoveryRequest request)
    {
        var failed = request.Primary;
        var connected = topology
            .ReplicasOf(failed)
            .Where(r => r is { IsLastCheckValid: true, Snapshot.Replication.IsConnected: true })
            .Select(r => r.Key)
            .ToList();
        if (connected.Count > 0)
        {
            return $"{string.Join(", ", connected)} {(connected.Count == 1 ? "is" : "are")} connected to {failed}; nothing was changed.";
        }
        // That it lives and its replicas cannot reach it is a finding of its own.
        return
            request.Code != AnalysisCode.AllIntermediatePrimaryReplicasFailingToConnectOrDead
            && topology.Members.GetValueOrDefault(failed) is { IsLastCheckValid: true }
            ? $"{failed} responds again; nothing was changed."
            : "";
    }
}
