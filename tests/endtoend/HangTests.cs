using Ham4Db.Core.Analysis;
using Ham4Db.EndToEnd.Tests.Support;
using Ham4Db.Functions.Configuration;
using Ham4Db.Topologies;

namespace Ham4Db.EndToEnd.Tests;

public sealed class HangTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory, InlineData(ServerFlavor.MariaDb), InlineData(ServerFlavor.MySql)]
    public async Task A_hung_primary_is_replaced_and_what_it_acknowledges_when_it_wakes_is_not_lost(ServerFlavor flavor)
    {
        await using var fleet = await Fleet.StartAsync(
            new TopologyOptions { Flavor = flavor },
            cancellationToken: Cancelled
        );
        await using var checker = new WritableChecker(fleet.Topology.Servers);
        await using var writer = fleet.StartWriter();
        await writer.WaitForAsync(w => w.Id > 50, Cancelled);
        var (old, successor) = await HangAsync(fleet, writer);
        Output.Write($"write outage {writer.Outage!.Duration.TotalMilliseconds:F0} ms");

        var woken = RunClock.Now;
        old.Resume();
        var errant = await OldPrimary.SettleAsync(fleet, old, successor);
        await writer.StopAsync();
        await checker.StopAsync();
        Output.Write(
            $"writable after it woke: {checker.WritableSince(old, woken).TotalMilliseconds:F0} ms; {(errant.Length > 0 ? "errant " + errant : "it rejoined")}"
        );

        Assert.True(checker.WritableSince(old, woken) <= OldPrimary.Limit, string.Join('\n', checker.Periods));
        // A commit that a replica had acknowledged before the hang may be confirmed to the client now; all others wait for replicas that have left.
        await fleet.AssertNoneLostAsync(writer, errant.Length > 0 ? [1, 2, 3, 4] : [0, 1, 2, 3, 4]);
    }

    [Theory, InlineData(ServerFlavor.MariaDb), LongData(ServerFlavor.MySql)]
    public async Task What_a_woken_primary_acknowledges_alone_is_shown_as_errant(ServerFlavor flavor)
    {
        // Semi-synchronous replication that gives up after so short a time protects nothing: the woken primary confirms what it has alone.
        var topology = new TopologyOptions
        {
            Flavor = flavor,
            Layout = TopologyLayout.ThreeNodes,
            SemiSyncTimeoutMs = 100,
        };
        await using var fleet = await Fleet.StartAsync(topology, cancellationToken: Cancelled);
        await using var checker = new WritableChecker(fleet.Topology.Servers);
        await using var writer = fleet.StartWriter();
        await writer.WaitForAsync(w => w.Id > 50, Cancelled);
        // Clients that never ask who the primary is: they wait in the hung server's sockets.
        var stubborn = Enumerable.Range(0, 4).Select(_ => Fleet.StartWriter(fleet.Topology.Primary)).ToList();
        try
        {
            foreach (var client in stubborn)
            {
                await client.WaitForAsync(w => w.Id > 5, Cancelled);
            }
            var (old, successor) = await HangAsync(fleet, writer);

            var woken = RunClock.Now;
            old.Resume();
            var errant = await OldPrimary.SettleAsync(fleet, old, successor);
            foreach (var client in stubborn)
            {
                await client.StopAsync();
            }
            await checker.StopAsync();

            var alone = stubborn.Sum(c => c.Acknowledged.Count(w => w.AcknowledgedAt > woken));
            Output.Write(
                $"writable after it woke: {checker.WritableSince(old, woken).TotalMilliseconds:F0} ms; acknowledged alone: {alone}; errant {errant}"
            );
            Assert.True(checker.WritableSince(old, woken) <= OldPrimary.Limit, string.Join('\n', checker.Periods));
            await ReturnTests.AssertNothingIsLostSilentlyAsync(stubborn, old, successor, errant);
        }
        finally
        {
            foreach (var client in stubborn)
            {
                await client.DisposeAsync();
            }
        }
    }

    [LongFact]
    public async Task A_stall_within_the_tolerance_passes_and_a_hang_is_known_by_heartbeats_without_a_reconnect()
    {
        await using var fleet = await StartWithPatientReplicasAsync(o => o with { HangToleranceMilliseconds = 6000 });
        fleet.Topology.Primary.Hang();
        await fleet.AssertNoRecoveryAsync(TimeSpan.FromSeconds(3.5));
        fleet.Topology.Primary.Resume();
        await fleet.AssertNoRecoveryAsync(TimeSpan.FromSeconds(2));
        await fleet.WaitUntilWellAsync(0);

        fleet.Topology.Primary.Hang();
        await fleet.AssertSucceededUnfencedAsync(await fleet.WaitForRecoveryAsync());
        Assert.Equal(["heartbeats-overdue"], await EvidenceAsync(fleet));
    }

    [Fact]
    public async Task A_hang_that_is_left_to_a_person_stays_a_dead_primary()
    {
        await using var fleet = await StartWithPatientReplicasAsync(o => o with { RecoverMasterClusterFilters = [] });
        fleet.Topology.Primary.Hang();
        await fleet.WaitForAsync("the replicas have connected anew", async () =>
            (await EvidenceAsync(fleet)).Contains("reconnect-replicas")
        );
        await fleet.AssertNoRecoveryAsync(TimeSpan.FromSeconds(2));
        Assert.Contains(await fleet.FindingsAsync(), finding => finding.Code == AnalysisCode.DeadPrimary);
    }

    // As servers come, they wait a minute before they give up on their source.
    private static Task<Fleet> StartWithPatientReplicasAsync(Func<Ham4DbOptions, Ham4DbOptions> configure) =>
        Fleet.StartAsync(
            new TopologyOptions
            {
                Flavor = ServerFlavor.MySql,
                Layout = TopologyLayout.ThreeNodes,
                PerformanceSchema = true,
                ExtraSettings = new Dictionary<int, IReadOnlyList<string>>
                {
                    [1] = ["replica-net-timeout=60"],
                    [2] = ["replica-net-timeout=60"],
                },
            },
            configure,
            Cancelled
        );

    private static async Task<List<string>> EvidenceAsync(Fleet fleet) =>
        await fleet
            .Store.Audit.ListAsync(fleet.Key(0), Cancelled)
            .Select(record => record.Type)
            .Where(type => type is "heartbeats-overdue" or "reconnect-replicas")
            .ToListAsync(Cancelled);

    private static async Task<(DatabaseServer Old, DatabaseServer Successor)> HangAsync(Fleet fleet, WriterProbe writer)
    {
        var old = fleet.Topology.Primary;
        var hungAt = RunClock.Now;
        old.Hang();
        var recovery = await fleet.WaitForRecoveryAsync();
        await fleet.AssertSucceededUnfencedAsync(recovery);
        var successor = fleet.Server(recovery.Successor!.Value);
        await writer.WaitForAsync(w => w.AcknowledgedAt > hungAt && w.Port == successor.Port, Cancelled);
        return (old, successor);
    }
}
