using Ham4Db.Core.Planning;
using Ham4Db.Core.Protection;
using Ham4Db.Core.Reconciliation;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Work;

/// <summary>The steps on the cluster as a whole. They change servers only through the cluster's own operations.</summary>
internal sealed class ClusterSteps(
    ManagedMembers members,
    Instances instances,
    Naming naming,
    TopologyOperations operations,
    RestartChecks restarts,
    WorkRestart restart,
    SetupInspection inspection,
    TopologyReader topologies,
    FleetReader reader,
    FleetStore store
)
{
    public async Task<ClusterTopology> ProbeAsync(SetupAttempt attempt) =>
        await members.ProbeAsync(attempt.Cluster.Hosts, attempt.Cancellation)
        ?? throw OperationException.Refused($"{attempt.Cluster.Name} is no longer monitored.");

    public async Task OperateAsync(SetupAttempt attempt, string kind, InstanceKey key, InstanceKey? target = null)
    {
        var request = await operations.RequestAsync(kind, key, target, "", arguments: null, attempt.Cancellation);
        var record = await operations.RunAsync(request, attempt.Caller, attempt.Cancellation);
        if (record.Errors.Count > 0)
        {
            throw SetupAttempt.NotYet(string.Join(' ', record.Errors));
        }
    }

    public async Task DiscoverAsync(SetupAttempt attempt)
    {
        List<JoinedHost> hosts = attempt.Step.Host.Length > 0 ? [attempt.Host] : [.. attempt.Hosts];
        foreach (var host in hosts)
        {
            var known = (await instances.DiscoverAsync(host.Key, attempt.Caller, attempt.Cancellation)).Key;
            if (known != host.Key)
            {
                throw OperationException.Refused(
                    $"{host.Name} is monitored as {known}. Remove the host, and let it join with --address {known.Host}."
                );
            }
        }

        var topology = await ProbeAsync(attempt);
        if (hosts.Find(host => !topology.Members.ContainsKey(host.Key)) is { } stranger)
        {
            throw SetupAttempt.NotYet($"{stranger.Name} is not in one cluster with the other hosts.");
        }

        await naming.SetAliasAsync(
            await ViewAsync(topology, attempt.Cancellation),
            attempt.Cluster.Name,
            attempt.Caller,
            attempt.Cancellation
        );
    }

    public async Task OpenAsync(SetupAttempt attempt)
    {
        var primary = PrimaryOf(await ProbeAsync(attempt));
        if (primary.Snapshot.IsReadOnly)
        {
            await OperateAsync(attempt, "set-writeable", primary.Key);
        }
    }

    /// <returns>The progress of the rolling restart; null once it has succeeded.</returns>
    public async Task<string?> RestartAsync(SetupAttempt attempt)
    {
        var clusterId = (await ProbeAsync(attempt)).ClusterId;
        return await restart.RunAsync(
            attempt.Uid,
            clusterId,
            () => restarts.PlanAsync(clusterId, attempt.Caller.Actor, attempt.Cancellation),
            attempt.Caller,
            attempt.Cancellation
        );
    }

    public async Task SetDurabilityAsync(SetupAttempt attempt)
    {
        var probed = await ProbeAsync(attempt);
        if (
            !probed
                .ReplicasOf(PrimaryOf(probed).Key)
                .Any(replica => replica is { IsLastCheckValid: true, Snapshot.Replication.IsRunning: true })
        )
        {
            throw SetupAttempt.NotYet("No replica could acknowledge commits.");
        }

        var degrades = attempt.Cluster.Run.Degrades;
        var state = await store.States.GetAsync(probed.ClusterId, attempt.Cancellation);
        var topology = topologies.Compose(
            probed.ClusterId,
            await store.Members.ListAsync(probed.ClusterId, attempt.Cancellation),
            state
        );
        var replicas = probed.ReplicasOf(PrimaryOf(probed).Key).Count;
        var beforePause = Math.Min(attempt.Cluster.Run.Resumption?.Acknowledgers ?? 0, replicas - 1);
        var acknowledgers = Math.Max(Math.Max(1, beforePause), topology.Desired.Durability.Acknowledgers);
        var desired = DesiredStateLearner.Change(
            topology,
            acknowledgers,
            degrades ? ShortfallPolicy.Degrade : ShortfallPolicy.Block
        );
        var isSet = await CallClusterEntity.CallAsync<bool>(
            store,
            attempt.Caller.Client,
            probed.ClusterId,
            ClusterOperations.SetDesiredState,
            new SetDesiredState(desired, state.Epoch),
            attempt.Cancellation
        );
        if (!isSet)
        {
            throw SetupAttempt.NotYet("A recovery or an operation is running.");
        }

        // The policy ends the hold of the applications.
        if (attempt.Cluster.Run.Resumption is not null && probed.Durability == DurabilityClass.Asynchronous)
        {
            throw SetupAttempt.NotYet("Commits do not wait for a replica yet.");
        }

        await attempt.SaveAsync(now =>
            now with
            {
                DataLoss = degrades ? DataLossPolicy.Prefer : DataLossPolicy.Require,
            }
        );
    }

    public async Task VerifyAsync(SetupAttempt attempt)
    {
        var topology = await ProbeAsync(attempt);
        var view = await ViewAsync(topology, attempt.Cancellation);
        var global = await store.GlobalSwitch.GetAsync(attempt.Cancellation);
        var setups = await inspection.InspectAsync(topology, attempt.Cancellation);
        var fresh = Relevant(StoredProtection.OfConditions(view, global, topology, setups));
        if (fresh.Count > 0 && fresh.TrueForAll(lack => lack.IsAboutPrivileges()))
        {
            throw OperationException.Refused($"Ham4Db revokes no privileges. {Describe(fresh)}");
        }

        // The monitor's own verdict decides how a failure is handled, and it is up to half a minute older.
        var lacks = fresh.Count > 0 ? fresh : Relevant(StoredProtection.Of(view, global));
        if (lacks.Count > 0)
        {
            throw SetupAttempt.NotYet(Describe(lacks));
        }

        List<ProtectionLack> Relevant(ClusterProtection protection) =>
            [
                .. protection
                    .Lacks.Where(lack => attempt.Cluster.Hosts.Count > 2 || !lack.IsUsualForPair())
                    .Where(lack => !IsFromFailedHost(lack)),
            ];

        // A member that is down may have acknowledged commits, so it also blocks a failover. The write lease
        // changes its witnesses only with the consent of every manager, and the lost host may have had one.
        bool IsFromFailedHost(ProtectionLack lack) =>
            lack.BlocksFailover() || lack.IsAboutWitnesses()
                ? topology.Members.Keys.Any(IsBeingReplaced)
                : lack.Servers.Count > 0 && lack.Servers.All(IsBeingReplaced);

        // The replacement of a failed host is added before that host is removed.
        bool IsBeingReplaced(InstanceKey key) =>
            attempt.Cluster.Run is { Action: SetupAction.Add } run
            && !run.Named.Contains(key.Host)
            && key != topology.Primary?.Key
            && topology.Members.GetValueOrDefault(key) is { IsLastCheckValid: false };
    }

    private static string Describe(List<ProtectionLack> lacks) => string.Join(' ', lacks.Select(Describe).Distinct());

    private static string Describe(ProtectionLack lack) =>
        lack.Servers.Count == 0
            ? $"{lack.Description} {lack.Remedy}"
            : $"{string.Join(", ", lack.Servers)}: {lack.Description} {lack.Remedy}";

    private static ClusterMember PrimaryOf(ClusterTopology topology) =>
        topology.Primary is { IsLastCheckValid: true, IsDemoted: false } primary
            ? primary
            : throw SetupAttempt.NotYet("The cluster has no reachable primary.");

    private async Task<ClusterView> ViewAsync(ClusterTopology topology, CancellationToken cancellationToken)
    {
        var record = await store.Clusters.FindAsync(topology.ClusterId, cancellationToken)
            ?? throw SetupAttempt.NotYet("The cluster has not been probed yet.");
        return await reader.ReadAsync(record, cancellationToken);
    }
}
