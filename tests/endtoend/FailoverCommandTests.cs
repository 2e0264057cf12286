using Ham4Db.Cli;
using Ham4Db.Core.Analysis;
using Ham4Db.Core.Planning;
using Ham4Db.EndToEnd.Tests.Support;

namespace Ham4Db.EndToEnd.Tests;

/// <summary>The commands that replace a primary, against real servers.</summary>
public sealed class FailoverCommandTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Dry_runs_and_refusals_change_nothing_and_a_dead_primary_is_replaced_once()
    {
        await using var fleet = await StartAsync([-1, 0, 0]);
        var cluster = fleet.ClusterId;
        await RunAsync(fleet, $"failover {cluster}", ExitCodes.Refused);
        await RunAsync(fleet, $"failover {cluster} --dry-run", ExitCodes.Refused);
        await RunAsync(fleet, $"takeover {cluster}", ExitCodes.Usage);
        foreach (var replica in new[] { fleet.Key(1), fleet.Key(2) })
        {
            foreach (var command in new[] { "failover --force", "takeover", "switchover" })
            {
                var plan = await RunAsync(fleet, $"{command} {cluster} --to {replica} --dry-run");
                Assert.Contains($"{fleet.Key(0)} to {replica}\n", plan, StringComparison.Ordinal);
            }
        }

        fleet.Server(0).Kill();
        await fleet.WaitForAsync("the primary is found dead", async () =>
            (await RunAsync(fleet, "analysis")).Contains(
                $"{FailureAnalysis.LegacyName(AnalysisCode.DeadPrimary)} ",
                StringComparison.Ordinal
            )
        );
        await RunAsync(fleet, $"failover {cluster} --dry-run");
        await RunAsync(fleet, $"recover {fleet.Key(0)} --dry-run");
        Assert.Empty(await fleet.Store.Recoveries.ListAsync(Cancelled).ToListAsync(Cancelled));

        var output = await RunAsync(fleet, $"failover {cluster} --to {fleet.Key(2)}");

        Assert.Contains($"{fleet.Key(2)} is the new primary.", output, StringComparison.Ordinal);
        Assert.Contains("Loss: ", output, StringComparison.Ordinal);
        Assert.Single(await fleet.Server(2).QueryRowsAsync("SELECT 1 FROM DUAL WHERE NOT @@read_only", Cancelled));
        await RunAsync(fleet, $"failover {cluster}", ExitCodes.Refused);
        await RunAsync(fleet, $"failover {fleet.Key(0)} --force", ExitCodes.Refused);
        var recovery = Assert.Single(await fleet.Store.Recoveries.ListAsync(Cancelled).ToListAsync(Cancelled));
        Assert.Contains(
            recovery.Uid,
            await RunAsync(fleet, $"recoveries {recovery.Uid[..8]}"),
            StringComparison.Ordinal
        );
        await RunAsync(fleet, $"ack {recovery.Uid[..8]} --comment seen");
    }

    [Theory, InlineData("failover --force"), LongData("takeover")]
    public async Task A_running_primary_is_replaced_by_its_only_replica(string command)
    {
        await using var fleet = await StartAsync([-1, 0], semiSync: false);

        await RunAsync(fleet, $"{command} {fleet.ClusterId}");

        Assert.Single(await fleet.Server(0).QueryRowsAsync("SELECT 1 FROM DUAL WHERE @@read_only", Cancelled));
        Assert.Empty(await fleet.Server(1).QueryRowsAsync("SELECT 1 FROM DUAL WHERE @@read_only", Cancelled));
    }

    [Fact]
    public async Task A_known_loss_is_refused_until_the_operator_runs_the_command_that_the_refusal_names()
    {
        await using var fleet = await KnownLoss.StartPairAsync(Cancelled);
        await KnownLoss.CauseAsync(fleet, Cancelled);

        await RunAsync(fleet, $"failover {fleet.ClusterId} --force", ExitCodes.Refused);
        var refused = Assert.Single(await fleet.Store.Recoveries.ListAsync(Cancelled).ToListAsync(Cancelled));
        var command = $"failover {fleet.Key(0)} --accept-loss";
        Assert.Contains($"'ham4db {command}'", refused.Errors[0], StringComparison.Ordinal);
        await RunAsync(fleet, $"{command} --force --dry-run");
        await RunAsync(fleet, command);

        Assert.Single(await fleet.Server(1).QueryRowsAsync("SELECT 1 FROM DUAL WHERE NOT @@read_only", Cancelled));
        Assert.Equal(LossVerdict.Known, (await fleet.StateAsync()).LastRecovery!.Plan!.Loss.Verdict);
    }

    private static Task<Fleet> StartAsync(int[] layout, bool semiSync = true) =>
        Fleet.StartAsync(
            new() { Layout = new(layout), SemiSync = semiSync },
            options => options with { InstancePollSeconds = 1, RecoverMasterClusterFilters = [] },
            Cancelled
        );

    private static Task<string> RunAsync(Fleet fleet, string line, int expected = ExitCodes.Ok) =>
        Commands.RunAsync([.. line.Split(' '), "--api", $"http://{fleet.Options.ListenAddress}"], expected);
}
