using System.Globalization;
using System.Text.RegularExpressions;
using Ham4Db.Engines.Shared.Tls;
using Ham4Db.Functions.Api;

namespace Ham4Db.Cli.Commands.Setup;

/// <summary>Ham4Db's part of <c>haproxy.cfg</c>. docs/routing.md gives the reason for each line.</summary>
internal static partial class HAProxyConfiguration
{
    public const string MainFile = "/etc/haproxy/haproxy.cfg";
    public const string CertificateFile = "/etc/haproxy/ham4db.pem";
    public const string AuthorityFile = "/etc/haproxy/ham4db-ca.pem";
    public const string ScriptFile = "/etc/haproxy/ham4db.lua";
    public const int AdminPort = 9999;

    public const string Script = """
        core.register_action("ham4db-wait", { "tcp-req" }, function(txn, backend)
          while txn.f:nbsrv(backend) == 0 do core.msleep(50) end
        end, 1)

        core.register_cli({ "ham4db", "connect" }, "ham4db connect <address> <port>", function(cli, _, _, address, port)
          local socket = core.tcp()
          local connected = socket:connect(address, tonumber(port))
          socket:close()
          cli:send(connected and "connected\n" or "failed\n")
        end)

        """;

    private const string Begin = "# Begin of Ham4Db's sections, which 'ham4db router add' replaces";
    private const string End = "# End of Ham4Db's sections";
    private const string SocketName = "ham4db.sock";

    // Later versions warn unless the conversion is chosen before a script is loaded.
    private static readonly Version FirstWithLuaBooleans = new(3, 1, 1);

    [GeneratedRegex(
        @"^[ \t]*(?:bind|stats[ \t]+socket|(?:listen|frontend)[ \t]+\S+)[ \t]+(?:[^\s#,]*:(?<ports>[0-9]{1,5}(?:-[0-9]{1,5})?),?)+(?=\s|$)",
        RegexOptions.Multiline,
        matchTimeoutMilliseconds: 1000
    )]
    private static partial Regex Binding { get; }

    [GeneratedRegex(
        @"^listen (?<name>\S+)-primary\n  bind :(?<port>[0-9]{1,5})\n(?:  server \S+ (?<server>\S+) disabled\n|  .*\n)*",
        RegexOptions.Multiline,
        matchTimeoutMilliseconds: 1000
    )]
    private static partial Regex PrimarySection { get; }

    /// <summary>The present file with Ham4Db's sections at its end, so that its own account, log and proxies stay.</summary>
    /// <param name="present">The file.</param>
    /// <param name="clusters">Their sections are replaced. The others stay, because a new store may not know them yet.</param>
    /// <param name="host">This host.</param>
    public static string Merge(string present, IReadOnlyList<RoutedClusterView> clusters, RouterHost host)
    {
        var (own, _) = Split(present);
        var kept = ClustersIn(present).ExceptBy(clusters.Select(cluster => cluster.Name), cluster => cluster.Name);
        var sections = clusters
            .Concat(kept)
            .OrderBy(cluster => cluster.Port)
            .Select(cluster => Listeners(cluster, host));
        return $"{own.TrimEnd()}\n\n{Begin}\n{Common(own, host)}\n{string.Concat(sections)}{End}\n";
    }

    /// <summary>The ports that the rest of the file binds. A stopped HAProxy could not be asked for them.</summary>
    public static IEnumerable<int> PortsOfOthersIn(string present) =>
        Binding
            .Matches(Split(present).Own)
            .SelectMany(line => line.Groups["ports"].Captures)
            .Select(ports =>
                Array.ConvertAll(ports.Value.Split('-'), port => int.Parse(port, CultureInfo.InvariantCulture))
            )
            .SelectMany(range => Enumerable.Range(range[0], Math.Max(0, range[^1] - range[0]) + 1));

    /// <summary>The clusters that Ham4Db's sections serve.</summary>
    public static List<RoutedClusterView> ClustersIn(string present) =>
        [
            .. PrimarySection
                .Matches(Split(present).Sections)
                .Select(section => new RoutedClusterView(
                    section.Groups["name"].Value,
                    int.Parse(section.Groups["port"].Value, CultureInfo.InvariantCulture),
                    [.. section.Groups["server"].Captures.Select(server => server.Value)]
                )),
        ];

    private static (string Own, string Sections) Split(string present)
    {
        var begin = present.IndexOf(Begin, StringComparison.Ordinal);
        var end = present.IndexOf(End, Math.Max(begin, 0), StringComparison.Ordinal);
        return begin < 0 || end < 0
            ? (present, "")
            : (present[..begin].TrimEnd() + present[(end + End.Length)..], present[begin..end]);
    }

    // On Debian 12, TLS on a stats socket has no effect, so a proxy in front of a Unix socket provides it.
    private static string Common(string own, RouterHost host)
    {
        var conversion = host.Version >= FirstWithLuaBooleans ? "tune.lua.bool-sample-conversion normal\n  " : "";
        var chroot = ValueOf(own, "chroot");
        var folder = chroot ?? "/run/haproxy";
        return $$"""
            global
              hard-stop-after 10s
              stats socket {{folder}}/{{SocketName}} mode 600 user {{ValueOf(own, "user") ?? "root"}} level admin
              stats maxconn 100
              {{conversion}}lua-load {{ScriptFile}}

            defaults
              mode tcp
              timeout connect 2s
              timeout client 1h
              timeout server 1h
              default-server init-addr libc,none

            listen ham4db-managers
              {{Bind(AdminPort, host, $" ssl crt {CertificateFile} ca-file {AuthorityFile} verify required")}}
              tcp-request session reject unless { ssl_c_s_dn(cn) -m str "{{AuthorityPin.ManagerName}}" }
              timeout client 10s
              server runtime unix@{{(chroot is null ? folder : "")}}/{{SocketName}}

            """;
    }

    private static string Bind(int port, RouterHost host, string options = "") =>
        $"bind :{port}{options}" + (host.UsesIPv6 ? $"\n  bind :::{port} v6only{options}" : "");

    private static string Servers(RoutedClusterView cluster, string options) =>
        string.Concat(
            cluster.Servers.Select(server =>
                $"  server {server[..server.LastIndexOf(':')].Trim('[', ']').Replace(':', '-')} {server} {options}\n"
            )
        );

    private static string Listeners(RoutedClusterView cluster, RouterHost host)
    {
        var servers = Servers(cluster, "disabled");
        return $$"""
            listen {{cluster.Name}}-primary
              {{Bind(cluster.Port, host)}}
              tcp-request inspect-delay 10s
              tcp-request content lua.ham4db-wait {{cluster.Name}}-primary
              retries 0
            {{servers}}
            listen {{cluster.Name}}-replicas
              {{Bind(cluster.Port + 1, host)}}
              use_backend {{cluster.Name}}-primary if { nbsrv({{cluster.Name}}-replicas) eq 0 }
              balance roundrobin
              option redispatch 1
            {{servers}}
            backend {{cluster.Name}}-primary-checks
            {{Servers(cluster, "check inter 2s fall 2 rise 1")}}

            """;
    }

    private static string? ValueOf(string text, string keyword) =>
        text.Split('\n')
            .Select(line => line.Split('#')[0].Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries))
            .FirstOrDefault(words => words.Length == 2 && words[0] == keyword)
            ?[1];
}
