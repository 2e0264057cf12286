using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using Ham4Db.EndToEnd.Tests.Support;
using Ham4Db.Functions.Configuration;
using Ham4Db.Topologies;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Ham4Db.EndToEnd.Tests;

/// <summary>Text that means something elsewhere, in what servers say and people write, followed to everything that shows it or hands it on: it stays text.</summary>
public sealed partial class OddTextTests
{
    /// <summary>A formula, markup, quotes, templates, mentions, and what separates columns and parts of an address.</summary>
    private const string Seen = """=1+1 <b>&'"`\ {{7*7}} ${7*7} {0} %n%20 <!channel> @everyone |?x#y;漢字""";

    /// <summary>The same with line ends, what a terminal obeys, and what turns the direction.</summary>
    private const string Odd =
        Seen + "\u202Etxt\u2066 \u001b[31mred\u0007\r\n2026-01-01T00:00:00.000Z info  nobody said this";

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task It_is_text_on_the_command_line_in_logs_metrics_webhooks_keys_and_statements()
    {
        await using var consul = await ServiceProgram.StartConsulAsync(Cancelled);
        using var inbox = new Inbox();
        using var log = new StringWriter { NewLine = "\n" };
        var topology = new TopologyOptions { Flavor = ServerFlavor.MariaDb, Layout = TopologyLayout.ThreeNodes };
        await using var fleet = await Fleet.StartAsync(
            services => services.AddSingleton<ILoggerProvider>(new Cli.Hosting.LogLines(log, TimeProvider.System)),
            topology,
            options =>
                options with
                {
                    InstancePollSeconds = 1,
                    DetectClusterAliasQuery = $"SELECT {Sql(Seen)}",
                    DetectInstanceAliasQuery = $"SELECT {Sql(Odd)}",
                    ConsulAddress = $"127.0.0.1:{consul.Port}",
                    Webhooks =
                    [
                        .. new[] { "slack", "teams", "cloudevents" }.Select(format => new WebhookEndpoint
                        {
                            Name = format,
                            Format = format,
                            Url = inbox.Address + format,
                            Events = ["post-failover"],
                        }),
                    ],
                },
            Cancelled
        );
        using var api = new FleetApi(fleet);

        // As they come in a path, which has had no bound on what may be written.
        foreach (var server in new[] { 1, 2 })
        {
            await api.OkAsync(
                $"begin-downtime/{api.Path(server)}/{Uri.EscapeDataString(Odd)}/{Uri.EscapeDataString(Odd)}/1s"
            );
            await api.OkAsync(
                $"begin-maintenance/{api.Path(server)}/{Uri.EscapeDataString(Odd)}/{Uri.EscapeDataString(Odd)}"
            );
            await api.OkAsync($"tag/{api.Path(server)}?tag={Uri.EscapeDataString("note=" + Seen)}");
        }

        await api.OkAsync($"submit-pool-instances/{Uri.EscapeDataString("=1+1|<b>")}?instances={fleet.Key(1)}");
        Assert.Equal(Odd, (await api.ReadAsync("maintenance"))[0].GetProperty("Reason").GetString());
        string[][] shown =
        [
            ["topology"],
            ["clusters"],
            ["problems"],
            ["analysis"],
            ["maintenance"],
            ["audit"],
            ["tags", $"{fleet.Key(1)}"],
            ["pool", "show", $"{fleet.Key(1)}"],
        ];
        foreach (var command in shown)
        {
            await AssertShownAsync(
                fleet,
                command,
                command[0] is "topology" or "clusters" or "maintenance" or "audit" or "tags" ? Seen : ""
            );
        }
        foreach (var command in new[] { "topology", "topology-tabulated", "topology-tags" })
        {
            await AssertThreeLinesAsync(fleet, command);
        }
        foreach (var server in new[] { 1, 2 })
        {
            await api.OkAsync($"end-maintenance/{api.Path(server)}");
        }

        fleet.Topology.Primary.Kill();
        var recovery = await fleet.WaitForRecoveryAsync();
        await fleet.AssertSucceededAsync(recovery);
        await api.OkAsync($"ack-recovery/uid/{recovery.Uid}?comment={Uri.EscapeDataString(Odd)}");
        await AssertShownAsync(fleet, ["recoveries"], "");
        await AssertShownAsync(fleet, ["recoveries", recovery.Uid], "");
        await AssertWebhooksAsync(fleet, inbox);
        await AssertPublishedAsync(fleet, consul);

        using var http = new HttpClient { BaseAddress = new Uri($"http://{fleet.Options.ListenAddress}") };
        Assert.All(
            (await http.GetStringAsync("/metrics", Cancelled)).Split('\n', StringSplitOptions.RemoveEmptyEntries),
            line => Assert.Matches(MetricPattern(), line)
        );
        await fleet.StopHostAsync();
        Assert.All($"{log}".Split('\n', StringSplitOptions.RemoveEmptyEntries), line =>
            Assert.Matches(EntryPattern(), line)
        );
        Assert.DoesNotContain("\n2026-01-01", $"{log}", StringComparison.Ordinal);
    }

    private static string Sql(string text) =>
        $"CONVERT(0x{Convert.ToHexString(System.Text.Encoding.UTF8.GetBytes(text))} USING utf8mb4)";

    private static async Task AssertShownAsync(Fleet fleet, string[] command, string holds)
    {
        var text = await Commands.RunAsync([.. command, "--api", $"http://{fleet.Options.ListenAddress}"]);
        Assert.Contains(holds, text, StringComparison.Ordinal);
        Assert.DoesNotContain("\n2026-01-01", text, StringComparison.Ordinal);
        Assert.DoesNotContain(text, c =>
            c != '\n' && char.GetUnicodeCategory(c) is UnicodeCategory.Control or UnicodeCategory.Format
        );
    }

    private static async Task AssertThreeLinesAsync(Fleet fleet, string command)
    {
        var lines = (
            await Commands.RunAsync([
                "-c",
                command,
                "-i",
                $"{fleet.Key(0)}",
                "-U",
                $"http://{fleet.Options.ListenAddress}",
            ])
        )
            .TrimEnd('\n')
            .Split('\n');
        Assert.Equal(3, lines.Length);
        Assert.Single(lines.Select(line => line.Count(c => c == '|')).Distinct());
        Assert.All(lines, line =>
            Assert.StartsWith("127.0.0.1:", line.TrimStart('+', '-', ' '), StringComparison.Ordinal)
        );
    }

    private static async Task AssertWebhooksAsync(Fleet fleet, Inbox inbox)
    {
        await fleet.WaitForAsync("all are told", () =>
            Task.FromResult(new[] { "slack", "teams", "cloudevents" }.All(path => inbox.Find(path) is not null))
        );
        using var slack = JsonDocument.Parse(inbox.Find("slack")!);
        Assert.Contains(
            "=1+1 &lt;b&gt;&amp;'\"`",
            slack.RootElement.GetProperty("text").GetString(),
            StringComparison.Ordinal
        );
        Assert.DoesNotContain("<", inbox.Find("slack")!, StringComparison.Ordinal);
        using var teams = JsonDocument.Parse(inbox.Find("teams")!);
        var title = teams
            .RootElement.GetProperty("attachments")[0]
            .GetProperty("content")
            .GetProperty("body")[0]
            .GetProperty("text")
            .GetString()!;
        Assert.Contains(Seen, BackslashPattern().Replace(title, "$1"), StringComparison.Ordinal);
        using var cloudEvent = JsonDocument.Parse(inbox.Find("cloudevents")!);
        Assert.Equal(Seen, cloudEvent.RootElement.GetProperty("data").GetProperty("failureClusterAlias").GetString());
    }

    private static async Task AssertPublishedAsync(Fleet fleet, ServiceProgram consul)
    {
        using var http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{consul.Port}") };
        var (path, primary) = (
            $"/v1/kv/{string.Join('/', $"{fleet.Options.KVClusterMasterPrefix}/{Seen}".Trim('/').Split('/').Select(Uri.EscapeDataString))}?raw",
            ""
        );
        // A new cluster gets its key by the upkeep, once a minute.
        await fleet.WaitForAsync(
            "the new primary is published",
            async () =>
            {
                var (host, port) = await fleet.FindPrimaryAsync(Cancelled);
                using var response = await http.GetAsync(path, Cancelled);
                return response.IsSuccessStatusCode
                    && (primary = await response.Content.ReadAsStringAsync(Cancelled)) == $"{host}:{port}";
            },
            TimeSpan.FromSeconds(90)
        );
        Assert.NotEqual($"{fleet.Key(0)}", primary);
    }

    [GeneratedRegex(
        """^(#.*|[a-z0-9_]+(\{([a-z_]+="([^"\\]|\\.)*",?)*\})? [-+0-9.e]+|\S+ (NaN|\+Inf))$""",
        RegexOptions.IgnoreCase | RegexOptions.NonBacktracking
    )]
    private static partial Regex MetricPattern();

    [GeneratedRegex(@"^(\d{4}-\d\d-\d\dT[0-9:.]{12}Z (info |warn |error|debug) |  )", RegexOptions.NonBacktracking)]
    private static partial Regex EntryPattern();

    [GeneratedRegex(@"\\(.)", RegexOptions.NonBacktracking)]
    private static partial Regex BackslashPattern();
}
