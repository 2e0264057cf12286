namespace Ham4Db.Topologies.Sites;

/// <summary>A <see cref="TopologyNetwork"/> whose last hosts are far away from the others and from the manager's host.</summary>
public sealed class TwoSiteNetwork : IAsyncDisposable
{
    private readonly Janitor _janitor;
    private readonly List<TapDevice> _devices = [];
    private readonly List<DelayLine> _lines = [];

    private TwoSiteNetwork(int count)
    {
        Network = new(count);
        Hosts = [.. Enumerable.Range(0, count).Select(Network.HostOf)];
        _janitor = new("", $"{Network.RemovalCommands}; ip link del {FarBridge}");
    }

    public TopologyNetwork Network { get; }

    public IReadOnlyList<NetworkHost> Hosts { get; }

    private string FarBridge => Network.Bridge + "f";

    /// <summary>Null if this machine can make such a network, otherwise the reason.</summary>
    public static async Task<string?> WhyUnavailableAsync(CancellationToken cancellationToken) =>
        File.Exists("/dev/net/tun")
            ? await TopologyNetwork.WhyUnavailableAsync(cancellationToken)
            : "The link between two sites needs /dev/net/tun.";

    public static async Task<TwoSiteNetwork> CreateAsync(
        int near,
        int far,
        TimeSpan roundTrip,
        CancellationToken cancellationToken
    )
    {
        var sites = new TwoSiteNetwork(near + far);
        try
        {
            await sites.Network.CreateAsync(cancellationToken);
            await sites.SeparateAsync(near, roundTrip / 2, cancellationToken);
            return sites;
        }
        catch
        {
            await sites.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_lines.Select(line => line.DisposeAsync().AsTask()));
        _devices.ForEach(device => device.Dispose());
        await _janitor.DisposeAsync();
    }

    private async Task SeparateAsync(int near, TimeSpan delay, CancellationToken cancellationToken)
    {
        // With ARP, this bridge would answer for the manager's host, and packets would reach it without the delay.
        await TopologyNetwork.IpAsync($"link add {FarBridge} up arp off type bridge", cancellationToken);
        for (var index = near; index < Hosts.Count; index++)
        {
            await Network.MoveAsync(index, FarBridge, cancellationToken);
        }

        foreach (var bridge in new[] { Network.Bridge, FarBridge })
        {
            _devices.Add(new(bridge + "t"));
            await TopologyNetwork.IpAsync($"link set {bridge}t master {bridge} up", cancellationToken);
        }

        _lines.Add(new(_devices[0], _devices[1], delay));
        _lines.Add(new(_devices[1], _devices[0], delay));
    }
}
