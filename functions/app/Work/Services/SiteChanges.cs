using Ham4Db.Core.Sites;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Work;

/// <summary>Moves a cluster's primary to a standby site, with an ordinary switchover or forced failover.</summary>
internal sealed class SiteChanges(
    Recoveries recoveries,
    TopologyReader topologies,
    EngineRegistry engines,
    TimeProvider time
)
{
    private static readonly TimeSpan StreamWatch = TimeSpan.FromSeconds(1);

    /// <returns>The switchover to request.</returns>
    public async Task<AcceptedOperation> SwitchAsync(
        ClusterRecord cluster,
        string? site,
        int? budgetMilliseconds,
        Caller caller,
        CancellationToken cancellationToken
    )
    {
        EnsureStandby(await topologies.ReadAsync(cluster.ClusterId, cancellationToken), site);
        var wanted = await recoveries.SwitchOverAsync(
            cluster,
            designated: null,
            isAutomatic: true,
            budgetMilliseconds,
            caller,
            cancellationToken
        );
        return wanted with { Recovery = wanted.Recovery! with { Site = site } };
    }

    /// <returns>The failover to request.</returns>
    public async Task<AcceptedOperation> PromoteAsync(
        ClusterRecord cluster,
        string? site,
        Caller caller,
        CancellationToken cancellationToken
    )
    {
        var topology = await topologies.ReadAsync(cluster.ClusterId, cancellationToken);
        EnsureStandby(topology, site);
        var wanted = await recoveries.ForceAsync(cluster, designated: null, caller, cancellationToken);
        var primary = wanted.Recovery!.Primary;
        var ping = await engines.For(primary).PingAsync(primary, ProbeTimeouts.Patient, cancellationToken);
        if (ping.IsAlive)
        {
            throw OperationException.Refused(
                $"The primary {primary} responds, so nothing has to be lost. Run 'ham4db site switch {site} {cluster.ClusterId}'."
            );
        }

        await Task.WhenAll(
            topology
                .ReplicasOf(primary)
                .Where(replica => replica.IsLastCheckValid)
                .Select(replica => EnsureIdleAsync(replica.Key, cancellationToken))
        );
        return wanted with { Recovery = wanted.Recovery with { Site = site } };
    }

    // A receiver stays connected for a while after its source has lost power, so only its progress proves anything.
    private async Task EnsureIdleAsync(InstanceKey replica, CancellationToken cancellationToken)
    {
        if (await ReadChannelAsync() is not { IsConnected: true } before)
        {
            return;
        }

        await Task.Delay(StreamWatch, time, cancellationToken);
        if (await ReadChannelAsync() is { IsConnected: true } after && after.Read.CompareTo(before.Read) > 0)
        {
            throw OperationException.Refused(
                $"{replica} still receives changes from {after.Source}, so a promotion would create a second writer. Stop the servers of that site first."
            );
        }

        async Task<ReplicationStatus?> ReadChannelAsync() =>
            (await engines.For(replica).ProbeAsync(replica, ProbeTimeouts.Patient, cancellationToken))
                .Snapshot
                ?.Replication;
    }

    private static void EnsureStandby(ClusterTopology topology, string? name)
    {
        var sites = SiteStatus.ListOf(topology);
        var site = sites.FirstOrDefault(site => site.Name == name)
            ?? throw OperationException.NotFound(
                $"The cluster has no site '{name}'. Its sites are: {string.Join(", ", sites.Select(site => site.Name))}."
            );
        if (site.IsActive)
        {
            throw OperationException.Refused($"The primary is at the site '{name}' already.");
        }
    }
}
