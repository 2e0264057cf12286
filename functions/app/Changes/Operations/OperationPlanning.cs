using Ham4Db.Core.Operations;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>Plans operations on a fresh look at every instance: the dry run and the operation use the same.</summary>
public sealed class OperationPlanning(
    TopologyReader reader,
    OperationPrechecks facts,
    FleetStore store,
    AgentDirectory agents,
    Ham4DbOptions options
)
{
    /// <summary>The plan of now; it changes nothing.</summary>
    public async Task<OperationPlan> PlanAsync(OperationRequest request, CancellationToken cancellationToken)
    {
        var topology = await reader.ProbeAsync(request.ClusterId, ProbeTimeouts.Patient, dead: null, cancellationToken);
        var policy = Policies.ForOperation(options, topology, request) with
        {
            Equivalences = await store.Equivalences.ListAsync(request.ClusterId, cancellationToken),
        };
        var plan = OperationPlanner.Plan(
            topology,
            request,
            await facts.AddAsync(policy, topology, request, cancellationToken)
        );
        var reason = ObserveOnly.Explain(options, topology) ?? await FindMissingAgentAsync(plan, cancellationToken);
        return reason is not null ? plan with { Refusals = [reason, .. plan.Refusals], Steps = [] } : plan;
    }

    private async Task<string?> FindMissingAgentAsync(OperationPlan plan, CancellationToken cancellationToken)
    {
        if (plan.Steps is not [{ Action: StepAction.Control, Target: { Engine: DatabaseEngine.MySql } key }])
        {
            return null;
        }
        await agents.RefreshAsync(cancellationToken);
        return agents.Find(key) is null
            ? $"No agent is registered for {key}. Start ham4db-agent there, or use the service manager of its host."
            : null;
    }
}
