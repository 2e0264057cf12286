namespace Ham4Db.Topologies;

/// <summary>Hosts in network namespaces, for servers of any engine. Disposing it removes them.</summary>
public sealed class PrivateNetwork : IAsyncDisposable
{
    private readonly Janitor _janitor;

    private PrivateNetwork(int count)
    {
        Links = new TopologyNetwork(count);
        Hosts = [.. Enumerable.Range(0, count).Select(Links.HostOf)];
        _janitor = new Janitor("", Links.RemovalCommands);
    }

    /// <summary>Cuts and heals the links.</summary>
    public TopologyNetwork Links { get; }

    public IReadOnlyList<NetworkHost> Hosts { get; }

    public static async Task<PrivateNetwork> CreateAsync(int count, CancellationToken cancellationToken)
    {
        var network = new PrivateNetwork(count);
        try
        {
            await network.Links.CreateAsync(cancellationToken);
            return network;
        }
        catch
        {
            await network.DisposeAsync();
            throw;
        }
    }

    public ValueTask DisposeAsync() => _janitor.DisposeAsync();
}
