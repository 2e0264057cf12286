using Ham4Db.Agents;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;
using Ham4Db.Storage;

namespace Ham4Db.Functions.Api;

/// <summary>Finds the name under which an agent's server is monitored. Discovery proves by the server's identity that an address has that name.</summary>
internal sealed class AgentMatching(FleetReader reader, FleetStore store)
{
    /// <summary>Whether the agent names a server that is not monitored; false if the store cannot tell.</summary>
    public async Task<bool> IsUnmatchedAsync(AgentRecord agent, CancellationToken cancellationToken)
    {
        try
        {
            return agent.Instance is { } key && await reader.FindInstanceAsync(key, cancellationToken) is null;
        }
        catch (StoreUnavailableException)
        {
            return false;
        }
    }

    /// <summary>What the server at an agent's address has just reported; null if it does not respond.</summary>
    public async Task<NamedServer?> NameServerAsync(InstanceKey? address, CancellationToken cancellationToken)
    {
        // A manager knows openGauss only through its agent, so it has nothing independent to say.
        if (address is not { Engine: not DatabaseEngine.OpenGauss } key)
        {
            return null;
        }

        try
        {
            var entry = await reader.FindInstanceAsync(key, cancellationToken);
            var view = entry is null
                ? null
                : await reader.ReadAsync(new ClusterRecord { ClusterId = entry.ClusterId }, cancellationToken);
            return
                view?.Topology.Members.GetValueOrDefault(key) is { IsLastCheckValid: true, IsRebuilding: false } member
                && !view.IsStale
                ? Name(view, member)
                : null;
        }
        catch (StoreUnavailableException)
        {
            return null;
        }
    }

    private static NamedServer Name(ClusterView view, ClusterMember member)
    {
        var identity = new ExpectedServer(member.Key, member.Snapshot, IsRunning: true).ToIdentity();
        return new(
            identity.Identifier,
            member.Key.Engine == DatabaseEngine.MySql ? member.Snapshot.ServerNumber : 0,
            identity.DataFolder,
            identity.HasStartedAtUnixUs ? identity.StartedAtUnixUs : null,
            view.MaxAgeSecondsOf(member)
        );
    }

    /// <summary>The host of the monitored server, or else the host to discover.</summary>
    public async Task<string> FindHostAsync(AgentReport report, AgentRecord? known, CancellationToken cancellationToken)
    {
        try
        {
            var resolved = (await store.HostNames.FindAsync(report.Address, cancellationToken))?.Name;

            // A match outlives the name cache, because a server that is down cannot be identified again.
            var isSameNode = report.Protocol == AgentProtocol.Original || known?.Report.NodeName == report.NodeName;
            var previous = resolved is null && isSameNode ? known?.Host : null;
            foreach (var host in new[] { resolved, report.Address, previous }.OfType<string>())
            {
                var key = new InstanceKey(report.Engine, host, report.Port ?? known?.Report.Port ?? 0);
                if (await reader.FindInstanceAsync(key, cancellationToken) is not null)
                {
                    return host;
                }
            }
            return resolved ?? report.Address;
        }
        catch (StoreUnavailableException) when (known is not null)
        {
            return known.Host;
        }
    }
}
