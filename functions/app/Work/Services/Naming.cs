using System.Net.Sockets;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Work;

/// <summary>Names of clusters and hosts.</summary>
internal sealed class Naming(
    FleetStore store,
    HostNames names,
    ReplicationNames replicationNames,
    AllowList allowed,
    Ham4DbOptions options,
    Audit audit,
    TimeProvider time
)
{
    private const int MaxAlias = 128;

    /// <summary>Gives a cluster an alias that is stronger than what its instances and the configuration say; an empty one ends that.</summary>
    public async Task SetAliasAsync(
        ClusterView cluster,
        string alias,
        Caller caller,
        CancellationToken cancellationToken
    )
    {
        var id = cluster.Record.ClusterId;
        await CheckAliasAsync(id, alias, caller, cancellationToken);
        await CallClusterEntity.CallAsync<object>(
            store,
            caller.Client,
            id,
            ClusterOperations.SetAlias,
            alias,
            cancellationToken
        );
        var state = cluster.State with { AliasOverride = alias };
        var topology = new ClusterTopology(
            id,
            cluster.Topology.Members.Values,
            ClusterAlias.Suggested(cluster.Topology, state)
        )
        {
            FormerAlias = state.FormerAlias,
        };
        await store.Clusters.SaveAsync(
            cluster.Record with
            {
                Alias = ClusterAlias.Choose(topology, cluster.Record.Name, options),
            },
            cancellationToken
        );
        await audit.WriteAsync(
            "set-cluster-alias",
            id,
            instance: null,
            caller,
            alias.Length > 0 ? $"The cluster is called {alias}." : "The manual alias was removed."
        );
    }

    /// <summary>Throws unless the cluster can be given this alias.</summary>
    /// <exception cref="OperationException">They cannot.</exception>
    public async Task CheckAliasAsync(
        string clusterId,
        string alias,
        Caller caller,
        CancellationToken cancellationToken
    )
    {
        if (alias.Length > MaxAlias || alias.Any(char.IsControl))
        {
            throw OperationException.Invalid(
                $"The alias is invalid; allowed: a text of at most {MaxAlias} characters without control characters, or an empty one to remove the alias."
            );
        }
        if (!PrimaryEndpoint.MayEnd(alias))
        {
            throw OperationException.Invalid(
                $"'{alias}' cannot be an alias: it is part of the cluster's service discovery key, which would fall under another cluster's key or outside the prefix; allowed: one that does not end in /hostname, /port, /ipv4, /ipv6 or /epoch, and has no part \".\" or \"..\"."
            );
        }
        if (!caller.IsLimited || alias.Length == 0)
        {
            return;
        }
        // Roles, keys and hostgroups go by aliases, and so do people who name a cluster.
        var other = (await store.Clusters.ListAsync(cancellationToken))
            .Find(cluster =>
                cluster.ClusterId != clusterId
                && (cluster.Alias == alias || cluster.Name == alias || cluster.ClusterId == alias)
            )
            ?.ClusterId
            ?? (await store.Directory.GetAsync(cancellationToken))
                .Where(entry =>
                    entry.ClusterId != clusterId && (entry.Key.ToString() == alias || entry.Key.Host == alias)
                )
                .Select(entry => entry.ClusterId)
                .FirstOrDefault();
        if (other is not null)
        {
            throw OperationException.Refused(
                $"'{alias}' already identifies cluster {other}. Only a user with the role operator on every cluster may assign it to a second cluster."
            );
        }
    }

    /// <summary>Says under which host replicas are to find an instance, after checking that it leads there.</summary>
    public async Task RegisterVirtualNameAsync(
        KnownInstance instance,
        string host,
        Caller caller,
        CancellationToken cancellationToken
    )
    {
        if (Uri.CheckHostName(host) is UriHostNameType.Unknown)
        {
            throw OperationException.Invalid($"'{host}' is not a host name.");
        }
        if (await replicationNames.WhyNotAsync(instance.Member.Snapshot, host, cancellationToken) is { } reason)
        {
            throw OperationException.Refused(reason);
        }
        await CallEntityAsync(instance, host, caller, cancellationToken);
        await AuditAsync(
            "register-hostname-unresolve",
            instance,
            caller,
            $"Replicas will connect to {instance.Key} as {host}."
        );
    }

    /// <summary>Ends that.</summary>
    public async Task DeregisterVirtualNameAsync(
        KnownInstance instance,
        Caller caller,
        CancellationToken cancellationToken
    )
    {
        if (await CallEntityAsync(instance, "", caller, cancellationToken))
        {
            await AuditAsync(
                "deregister-hostname-unresolve",
                instance,
                caller,
                $"Replicas will connect to {instance.Key} under its own name."
            );
        }
    }

    /// <summary>The names that hosts are known by, as far as they are believed now.</summary>
    public async Task<IReadOnlyList<ResolvedName>> GetResolvedNamesAsync(CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        return
        [
            .. (await store.HostNames.ListAsync(cancellationToken))
                .Where(name => name.ExpiresAt > now)
                .OrderBy(name => name.Host, StringComparer.Ordinal),
        ];
    }

    /// <summary>Forgets them all, so that the next discovery resolves them again.</summary>
    public async Task ResetResolvedNamesAsync(Caller caller, CancellationToken cancellationToken)
    {
        foreach (var name in await store.HostNames.ListAsync(cancellationToken))
        {
            await store.HostNames.RemoveAsync(name.Host, cancellationToken);
        }
        await audit.WriteAsync(
            "reset-hostname-resolve-cache",
            "",
            instance: null,
            caller,
            "The host name cache was cleared."
        );
    }

    /// <summary>The address under which the instance at an address is known, after connecting to its port.</summary>
    public async Task<InstanceKey> ResolveAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        var resolved = await names.ResolveAsync(key, cancellationToken);
        using var limit = new Deadline(
            TimeSpan.FromSeconds(options.MySQLConnectTimeoutSeconds),
            time,
            cancellationToken
        );
        try
        {
            var addresses = await allowed.ResolveAllowedAsync(resolved.Host, resolved.Port, limit.Token);
            using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(addresses, resolved.Port, limit.Token);
            return resolved;
        }
        catch (HostNotAllowedException exception)
        {
            throw OperationException.Refused(exception.Message);
        }
        catch (SocketException exception)
        {
            throw new OperationException(
                OperationError.Unreachable,
                $"{resolved} cannot be connected to: {exception.SocketErrorCode}."
            );
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new OperationException(
                OperationError.Unreachable,
                $"{resolved} did not accept a connection within {options.MySQLConnectTimeoutSeconds} s."
            );
        }
    }

    private Task<bool> CallEntityAsync(
        KnownInstance instance,
        string host,
        Caller caller,
        CancellationToken cancellationToken
    ) =>
        CallClusterEntity.CallAsync<bool>(
            store,
            caller.Client,
            instance.Cluster.Record.ClusterId,
            ClusterOperations.RegisterVirtualName,
            new RegisterVirtualName(instance.Key, host),
            cancellationToken
        );

    private Task AuditAsync(string type, KnownInstance instance, Caller caller, string message) =>
        audit.WriteAsync(type, instance.Cluster.Record.ClusterId, instance.Key, caller, message);
}
