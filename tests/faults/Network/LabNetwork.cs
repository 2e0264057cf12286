using System.Diagnostics;
using System.Net.NetworkInformation;
using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Topologies;

namespace Ham4Db.Faults.Tests.Network;

/// <summary>
/// One network namespace for each server, manager and store, all on a bridge in the round's own namespace.
/// Clients run in this process. The drivers cannot bind a source address, so NAT gives them the address of their side.
/// </summary>
internal sealed class LabNetwork : IDisposable
{
    private readonly Dictionary<string, NetworkHost> _hosts = [];
    private readonly List<Process> _holders = [];
    private readonly Dictionary<string, int> _sides;
    private readonly int _sideCount;
    private int _cuts;

    private LabNetwork(Placement placement)
    {
        _sides = Addresses.SidesOf(placement);
        _sideCount = placement.CountSides();
    }

    /// <summary>The addresses of all clients.</summary>
    public IEnumerable<string> Clients => Enumerable.Range(0, _sideCount).Select(Addresses.Client);

    public NetworkHost this[string address] => _hosts[address];

    /// <exception cref="InvalidOperationException">This process is not in an empty network namespace.</exception>
    public static async Task<LabNetwork> CreateAsync(Placement placement)
    {
        if (NetworkInterface.GetAllNetworkInterfaces().Any(card => card.GetIPProperties().UnicastAddresses.Count > 0))
        {
            throw new InvalidOperationException("A round changes firewall rules and needs a new network namespace.");
        }
        var network = new LabNetwork(placement);
        try
        {
            await network.CreateBridgeAsync();
            foreach (var address in network._sides.Keys)
            {
                await network.AddHostAsync(address);
            }
            return network;
        }
        catch
        {
            network.Dispose();
            throw;
        }
    }

    /// <summary>The cut between some sides, with their clients, and everybody else.</summary>
    public Cut Around(IReadOnlyList<int> sides, CutMode mode)
    {
        var hosts = _sides.Where(host => sides.Contains(host.Value)).Select(host => host.Key);
        return Around([.. hosts, .. sides.Select(Addresses.Client)]) with { Mode = mode };
    }

    /// <summary>The cut between some hosts and everybody else.</summary>
    public Cut Around(IReadOnlyList<string> hosts) => new(hosts, [.. _sides.Keys.Concat(Clients).Except(hosts)]);

    /// <summary>Applies a cut. Each has a table of its own, so that cuts can overlap.</summary>
    /// <returns>The action that heals it.</returns>
    public async Task<Func<Task>> ApplyAsync(Cut cut)
    {
        var table = $"table ip cut{Interlocked.Increment(ref _cuts)}";
        var verdict = cut.Mode == CutMode.Reject ? "meta l4proto tcp reject with tcp reset" : "drop";
        var inside = $"{{ {string.Join(", ", cut.Inside)} }}";
        var outside = $"{{ {string.Join(", ", cut.Outside)} }}";
        var outbound = cut.Mode == CutMode.DropInbound ? "" : $"ip saddr {inside} ip daddr {outside} {verdict}";
        var inbound = cut.Mode == CutMode.DropOutbound ? "" : $"ip saddr {outside} ip daddr {inside} {verdict}";
        // The receiver filters, because a sender's own firewall would return an error to the sending program.
        // The resets of a rejecting cut have to pass.
        await EverywhereAsync(
            $$"""
            {{table}} {
              chain filter {
                type filter hook prerouting priority raw
                {{(cut.Mode == CutMode.Reject ? "tcp flags rst accept" : "")}}
                {{outbound}}
                {{inbound}}
              }
            }
            """
        );
        return () => EverywhereAsync($"delete {table}");
    }

    /// <summary>Limits what a host sends.</summary>
    /// <returns>The action that removes the limit.</returns>
    public async Task<Func<Task>> ThrottleAsync(string address, int kilobits)
    {
        await RunAsync(
            this[address],
            "tc -batch -",
            $"qdisc replace dev eth0 root tbf rate {kilobits}kbit burst 1600 latency 2s"
        );
        return () => RunAsync(this[address], "tc -batch -", "qdisc del dev eth0 root");
    }

    public void Dispose()
    {
        foreach (var holder in _holders)
        {
            holder.Kill();
            holder.Dispose();
        }
    }

    private async Task CreateBridgeAsync()
    {
        string[] links =
        [
            "link set lo up",
            // A bridge without an address of its own changes it whenever a port is added.
            "link add switch address 02:00:00:00:00:01 up type bridge",
            .. Clients.Prepend(Addresses.Judge).Select(address => $"addr add {address}/24 dev switch"),
            "route add 10.78.0.0/16 dev switch",
        ];
        await RunAsync(null, "ip -batch -", string.Join('\n', links));
        var sides = Enumerable.Range(0, _sideCount).ToList();
        var targets = sides.SelectMany(side =>
            _sides.Keys.Select(host => $"ip daddr {Addresses.From(side, host)} dnat to {host}")
        );
        var sources = sides.Select(side =>
            $"ct original ip daddr {Addresses.From(side, "0")}/24 snat to {Addresses.Client(side)}"
        );
        await RunAsync(
            null,
            "nft -f -",
            $$"""
            table ip clients {
              chain targets {
                type nat hook output priority -100
                {{string.Join('\n', targets)}}
              }
              chain sources {
                type nat hook postrouting priority 100
                {{string.Join('\n', sources)}}
              }
            }
            """
        );
    }

    private async Task AddHostAsync(string address)
    {
        // A namespace that only a process holds needs no cleanup: it ends with the round, however that ends.
        var holder = await CompanionProcess.StartAsync(["unshare", "--net", "sleep", "infinity"], "/dev/null");
        _holders.Add(holder);
        var host = new NetworkHost(address, $"/proc/{holder.Id}/ns/net");
        while (new FileInfo(host.NamespacePath).LinkTarget == new FileInfo("/proc/self/ns/net").LinkTarget)
        {
            await Task.Delay(2);
        }
        _hosts[address] = host;
        await RunAsync(
            null,
            "ip -batch -",
            $"link add port{_hosts.Count} up master switch type veth peer name eth0 netns {holder.Id}"
        );
        await RunAsync(host, "ip -batch -", $"link set lo up\naddr add {address}/24 dev eth0\nlink set eth0 up");
    }

    private async Task EverywhereAsync(string rules)
    {
        NetworkHost?[] hosts = [null, .. _hosts.Values];
        await Task.WhenAll(hosts.Select(host => Task.Run(() => RunAsync(host, "nft -f -", rules))));
    }

    private static async Task RunAsync(NetworkHost? host, string command, string input)
    {
        string[] words = [.. host?.Enter ?? [], .. command.Split(' ')];
        await Shell.RunAsync(words[0], words[1..], CancellationToken.None, input + "\n");
    }
}
