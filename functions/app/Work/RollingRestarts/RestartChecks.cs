using Ham4Db.Core.Health;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Work;

/// <summary>Plans a rolling restart, and applies <see cref="RestartRules"/> to fresh probes.</summary>
internal sealed class RestartChecks(
    FleetLookup lookup,
    FleetReader reader,
    TopologyReader topologies,
    AgentDirectory agents,
    EngineRegistry engines,
    FleetStore store,
    Random random
)
{
    /// <exception cref="OperationException">The restart would not be safe.</exception>
    public async Task<RollingRestart> PlanAsync(string clusterId, string actor, CancellationToken cancellationToken)
    {
        var view = await ProbeAsync(clusterId, cancellationToken);
        var topology = view.Topology;
        var problem = await FindProblemAsync(view, cancellationToken);
        if (problem is not null)
        {
            throw OperationException.Refused(problem);
        }

        var primary = topology.Primary!.Key;
        var replicas = topology
            .Members.Keys.Where(key => key != primary && topology.CanonicalKey(key) == key)
            .Order()
            .ToList();
        var objection = replicas.Select(key => RestartRules.CheckStop(topology, key)).OfType<string>().FirstOrDefault();
        foreach (var key in replicas.Append(primary))
        {
            objection ??= await CheckStartAsync(topology, key, cancellationToken);
        }

        if (objection is not null)
        {
            throw OperationException.Refused(objection);
        }

        RestartAction[] turn =
        [
            RestartAction.Check,
            RestartAction.Stop,
            RestartAction.Hook,
            RestartAction.Start,
            RestartAction.Resume,
        ];
        RestartAction[] lastTurn = [RestartAction.Check, RestartAction.Switchover, .. turn, RestartAction.Check];
        var steps = replicas
            .SelectMany(key => turn.Select(action => new RestartStep(action, key)))
            .Concat(lastTurn.Select(action => new RestartStep(action, primary)))
            .Where(step => step.Action != RestartAction.Hook || view.Options.RollingRestartProcesses.Count > 0);
        return new RollingRestart
        {
            ClusterId = clusterId,
            Uid = random.NewId(),
            SwitchoverUid = random.NewId(),
            Actor = actor,
            Primary = primary,
            Steps = [.. steps],
        };
    }

    /// <summary>Probes the cluster of a running restart.</summary>
    /// <exception cref="OperationException">Something else has changed the primary.</exception>
    public async Task<ClusterView> ProbeAsync(RollingRestart restart, CancellationToken cancellationToken)
    {
        var view = await ProbeAsync(restart.ClusterId, cancellationToken);
        if (view.Topology.Primary is { IsDemoted: false } primary && primary.Key != restart.Primary)
        {
            throw OperationException.Refused($"The primary has changed from {restart.Primary} to {primary.Key}.");
        }

        return view;
    }

    /// <summary>Why the next server must wait; null if it need not.</summary>
    public async Task<string?> FindProblemAsync(ClusterView view, CancellationToken cancellationToken)
    {
        await agents.RefreshAsync(cancellationToken);
        var health = StoredHealth.Of(view, await store.GlobalSwitch.GetAsync(cancellationToken));
        var members = view.Topology.Members.Values.Where(member =>
            view.Topology.CanonicalKey(member.Key) == member.Key
        );
        var problems = await Task.WhenAll(
            members.Select(async member =>
                RestartRules.CheckMember(member) ?? await CheckAgentAsync(member.Key, cancellationToken)
            )
        );
        return problems
            .Append(RestartRules.CheckHealth(health, view.Topology))
            .FirstOrDefault(problem => problem is not null);
    }

    /// <summary>Why a server would not come back as a replica; null if it would, or if its engine has no trial start.</summary>
    public async Task<string?> CheckStartAsync(
        ClusterTopology topology,
        InstanceKey key,
        CancellationToken cancellationToken
    )
    {
        if (engines.For(key).CleanShutdown is not { } agent || topology.Primary is not { } primary)
        {
            return null;
        }

        try
        {
            await agents.RefreshAsync(cancellationToken);
            var start = await agent.CheckStartAsync(key, primary.Key, cancellationToken);
            return RestartRules.CheckStart(key, start, primary.Snapshot);
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            return exception.Message;
        }
    }

    /// <summary>Why a primary would not start with its current configuration files; null if no reason is known.</summary>
    /// <exception cref="InstanceUnreachableException">Its agent has not answered.</exception>
    public async Task<string?> FindStartProblemAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        await agents.RefreshAsync(cancellationToken);
        return engines.For(key).CleanShutdown is { } agent
            ? RestartRules.CheckConfiguration(key, await agent.CheckStartAsync(key, key, cancellationToken))
            : null;
    }

    // A heartbeat does not prove that the agent accepts this manager's calls.
    private async Task<string?> CheckAgentAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        try
        {
            var disks = engines.For(key).Control is { } control
                ? await control.ReadDisksAsync(key, cancellationToken)
                : [];
            return disks.Count > 0 ? null : $"{key} has no current agent. Start or upgrade ham4db-agent on its host.";
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            return exception.Message;
        }
    }

    /// <summary>Probes a cluster.</summary>
    public async Task<ClusterView> ProbeAsync(string clusterId, CancellationToken cancellationToken)
    {
        var topology = await topologies.ProbeAsync(clusterId, ProbeTimeouts.Patient, dead: null, cancellationToken);
        var record = await lookup.FindClusterAsync(clusterId, engine: null, cancellationToken);
        var stored = await reader.ReadAsync(record, cancellationToken);
        var state = await store.States.GetAsync(clusterId, cancellationToken);
        return new ClusterView(stored.Record, topology, state, stored.Heartbeat, stored.Options, stored.Now)
        {
            DetachedSince = store.DetachedSince,
        };
    }
}
