using System.Diagnostics;
using System.Text.Json;
using Ham4Db.Core.Health;
using Ham4Db.Functions.Tests.Api.Fixtures;
using Ham4Db.Functions.Tests.Configuration;
using Ham4Db.Topologies;

namespace Ham4Db.Functions.Tests.Telemetry;

/// <summary>Evaluates docs/alerts.yml with promtool on what the service really exports.</summary>
public sealed class AlertRuleTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("nothing")]
    [InlineData("dead replica", "Ham4DbReplicaBroken")]
    [InlineData("dead primary", "Ham4DbClusterDown", "Ham4DbFailoverNotReady", "Ham4DbReplicaBroken")]
    [InlineData("semi-sync timed out", "Ham4DbDurabilityLost")]
    [InlineData("lost agent", "Ham4DbOwnPartFailing")]
    [InlineData("no manager", "Ham4DbNotWatching")]
    [InlineData("paused")]
    [InlineData("paused too long", "Ham4DbClusterDown", "Ham4DbFailoverNotReady", "Ham4DbPauseForgotten")]
    [InlineData("was protected", "Ham4DbProtectionLost")]
    public async Task Exactly_the_expected_alerts_fire(string fault, params string[] expected)
    {
        var metrics = await ScrapeAsync(fault);
        var series = metrics
            .Split('\n')
            .Where(line =>
                line.StartsWith("ham4db_", StringComparison.Ordinal)
                && !line.Contains("_bucket", StringComparison.Ordinal)
            )
            .Select(line => new
            {
                series = line[..line.LastIndexOf(' ')],
                values = (WasOne(line) ? "1 " : "") + $"{line[(line.LastIndexOf(' ') + 1)..]}+0x10",
            });
        var firing = new
        {
            expr = "count by (alertname) (ALERTS{alertstate='firing'})",
            eval_time = "9m",
            exp_samples = expected.Select(name => new { labels = $"{{alertname='{name}'}}", value = 1 }),
        };
        var test = new
        {
            rule_files = new[] { Path.Combine(SourceFolder.Path, "docs", "alerts.yml") },
            tests = new[]
            {
                new
                {
                    interval = "1m",
                    input_series = series,
                    promql_expr_test = new[] { firing },
                },
            },
        };

        await RunPromtoolAsync(JsonSerializer.Serialize(test));

        bool WasOne(string line) =>
            fault == "was protected" && line.StartsWith("ham4db_cluster_protected{", StringComparison.Ordinal);
    }

    [Fact]
    public void The_manual_lists_the_expressions_of_the_file()
    {
        var manual = File.ReadAllText(Path.Combine(SourceFolder.Path, "docs", "monitoring.md"))
            .Replace(@"\|", "|", StringComparison.Ordinal);
        var expressions = File.ReadLines(Path.Combine(SourceFolder.Path, "docs", "alerts.yml"))
            .Select(line => line.Trim())
            .Where(line => line.StartsWith("expr: ", StringComparison.Ordinal))
            .ToList();

        Assert.NotEmpty(expressions);
        Assert.All(expressions, line =>
            Assert.Contains($"| `{line["expr: ".Length..]}` |", manual, StringComparison.Ordinal)
        );
    }

    private static async Task<string> ScrapeAsync(string fault)
    {
        if (fault == "no manager")
        {
            return "";
        }

        await using var host = await ApiHost.StartAsync(o => o with { RecoverMasterClusterFilters = ["*"] });
        var keys = await host.AddClusterAsync("db", replicas: 3);

        // No prober runs here to forecast the failover.
        var clusterId = (await host.Store.Directory.FindAsync(keys[0], Cancelled))!.ClusterId;
        await host.Store.Clusters.SaveAsync(
            new()
            {
                ClusterId = clusterId,
                Alias = "db",
                Primary = keys[0],
                Outlook = new(keys[^1], []),
                FailedChecks = fault == "lost agent" ? [new(CheckTopic.Agents, CheckStatus.Warn, "")] : [],
                Pause = fault is "paused" or "paused too long"
                    ? new("dba", "", default, default, IsOverdue: fault != "paused", HoldsApplications: true)
                    : null,
            },
            Cancelled
        );
        if (fault == "semi-sync timed out")
        {
            host.Fleet[keys[^1]].SemiSync = new() { IsAvailable = true };
            host.Fleet[keys[0]].SemiSync = new()
            {
                SourceEnabled = true,
                WaitForReplicaCount = 1,
                ConnectedReplicas = 1,
            };
        }
        else if (fault is "dead primary" or "dead replica")
        {
            await host.KillAsync(keys[fault == "dead primary" ? 0 : 1]);
        }

        await host.ProbeAsync();
        return await host.Http.GetStringAsync("/metrics", Cancelled);
    }

    private static async Task RunPromtoolAsync(string test)
    {
        var root = Path.Combine(ServerBinaries.CacheFolder, "prometheus");
        if (!Directory.Exists(root))
        {
            await DebianArchive.UnpackAsync("Prometheus", "prometheus", suite: null, root, progress: null, Cancelled);
        }

        var start = new ProcessStartInfo(
            Path.Combine(root, "usr/bin/promtool"),
            ["test", "rules", Path.GetTempFileName()]
        )
        {
            UseShellExecute = false,
            RedirectStandardError = true,
            RedirectStandardOutput = true,
        };
        var file = start.ArgumentList[^1];
        try
        {
            await File.WriteAllTextAsync(file, test, Cancelled);
            using var promtool = Process.Start(start)!;
            var output = await Task.WhenAll(
                promtool.StandardOutput.ReadToEndAsync(Cancelled),
                promtool.StandardError.ReadToEndAsync(Cancelled)
            );
            await promtool.WaitForExitAsync(Cancelled);
            Assert.True(promtool.ExitCode == 0, string.Concat(output));
        }
        finally
        {
            File.Delete(file);
        }
    }
}
