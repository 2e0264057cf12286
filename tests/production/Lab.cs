using System.Collections.Concurrent;
using System.Diagnostics;

namespace Ham4Db.Production.Tests;

/// <summary>Debian hosts with systemd, the packages, and a firewall that opens only the manual's ports.</summary>
/// <param name="folder">The directory with the hosts' image.</param>
/// <param name="engine">The server that runs on the database hosts.</param>
internal sealed class Lab(string folder, string engine) : IAsyncDisposable
{
    /// <summary>On a host, this gives the major version of its PostgreSQL.</summary>
    public const string PostgreSqlVersion = "$(ls /usr/lib/postgresql)";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(6);

    private readonly List<string> _hosts = [];
    private readonly ConcurrentDictionary<string, bool> _isAway = [];

    public Lab(Supplies supplies, string engine)
        : this(supplies.Folder, engine) { }

    /// <summary>The last part of each host's address.</summary>
    public static IReadOnlyDictionary<string, int> Numbers { get; } =
        new Dictionary<string, int>
        {
            ["db1"] = 11,
            ["db2"] = 12,
            ["db3"] = 13,
            ["db4"] = 14,
            ["m1"] = 21,
            ["m2"] = 22,
            ["m3"] = 23,
            ["lb1"] = 31,
        };

    /// <summary>The database hosts also run the managers and the routers, and know their own names as Debian sets them up.</summary>
    public bool HasEveryRole { get; init; }

    /// <summary>A host on which a manager runs.</summary>
    public string Manager =>
        HasEveryRole ? _hosts.FirstOrDefault(host => !_isAway.GetValueOrDefault(host), "db1") : "m1";

    public bool IsPostgreSql => engine == "postgresql";

    public string Engine => engine;

    public int Port => IsPostgreSql ? 5432 : 3306;

    /// <summary>MariaDB's client verifies a certificate through the password, which only MariaDB supports.</summary>
    public string MySqlClient => engine == "mysql" ? "mariadb --skip-ssl-verify-server-cert" : "mariadb";

    public IReadOnlyList<string> Hosts => _hosts;

    public string[] Command => [Repository.Path("tests", "production", "hosts.sh"), folder];

    /// <param name="hosts">Their names say what they are.</param>
    /// <param name="packages">The directory with Ham4Db's packages, as the hosts see it.</param>
    public Task AddAsync(IEnumerable<string> hosts, string packages = "/mnt") =>
        Task.WhenAll(hosts.Select(host => AddAsync(host, packages)));

    /// <summary>The original loses its power for as long as its disk is copied.</summary>
    public async Task CloneAsync(string original, string clone)
    {
        await ControlAsync("off", original);
        _hosts.Add(clone);
        await ControlAsync("clone", original, clone, $"{Numbers[clone]}");
        await ControlAsync("on", original);
        await UntilAsync("m1", "ham4db status | grep 'all healthy'");
        await ControlAsync("on", clone);
    }

    public Task InstallAsync(string host, string packages = "/mnt")
    {
        var names =
            HasEveryRole ? "{ham4db,ham4db-agent}"
            : IsServer(host) ? "ham4db-agent"
            : "ham4db";
        return RunAsync(host, $"dpkg -i {packages}/{names}_*.deb; sync -f /");
    }

    /// <summary>Runs commands that must succeed, and returns what they have printed.</summary>
    public Task<string> RunAsync(string host, string commands) => ControlAsync("run", host, commands);

    /// <summary>Runs commands that must fail, and returns what they have printed.</summary>
    public async Task<string> RefusedAsync(string host, string commands)
    {
        var run = await TryAsync("run", host, commands);
        Assert.True(run.Code != 0, $"{commands} succeeded:\n{run.Output}");
        return run.Output + run.Errors;
    }

    /// <summary>Runs one statement as the superuser of a host's server.</summary>
    public Task<string> QueryAsync(string host, string sql) =>
        RunAsync(
            host,
            IsPostgreSql
                ? $"cd /; runuser -u postgres -- psql -Atq -v ON_ERROR_STOP=1 shop <<'END'\n{sql}\nEND"
                : $"mariadb -NB shop <<'END'\n{sql}\nEND"
        );

    /// <summary>Kills a host's database server.</summary>
    public Task CrashAsync(string host) =>
        RunAsync(
            host,
            IsPostgreSql
                ? "kill -9 $(head -1 /var/lib/postgresql/*/main/postmaster.pid)"
                : "kill -9 $(systemctl show -P MainPID mariadb)"
        );

    /// <summary>The value that a setting has on a host's server.</summary>
    public Task<string> ShowAsync(string host, string name) =>
        QueryAsync(host, IsPostgreSql ? $"SHOW {name}" : $"SELECT @@GLOBAL.{name}");

    /// <summary>Repeats commands until they succeed.</summary>
    public async Task UntilAsync(string host, string commands)
    {
        var waited = Stopwatch.StartNew();
        while (await TryAsync("run", host, commands) is { Code: not 0 } run)
        {
            if (waited.Elapsed > Patience / 2)
            {
                Assert.Fail($"In vain: {commands}\n{run.Output}{run.Errors}\n{await DescribeAsync()}");
            }

            await Task.Delay(TimeSpan.FromSeconds(2), TestContext.Current.CancellationToken);
        }
    }

    /// <summary>Gives hosts.sh a command that must succeed.</summary>
    public async Task<string> ControlAsync(params string[] arguments)
    {
        foreach (var host in arguments[0] is "off" or "cut" or "on" or "heal" ? arguments[1..] : [])
        {
            _isAway[host] = arguments[0] is "off" or "cut";
        }

        var command = TryAsync(arguments);
        await Task.WhenAny(command);
        if (command.IsCanceled)
        {
            Assert.Fail($"Timeout of {string.Join(' ', arguments)}\n{await DescribeAsync()}");
        }

        var run = await command;
        if (run.Code != 0)
        {
            Assert.Fail(
                $"Exit code {run.Code} of {string.Join(' ', arguments)}\n{run.Output}{run.Errors}\n{await DescribeAsync()}"
            );
        }

        return run.Output.Trim();
    }

    // The test's own cancellation must not leave hosts running.
    public async ValueTask DisposeAsync()
    {
        using var removal = Process.Start(Command[0], [Command[1], "remove"]);
        await removal.WaitForExitAsync(CancellationToken.None);
    }

    private static bool IsServer(string host) => host.StartsWith("db", StringComparison.Ordinal);

    private async Task AddAsync(string host, string packages)
    {
        _hosts.Add(host);
        var unit =
            IsServer(host) ? engine
            : host == "lb1" ? "haproxy"
            : "";
        await ControlAsync("add", host, $"{Numbers[host]}", unit == "mysql" ? "" : unit);
        if (unit == "mysql")
        {
            await RunAsync(host, ByHand.InstallMySql);
        }

        if (HasEveryRole)
        {
            await RunAsync(host, $"echo 127.0.1.1 {host} >/etc/hosts.own; sed -i '1r /etc/hosts.own' /etc/hosts");
            await RunAsync(host, "systemctl enable --quiet --now haproxy keepalived");
        }

        await RunAsync(
            host,
            $"cat >/etc/nftables.conf <<'END'\n{Manual.FirewallOf(host, HasEveryRole)}\nEND\nsystemctl enable --quiet --now nftables"
        );
        await InstallAsync(host, packages);
    }

    private Task<ProgramRun> TryAsync(params string[] arguments) =>
        ProgramRun.OfAsync(Command[0], [Command[1], .. arguments], limit: Patience);

    private async Task<string> DescribeAsync()
    {
        var commands =
            $"echo \"--- $HOSTNAME\"; journalctl -q -n 15 -u ham4db -u ham4db-agent; journalctl -q -n 8 -u keepalived -u 'ham4db-pgbouncer@*'; journalctl -q -u mysql -u mariadb | grep ERROR | tail -n 5; [ $HOSTNAME != {Manager} ] || {{ ham4db status; ham4db recoveries; }}";
        var reports = await Task.WhenAll(_hosts.Select(host => TryAsync("run", host, commands)));
        return string.Concat(reports.Select(report => report.Output));
    }
}
