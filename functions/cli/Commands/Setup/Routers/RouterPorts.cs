using Ham4Db.Functions.Api;

namespace Ham4Db.Cli.Commands.Setup;

/// <summary>Keeps a cluster off ports that are in use. HAProxy would bind one a second time, and split its clients.</summary>
/// <param name="configuration">The present <c>haproxy.cfg</c>.</param>
/// <param name="listening">The ports on which a program of this host listens.</param>
internal sealed class RouterPorts(string configuration, IReadOnlySet<int> listening)
{
    private readonly List<RoutedClusterView> _clusters = HAProxyConfiguration.ClustersIn(configuration);
    private readonly HashSet<int> _bound = [.. HAProxyConfiguration.PortsOfOthersIn(configuration)];

    /// <summary>Applications rely on the ports in the file, even if a new store does not know them.</summary>
    /// <returns>Null to let the managers choose.</returns>
    public int? Choose(string cluster, int? wanted) =>
        wanted ?? _clusters.Find(known => known.Name == cluster)?.Port ?? _clusters.Max(known => (int?)known.Port + 2);

    /// <exception cref="CliException">One of the cluster's two ports, or the managers' port, is in use.</exception>
    public void EnsureFree(string cluster, int port)
    {
        if (FindOtherUse(HAProxyConfiguration.AdminPort, isOurs: _clusters.Count > 0) is { } admin)
        {
            throw new CliException(ExitCodes.Refused, $"{admin} The managers need that port, so free it first.");
        }

        if (FindConflict(cluster, port) is { } conflict)
        {
            var free = Enumerable
                .Range(1, ushort.MaxValue)
                .Select(step => port + (2 * step))
                .First(other => FindConflict(cluster, other) is null);
            throw new CliException(ExitCodes.Refused, $"{conflict} Free it, or add --port {free}.");
        }
    }

    private static bool Uses(RoutedClusterView cluster, int port) => port - cluster.Port is 0 or 1;

    private string? FindConflict(string cluster, int port) => FindUse(cluster, port) ?? FindUse(cluster, port + 1);

    private string? FindUse(string cluster, int port)
    {
        var owner = _clusters.Find(known => Uses(known, port));
        return owner is not null && owner.Name != cluster
            ? $"Port {port} of this router serves the cluster {owner.Name}."
            : FindOtherUse(port, isOurs: owner is not null);
    }

    private string? FindOtherUse(int port, bool isOurs) =>
        _bound.Contains(port) ? $"Another section of {HAProxyConfiguration.MainFile} binds port {port}."
        : listening.Contains(port) && !isOurs ? $"Another program listens on port {port}."
        : null;
}
