using System.Net;

namespace Ham4Db.Cli.Commands.Setup;

/// <summary>A router's unit that serves a cluster at a virtual IP.</summary>
/// <param name="Cluster">The cluster's name.</param>
/// <param name="Unit">The unit.</param>
/// <param name="Address">The virtual IP.</param>
/// <param name="Interface">The interface of its network.</param>
/// <param name="OwnAddress">This host's address in that network.</param>
internal sealed record VirtualRoute(string Cluster, string Unit, string Address, string Interface, string OwnAddress);

/// <summary>Ham4Db's file for keepalived, which has every virtual IP of this host.</summary>
internal static class KeepalivedConfiguration
{
    public const string MainFile = "/etc/keepalived/keepalived.conf";
    public const string OwnFile = "/etc/keepalived/ham4db.conf";

    private const string Include = $"include {OwnFile}";
    private const string RouteMark = "# Route:";

    /// <summary>The virtual router ID. Every router derives it from the address, so that none has to know the others.</summary>
    public static int IdOf(IPAddress address) =>
        address.GetAddressBytes()[^1] is > 0 and var last ? last : byte.MaxValue;

    /// <summary>
    /// A router waits 4 ms less for each point. With equal priorities, two would take the address at the same moment, and
    /// clients could keep sending to the one that gives it up. The factor sets neighboring hosts far apart.
    /// </summary>
    public static int PriorityOf(IPAddress own) => 100 + (own.GetAddressBytes()[^1] * 37 % 151);

    public static List<VirtualRoute> RoutesIn(string? text) =>
        [
            .. (text ?? "")
                .Split('\n', StringSplitOptions.TrimEntries)
                .Where(line => line.StartsWith(RouteMark, StringComparison.Ordinal))
                .Select(line => line[RouteMark.Length..].Split(' ', StringSplitOptions.RemoveEmptyEntries))
                .Where(words =>
                    words is [_, _, var address, _, var own]
                    && IPAddress.TryParse(address, out _)
                    && IPAddress.TryParse(own, out _)
                )
                .Select(words => new VirtualRoute(words[0], words[1], words[2], words[3], words[4])),
        ];

    /// <summary>Whether the main file has addresses or virtual servers of its own, as the sample of the RHEL family does.</summary>
    public static bool HasOthers(string? main) =>
        (main ?? "")
            .Split('\n', StringSplitOptions.TrimEntries)
            .Any(line =>
                line.StartsWith("vrrp_instance", StringComparison.Ordinal)
                || line.StartsWith("virtual_server", StringComparison.Ordinal)
            );

    /// <summary>The main file with the line that includes Ham4Db's. A global setting goes only into a new one.</summary>
    public static string Including(string? main) =>
        string.IsNullOrWhiteSpace(main)
            ? $"global_defs {{\n  script_user root\n  enable_script_security\n}}\n\n{Include}\n"
        : main.Split('\n', StringSplitOptions.TrimEntries).Contains(Include) ? main
        : $"{main.TrimEnd()}\n\n{Include}\n";

    /// <param name="routes">The routes.</param>
    /// <param name="systemctl">The path of that program.</param>
    public static string Write(IEnumerable<VirtualRoute> routes, string systemctl)
    {
        var ordered = routes
            .OrderBy(route => $"{route.Address} {route.Cluster} {route.Unit}", StringComparer.Ordinal)
            .ToList();
        var marks = ordered.Select(route =>
            $"{RouteMark} {route.Cluster} {route.Unit} {route.Address} {route.Interface} {route.OwnAddress}\n"
        );
        var scripts = ordered.Select(route => route.Unit).Distinct().Select(unit => Script(unit, systemctl));
        var instances = ordered.GroupBy(route => route.Address).Select(Instance);
        return $"# Written by 'ham4db router add', which reads the next lines back.\n{string.Concat([.. marks, .. scripts, .. instances])}";
    }

    // A slow response of a busy host must not move the address, because that breaks every connection.
    private static string Script(string unit, string systemctl) =>
        $$"""

            vrrp_script ham4db-{{unit}} {
              script "{{systemctl}} is-active --quiet {{unit}}"
              user root
              interval 1
              timeout 10
              fall 2
              rise 2
            }

            """;

    // A router that returns leaves the address where it is, for the same reason.
    private static string Instance(IGrouping<string, VirtualRoute> routes) =>
        $$"""

            vrrp_instance ham4db-{{routes.Key}} {
              state BACKUP
              nopreempt
              interface {{routes.First().Interface}}
              virtual_router_id {{IdOf(IPAddress.Parse(routes.Key))}}
              priority {{PriorityOf(IPAddress.Parse(routes.First().OwnAddress))}}
              advert_int 1
              garp_master_delay 1
              garp_lower_prio_delay 1
              virtual_ipaddress {
                {{routes.Key}}/32
              }
              track_script {
            {{string.Concat(routes.Select(route => $"    ham4db-{route.Unit}\n").Distinct())}}  }
            }

            """;
}
