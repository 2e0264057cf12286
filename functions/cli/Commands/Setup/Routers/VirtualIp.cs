using System.Diagnostics;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Ham4Db.Engines.Shared.Joining;

namespace Ham4Db.Cli.Commands.Setup;

/// <summary>Lets keepalived keep an address on one of a cluster's routers. Every router leads to the primary, so any will do.</summary>
/// <param name="address">Null to give up the present one.</param>
internal sealed class VirtualIp(IPAddress? address)
{
    public const string None = "none";

    private const string Unit = "keepalived.service";
    private const int DiscardPort = 9;

    private static readonly TimeSpan ArpTime = TimeSpan.FromSeconds(1);

    // The holder advertises once a second.
    private static readonly TimeSpan ListenTime = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan StartTime = TimeSpan.FromSeconds(20);

    private NetworkInterface? _interface;

    /// <summary>The address; empty for none.</summary>
    public string Text => $"{address}";

    /// <returns>Null if the option is absent.</returns>
    /// <exception cref="CliException">It is no IPv4 address.</exception>
    public static VirtualIp? Parse(string? text) =>
        text switch
        {
            null => null,
            None => new(address: null),

            // The parser also accepts forms such as 10.1, and reads a leading zero as octal.
            _ when IPAddress.TryParse(text, out var parsed)
                    && parsed.AddressFamily == AddressFamily.InterNetwork
                    && $"{parsed}" == text => new(parsed),
            _ => throw new CliException(
                ExitCodes.Usage,
                $"'{text}' is not an IPv4 address. Give --virtual-ip one such as 10.0.0.100, without a port or a prefix length."
            ),
        };

    /// <summary>Changes nothing.</summary>
    /// <exception cref="CliException">keepalived could not hold the address, or would take it from another machine.</exception>
    public async Task CheckAsync(CancellationToken cancellationToken)
    {
        if (address is null)
        {
            return;
        }

        await EnsureKeepalivedAsync();
        _interface = FindInterface(address);
        var routes = KeepalivedConfiguration.RoutesIn(await SystemSetup.ReadAsync(KeepalivedConfiguration.OwnFile));
        if (!IsLocal(address))
        {
            await EnsureFreeOrSharedAsync(address, cancellationToken);
        }
        else if (!routes.Exists(route => route.Address == Text))
        {
            throw Refused($"{address} is an address of this host. A virtual IP must be a free one.");
        }
    }

    /// <summary>Returns when this router or another holds the address.</summary>
    /// <returns>Whether anything has changed.</returns>
    public async Task<bool> ApplyAsync(string cluster, string unit, CancellationToken cancellationToken)
    {
        var before = KeepalivedConfiguration.RoutesIn(await SystemSetup.ReadAsync(KeepalivedConfiguration.OwnFile));
        var routes = before.FindAll(route => (route.Cluster, route.Unit) != (cluster, unit));
        if (address is null && routes.Count == before.Count)
        {
            return false;
        }

        if (address is not null)
        {
            var own = _interface!.GetIPProperties().UnicastAddresses.First(one => IsHostBeside(one, address));
            routes.Add(new(cluster, unit, Text, _interface.Name, $"{own.Address}"));
        }

        var isChanged = await LoadAsync(routes);
        await (address is null ? Task.CompletedTask : AwaitHolderAsync(address, cancellationToken));
        return isChanged;
    }

    private static CliException Refused(string message) => new(ExitCodes.Refused, message);

    private static async Task<bool> IsRunningAsync() =>
        await SystemSetup.TryAsync(new("systemctl", ["is-active", "--quiet", Unit])) is (0, _);

    private static async Task EnsureKeepalivedAsync()
    {
        if (!SystemSetup.IsInstalled("keepalived"))
        {
            throw Refused("--virtual-ip needs keepalived. Install that package first.");
        }

        var main = await SystemSetup.ReadAsync(KeepalivedConfiguration.MainFile);
        if (KeepalivedConfiguration.HasOthers(main) && !await IsRunningAsync())
        {
            throw Refused(
                $"keepalived is stopped, and would also start what {KeepalivedConfiguration.MainFile} configures. Start it yourself, or empty that file if it is the package's sample."
            );
        }
    }

    private static bool IsLocal(IPAddress wanted) =>
        NetworkInterface
            .GetAllNetworkInterfaces()
            .SelectMany(adapter => adapter.GetIPProperties().UnicastAddresses)
            .Any(own => own.Address.Equals(wanted));

    private static NetworkInterface FindInterface(IPAddress wanted) =>
        Array.Find(NetworkInterface.GetAllNetworkInterfaces(), adapter =>
            adapter.NetworkInterfaceType != NetworkInterfaceType.Loopback
            && adapter.GetIPProperties().UnicastAddresses.Any(own => IsHostBeside(own, wanted))
        )
        ?? throw Refused(
            $"{wanted} is not a host address in any network of this host. The routers must share a network, and the virtual IP must be in it."
        );

    // The first address of a network and its last are no host's.
    private static bool IsHostBeside(UnicastIPAddressInformation own, IPAddress wanted)
    {
        if (own.Address.AddressFamily != AddressFamily.InterNetwork)
        {
            return false;
        }

        var mask = Number(own.IPv4Mask);
        var host = Number(wanted) & ~mask;
        return (Number(wanted) & mask) == (Number(own.Address) & mask) && host != 0 && host != ~mask;

        static uint Number(IPAddress one) => BitConverter.ToUInt32(one.GetAddressBytes());
    }

    private static async Task<bool> LoadAsync(List<VirtualRoute> routes)
    {
        var own = KeepalivedConfiguration.Write(routes, SystemSetup.Find("systemctl")!);
        var main = await SystemSetup.ReadAsync(KeepalivedConfiguration.MainFile);
        var mode =
            main is null || OperatingSystem.IsWindows()
                ? SystemSetup.ForAll
                : File.GetUnixFileMode(KeepalivedConfiguration.MainFile);
        var isChanged = await SystemSetup.WriteAsync(KeepalivedConfiguration.OwnFile, own, SystemSetup.ForAll);
        isChanged |= await SystemSetup.WriteAsync(
            KeepalivedConfiguration.MainFile,
            KeepalivedConfiguration.Including(main),
            mode
        );
        var wasRunning = await IsRunningAsync();
        if (routes.Count > 0)
        {
            await SystemSetup.StartAsync(Unit, restarts: false);
        }

        if (isChanged && wasRunning)
        {
            await SystemSetup.RunAsync("systemctl", "reload", Unit);
        }

        return isChanged;
    }

    private VrrpListener Listen() => new(_interface!.GetIPProperties().GetIPv4Properties().Index);

    // keepalived takes the address whenever it hears no holder, whoever else uses it.
    private async Task EnsureFreeOrSharedAsync(IPAddress wanted, CancellationToken cancellationToken)
    {
        using var listener = Listen();
        var id = KeepalivedConfiguration.IdOf(wanted);
        var isUsed = await AnswersArpAsync(wanted, cancellationToken);
        var heard = await listener.AwaitAsync(id, wanted, ListenTime, cancellationToken);
        var problem = heard switch
        {
            null when isUsed =>
                $"Another machine uses {wanted}. If that is a router of this cluster, let this host receive VRRP (IP protocol 112, to 224.0.0.18). Otherwise choose a free address.",
            null => null,
            _ when heard.Id != id =>
                $"{heard.Sender} holds {wanted} with a VRRP setup of its own. Choose a free address.",
            _ when !heard.Addresses.Contains(wanted) =>
                $"{heard.Sender} uses the virtual router ID {id} for another address. The ID is the address's last number, so choose another address.",
            _ => null,
        };
        if (problem is not null)
        {
            throw Refused(problem);
        }
    }

    // A machine answers ARP whatever its firewall drops.
    private async Task<bool> AnswersArpAsync(IPAddress wanted, CancellationToken cancellationToken)
    {
        await SystemSetup.RunAsync("ip", "neighbor", "flush", "to", Text);
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        try
        {
            await socket.SendToAsync(new byte[1], new IPEndPoint(wanted, DiscardPort), cancellationToken);
        }
        catch (SocketException exception)
        {
            throw Refused($"This host cannot test whether {wanted} is free: {exception.Message}.");
        }

        await Task.Delay(ArpTime, cancellationToken);
        var entry = await SystemSetup.RunAsync("ip", "neighbor", "show", "to", Text);
        return entry.Contains("lladdr", StringComparison.Ordinal);
    }

    private async Task AwaitHolderAsync(IPAddress wanted, CancellationToken cancellationToken)
    {
        using var listener = Listen();
        var id = KeepalivedConfiguration.IdOf(wanted);
        var waited = Stopwatch.StartNew();
        while (!IsLocal(wanted) && await listener.AwaitAsync(id, wanted, ArpTime, cancellationToken) is null)
        {
            if (waited.Elapsed > StartTime)
            {
                throw new CliException(ExitCodes.Failed, $"No router has taken {wanted}. See 'journalctl -u {Unit}'.");
            }
        }

        if (!await IsRunningAsync())
        {
            throw new CliException(ExitCodes.Failed, $"keepalived has stopped. See 'journalctl -u {Unit}'.");
        }
    }
}
