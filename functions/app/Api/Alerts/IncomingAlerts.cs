using System.Net.Sockets;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Monitoring;

namespace Ham4Db.Functions.Api;

/// <summary>Has everything probed at once that alerts name: what is known, and of the rest only what the allow-list names.</summary>
public sealed class IncomingAlerts(
    FleetStore store,
    EngineRegistry engines,
    Discovery discovery,
    ProbeRequests requests,
    ProbeLimit limit,
    AllowList allowed,
    Ham4DbOptions options,
    Random random
)
{
    private const int MaxInstances = 200;
    private const int MaxUnknown = 5;
    private const int MaxAlerts = 1000;

    // A name server that is slow to say that there is no such name would hold the message up.
    private const int MaxLookups = 50;

    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Probes what they name.</summary>
    public async Task<AlertAnswer> ProbeAsync(IReadOnlyList<IncomingAlert> alerts, CancellationToken cancellationToken)
    {
        List<DirectoryEntry> directory = [.. await store.Directory.GetAsync(cancellationToken)];
        var clusters = await store.Clusters.ListAsync(cancellationToken);
        var (known, unknown, ignored) = (
            new HashSet<InstanceKey>(),
            new HashSet<InstanceKey>(),
            new List<IgnoredAlert>()
        );
        var lookups = 0;
        foreach (var alert in alerts.Take(MaxAlerts))
        {
            var named = AlertTargets.Known(alert, directory, clusters, options);
            known.UnionWith(named);
            if (named.Count > 0)
            {
                continue;
            }
            if (unknown.Count >= MaxUnknown || ++lookups > MaxLookups)
            {
                ignored.Add(
                    new IgnoredAlert(
                        alert.Name,
                        $"The limit for one message is {MaxUnknown} unknown addresses and {MaxLookups} alert lookups."
                    )
                );
                continue;
            }

            var (address, reason) = await FindAllowedAsync(alert, cancellationToken);
            if (address is { } key)
            {
                unknown.Add(key);
            }
            else
            {
                ignored.Add(new IgnoredAlert(alert.Name, reason));
            }
        }

        if (alerts.Count > MaxAlerts)
        {
            ignored.Add(
                new IgnoredAlert(
                    "",
                    $"{alerts.Count - MaxAlerts} further alerts were not read: a message may have {MaxAlerts}."
                )
            );
        }

        foreach (var key in known)
        {
            requests.Want(key);
        }
        var probed = await Task.WhenAll([
            .. known.Order().Take(MaxInstances).Select(key => ProbeAsync(key, cancellationToken)),
            .. unknown.Select(key => DiscoverAsync(key, cancellationToken)),
        ]);
        return new AlertAnswer(probed, ignored);
    }

    private async Task<(InstanceKey? Address, string Reason)> FindAllowedAsync(
        IncomingAlert alert,
        CancellationToken cancellationToken
    )
    {
        var addresses = AlertTargets.Addresses(alert, options);
        if (addresses.Count == 0)
        {
            return (
                null,
                $"None of its labels {string.Join(", ", options.AlertInstanceLabels.Concat(options.AlertClusterLabels))} names an instance or a cluster that is known."
            );
        }
        if (options.DiscoveryAllowedHosts.Count == 0)
        {
            return (
                null,
                $"{addresses[0]} is not known, and DiscoveryAllowedHosts names no host that may be discovered."
            );
        }
        foreach (var address in addresses)
        {
            try
            {
                await allowed.ResolveAllowedAsync(address.Host, address.Port, cancellationToken);
                return (address, "");
            }
            catch (Exception exception) when (exception is HostNotAllowedException or SocketException)
            {
                // The next may be.
            }
        }

        return (null, $"{addresses[0]} is not known, and is not one that may be discovered.");
    }

    private async Task<ProbedInstance> ProbeAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        // The monitor may run in another process.
        if (options.SharesStorage() && store.DetachedSince is null)
        {
            await store.Directory.ChangeAsync(
                key,
                entry => entry with { ProbeRequest = random.NewGuid() },
                cancellationToken
            );
        }

        var outcome = await limit.RunAsync(
            () => engines.For(key).ProbeAsync(key, ProbeTimeout, cancellationToken),
            cancellationToken
        );
        return new ProbedInstance(key, outcome.Succeeded, outcome.Failure?.Message ?? "");
    }

    private async Task<ProbedInstance> DiscoverAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        var outcome = await discovery.DiscoverAsync(key, cancellationToken);
        return new ProbedInstance(outcome.Snapshot?.Key ?? key, outcome.Succeeded, outcome.Failure?.Message ?? "");
    }
}
