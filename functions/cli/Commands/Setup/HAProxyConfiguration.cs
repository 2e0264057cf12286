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

    [GeneratedRegex(
        @"^listen (?<name>\S+)-primary\n  bind :(?<port>[0-9]{1,5})\n(?:  server \S+ (?<server>\S+) disabled\n|  .*\n)*",
        RegexOptions.Multiline,
        matchTimeoutMilliseconds: 1000
    )]
    private static partial Regex PrimarySection { get; }

    /// <summary>The present file with Ham4Db's sections at its end, so that its own account, log and proxies stay.</summary>
    /// <param name="present">The file.</param>
    /// <param name="clusters">Their sections are replaced. The others stay, because a new store may not know them yet.</param>
    public static string Merge(string present, IReadOnlyList<RoutedClusterView> clusters)
    {
        var (own, _) = Split(present);
        var kept = ClustersIn(present).ExceptBy(clusters.Select(cluster => cluster.Name), cluster => cluster.Name);
        var sections = clusters.Concat(kept).OrderBy(cluster => cluster.Port).Select(Listeners);
        return $"{own.TrimEnd()}\n\n{Begin}\n{Common(own)}\n{string.Concat(sections)}{End}\n";
    }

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
    private static string Common(string own)
    {
        var chroot = ValueOf(own, "chroot");
        var folder = chroot ?? "/run/haproxy";
        return $$"""
            global
              hard-stop-after 10s
              stats socket {{folder}}/{{SocketName}} mode 600 user {{ValueOf(own, "user") ?? "root"}} level admin
              stats maxconn 100
              lua-load {{ScriptFile}}

            defaults
              mode tcp
              timeout connect 2s
              timeout client 1h
              timeout server 1h
              default-server init-addr libc,none

            listen ham4db-managers
              bind :{{AdminPort}} ssl crt {{CertificateFile}} ca-file {{AuthorityFile}} verify required
              tcp-request session reject unless { ssl_c_s_dn(cn) -m str "{{AuthorityPin.ManagerName}}" }
              timeout client 10s
              server runtime unix@{{(chroot is null ? folder : "")}}/{{SocketName}}

            """;
    }

    private static string Listeners(RoutedClusterView cluster)
    {
        var servers = string.Concat(
            cluster.Servers.Select(server =>
                $"  server {server[..server.LastIndexOf(':')].Trim('[', ']').Replace(':', '-')} {server} disabled\n"
            )
        );
        return $$"""
            listen {{cluster.Name}}-primary
              bind :{{cluster.Port}}
              tcp-request inspect-delay 10s
              tcp-request content lua.ham4db-wait {{cluster.Name}}-primary
              retries 0
            {{servers}}
            listen {{cluster.Name}}-replicas
              bind :{{cluster.Port + 1}}
              use_backend {{cluster.Name}}-primary if { nbsrv({{cluster.Name}}-replicas) eq 0 }
              balance roundrobin
              option redispatch 1
            {{servers}}

            """;
    }

    private static string? ValueOf(string text, string keyword) =>
        text.Split('\n')
            .Select(line => line.Split('#')[0].Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries))
            .FirstOrDefault(words => words.Length == 2 && words[0] == keyword)
            ?[1];
}
