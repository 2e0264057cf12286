using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using Ham4Db.Engines.Shared.Joining;

namespace Ham4Db.Cli.Commands.Setup;

/// <summary>What the configuration of HAProxy depends on, on this host.</summary>
/// <param name="Version">HAProxy's version; null if it is unknown.</param>
/// <param name="UsesIPv6">Other hosts know this one only by an IPv6 address.</param>
internal sealed partial record RouterHost(Version? Version, bool UsesIPv6)
{
    private const string Boolean = "haproxy_connect_any";

    [GeneratedRegex(@"[0-9]{1,3}\.[0-9]{1,3}\.[0-9]{1,4}", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex VersionPattern { get; }

    /// <exception cref="CliException">SELinux would keep HAProxy from its ports.</exception>
    public static async Task<RouterHost> InspectAsync(string name, CancellationToken cancellationToken)
    {
        if (await SystemSetup.IsSELinuxEnforcingAsync())
        {
            var (code, state) = await SystemSetup.TryAsync(new("getsebool", [Boolean]));
            if (code == 0 && state.EndsWith("off", StringComparison.Ordinal))
            {
                throw new CliException(
                    ExitCodes.Refused,
                    $"SELinux lets HAProxy use only a few ports. Run 'setsebool -P {Boolean} on' first."
                );
            }
        }

        var (_, banner) = await SystemSetup.TryAsync(new("haproxy", ["-v"]));
        var version = Version.TryParse(VersionPattern.Match(banner).Value, out var parsed) ? parsed : null;
        return new(version, await IsOnlyIPv6Async(name, cancellationToken));
    }

    /// <summary>The ports on which a program of this host listens.</summary>
    public static HashSet<int> FindListening() =>
        [.. IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Select(endpoint => endpoint.Port)];

    private static async Task<bool> IsOnlyIPv6Async(string name, CancellationToken cancellationToken)
    {
        try
        {
            var addresses = await Dns.GetHostAddressesAsync(name, cancellationToken);
            var outer = addresses.Where(address => !IPAddress.IsLoopback(address) && !address.IsIPv6LinkLocal).ToList();
            return outer.Count > 0
                && outer.TrueForAll(address => address.AddressFamily == AddressFamily.InterNetworkV6);
        }
        catch (Exception exception) when (exception is SocketException or ArgumentException)
        {
            // The manager says so if it cannot resolve the name either.
            return false;
        }
    }
}
