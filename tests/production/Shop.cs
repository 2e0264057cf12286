using System.Diagnostics;
using System.Text.Json;
using System.Text.RegularExpressions;
using Ham4Db.Topologies;

namespace Ham4Db.Production.Tests;

/// <summary>The manual's cluster, and an application that keeps writing to it through its router.</summary>
internal sealed partial class Shop(Lab lab) : IDisposable
{
    private readonly TemporaryFolder _work = new();
    private readonly Dictionary<string, string> _secrets = [];
    private readonly List<(long From, long To)> _discarded = [];
    private Process? _writer;

    public List<string> Servers { get; } = ["db1", "db2", "db3"];

    /// <summary>The application sets no timeouts, like most. It then cannot survive the loss of its router.</summary>
    public bool WaitsForever { get; init; }

    /// <summary>haproxy or pgbouncer.</summary>
    public string Router { get; init; } = "haproxy";

    public int RouterPort => Router == "pgbouncer" ? 6432 : 5000;

    /// <summary>The password of the account shop.</summary>
    public string Password
    {
        get => _secrets["PASSWORD"];
        set => _secrets["PASSWORD"] = value;
    }

    [GeneratedRegex(
        @"(?<TOKEN>\bhost\.[0-9a-f.]+)|(?<MANAGER>\bmanager\.[0-9a-f.]+)|//shop:(?<PASSWORD>[^@]+)@",
        RegexOptions.None,
        matchTimeoutMilliseconds: 1000
    )]
    private static partial Regex Secret { get; }

    private string Log => Path.Combine(_work.Path, "acknowledged");

    /// <summary>Runs a command with the tokens that earlier ones have printed.</summary>
    public async Task<string> RunAsync(string host, string command)
    {
        var started = Stopwatch.StartNew();
        var output = await lab.RunAsync(host, WithTokens(command));
        Say($"{host}# {command}: {started.Elapsed.TotalSeconds:F1} s");
        foreach (
            var group in Secret.Matches(output).SelectMany(match => match.Groups.Values).Where(group => group.Success)
        )
        {
            _secrets[group.Name] = group.Value;
        }

        return output;
    }

    public string WithTokens(string command) =>
        command
            .Replace("MANAGER-TOKEN", _secrets.GetValueOrDefault("MANAGER"), StringComparison.Ordinal)
            .Replace("TOKEN", _secrets.GetValueOrDefault("TOKEN"), StringComparison.Ordinal);

    /// <summary>Runs the manual's commands for the hosts that exist, except the one that it skips.</summary>
    public async Task FollowManualAsync(string skips = "")
    {
        var last = "";
        var commands = lab.HasEveryRole ? Manual.ThreeHosts : Manual.Commands;
        foreach (var (host, command) in commands.Where(line => lab.Hosts.Contains(line.Host) && line.Command != skips))
        {
            last = await RunAsync(host, command.Replace("--haproxy", $"--{Router}", StringComparison.Ordinal));
        }

        Assert.EndsWith("Protected.", last, StringComparison.Ordinal);
    }

    /// <summary>Runs blocks of the manual on those of their hosts that exist.</summary>
    /// <param name="page">The page.</param>
    /// <param name="labels">The labels of its blocks.</param>
    /// <param name="adapt">Changes each prompt and command.</param>
    /// <returns>What the last command has printed.</returns>
    public async Task<string> FollowAsync(string page, string[] labels, Func<string, string>? adapt = null)
    {
        adapt ??= text => text;
        var lines = Manual.CommandsOf(page, labels).ToList();
        Assert.NotEmpty(lines);
        var last = "";
        foreach (var (prompt, command) in lines)
        {
            List<string> hosts = prompt switch
            {
                "db*" => Servers,
                "m*" => [.. lab.Hosts.Where(host => host[0] == 'm')],
                _ => [adapt(prompt)],
            };
            foreach (var host in hosts.Intersect(lab.Hosts))
            {
                last = await RunAsync(host, adapt(command));
            }
        }

        return last;
    }

    /// <summary>Each row is the time at which its insert began, and is printed once it is acknowledged.</summary>
    /// <param name="addresses">Where it tries to write; the router if there are none.</param>
    public async Task StartWritingAsync(params string[] addresses)
    {
        var port = addresses.Length == 0 ? RouterPort : lab.Port;
        var targets = string.Join(' ', addresses.DefaultIfEmpty(lab.HasEveryRole ? Manual.VirtualIp : "10.0.0.31"));
        var (connectSeconds, insertSeconds) = WaitsForever ? (0, 0) : (3, 15);
        var client = lab.IsPostgreSql
            ? $"psql -Atq postgresql://shop:{Password}@$address:{port}/shop?connect_timeout={connectSeconds} -c"
            : $"{lab.MySqlClient} --connect-timeout={connectSeconds} -h $address -P {port} -u shop -p{Password} shop -e";
        await lab.ControlAsync(
            "client",
            $"for address in {targets}; do {client} 'CREATE TABLE IF NOT EXISTS orders (id BIGINT PRIMARY KEY)' && exit; done; exit 1"
        );
        var loop = $"""
            while sleep 0.1; do
              id=$(date +%s%3N)
              for address in {targets}; do
                timeout {insertSeconds} {client} "INSERT INTO orders VALUES ($id)" 2>/dev/null && echo $id && break
              done
            done
            """;
        await File.WriteAllTextAsync(Log, "", TestContext.Current.CancellationToken);
        _writer = await CompanionProcess.StartAsync([.. lab.Command, "client", loop], Log);
        await UntilWrittenAsync(DateTimeOffset.UtcNow);
    }

    /// <summary>A restore is meant to remove the rows that were inserted from a time until now.</summary>
    public void DiscardSince(DateTimeOffset from) =>
        _discarded.Add((from.ToUnixTimeMilliseconds(), DateTimeOffset.UtcNow.ToUnixTimeMilliseconds()));

    public async Task<string> FindPrimaryAsync()
    {
        using var clusters = JsonDocument.Parse(await lab.RunAsync(lab.Manager, "ham4db topology shop --json"));
        return clusters.RootElement.GetProperty("cluster").GetProperty("name").GetString()!.Split(':')[0];
    }

    /// <summary>Does something, and then waits without acting until the cluster is whole and has every acknowledged row.</summary>
    public async Task SurviveAsync(string name, Func<Task> act, string verdict = "Protected: 1 of 1")
    {
        var began = DateTimeOffset.UtcNow;
        await act();
        await UntilWrittenAsync(DateTimeOffset.UtcNow);
        await UntilWholeAsync(verdict);
        await AssertCompleteAsync(name, began);
    }

    public Task UntilWholeAsync(string verdict = "Protected: 1 of 1") =>
        lab.UntilAsync(
            lab.Manager,
            $"status=$(ham4db status); echo \"$status\"; grep -q '{Servers.Count} instances: all healthy' <<<$status; grep -qE '{verdict}' <<<$status"
        );

    /// <summary>Waits until every server has every acknowledged row, and says how long writes have stopped since a time.</summary>
    public async Task AssertCompleteAsync(string name, DateTimeOffset began)
    {
        var acknowledged = await ReadAcknowledgedAsync();
        acknowledged.RemoveAll(id => _discarded.Exists(range => id >= range.From && id <= range.To));
        foreach (var server in Servers)
        {
            await UntilCompleteAsync(server, acknowledged);
        }

        var recent = acknowledged
            .Where(id => id >= began.ToUnixTimeMilliseconds())
            .Prepend(began.ToUnixTimeMilliseconds())
            .ToList();
        var pause = recent.Zip(recent.Skip(1), (one, next) => next - one).Max();
        Say(
            $"{name}: at most {pause / 1000.0:F1} s between acknowledged inserts; {acknowledged.Count} rows on {Servers.Count} servers"
        );
    }

    /// <summary>Waits for the acknowledgment of an insert that began after a time.</summary>
    public async Task UntilWrittenAsync(DateTimeOffset since)
    {
        var waited = Stopwatch.StartNew();
        while ((await ReadAcknowledgedAsync()).LastOrDefault() < since.ToUnixTimeMilliseconds())
        {
            if (waited.Elapsed > TimeSpan.FromMinutes(3))
            {
                Assert.Fail($"No insert is acknowledged.\n{await lab.RunAsync(lab.Manager, "ham4db status || true")}");
            }

            await Task.Delay(TimeSpan.FromMilliseconds(250), TestContext.Current.CancellationToken);
        }
    }

    public void Dispose()
    {
        _writer?.Kill(entireProcessTree: true);
        _writer?.WaitForExit();
        _writer?.Dispose();
        _work.Dispose();
    }

    private static void Say(string text) => TestContext.Current.TestOutputHelper?.WriteLine(text);

    private async Task<List<long>> ReadAcknowledgedAsync()
    {
        var lines = await File.ReadAllLinesAsync(Log, TestContext.Current.CancellationToken);
        return [.. lines.Where(line => line.Length == 13 && line.All(char.IsAsciiDigit)).Select(long.Parse)];
    }

    // A replica may still be applying the last rows.
    private async Task UntilCompleteAsync(string server, List<long> acknowledged)
    {
        for (var attempt = 1; ; attempt++)
        {
            var rows = (await lab.QueryAsync(server, "SELECT id FROM orders")).Split(
                '\n',
                StringSplitOptions.RemoveEmptyEntries
            );
            var lost = acknowledged.Except(rows.Select(long.Parse)).ToList();
            if (lost.Count == 0)
            {
                return;
            }

            Assert.True(attempt < 30, $"{server} lacks {lost.Count} acknowledged rows, the first {lost[0]}.");
            await Task.Delay(TimeSpan.FromSeconds(1), TestContext.Current.CancellationToken);
        }
    }
}
