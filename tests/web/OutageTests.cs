using Ham4Db.Core.Analysis;
using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;
using Ham4Db.Functions.Records;
using Ham4Db.Web.Tests.Support;
using Microsoft.Playwright;

namespace Ham4Db.Web.Tests;

/// <summary>The cluster page before, during and after a failover.</summary>
public sealed class OutageTests(Chromium chromium)
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_new_outage_does_not_show_the_success_of_an_earlier_failover()
    {
        await using var fleet = await StillFleet.StartAsync();
        var keys = await AddAsync(fleet);
        var earlier = Failover(keys[2]) with
        {
            Successor = keys[0],
            EndedAt = DateTimeOffset.UtcNow,
            Status = RecoveryStatus.Succeeded,
            Plan = Plan(keys[2], keys[0]),
        };
        await fleet.DecideAsync("shop", state => state with { LastRecovery = earlier });
        await using var visit = await chromium.VisitAsync(fleet.Address);
        var last = visit.Page.Locator("[data-last-recovery]");
        await visit.OpenAsync("clusters/shop");
        await Assertions.Expect(last).ToContainTextAsync("succeeded");

        await AddAsync(fleet, StillFleet.WithDeadPrimary);

        await Assertions.Expect(visit.Page.Locator(".headline")).ToHaveAttributeAsync("data-state", "down");
        Assert.DoesNotMatch("succeeded|[Ll]oss", await last.InnerTextAsync());
        await Assertions.Expect(last).ToContainTextAsync("Last recovery");
        await visit.PictureAsync("outage-after-failover");

        // An attempt that has failed explains the outage.
        var attempt = Failover(keys[0]) with { EndedAt = DateTimeOffset.UtcNow, Status = RecoveryStatus.Failed };
        await fleet.DecideAsync("shop", state => state with { LastRecovery = attempt });
        await Assertions.Expect(last).ToContainTextAsync("failed");
        Assert.Equal([], visit.Problems);
    }

    [Fact]
    public async Task An_outage_that_a_drill_has_caused_says_so()
    {
        await using var fleet = await StillFleet.StartAsync();
        var keys = await AddAsync(fleet, StillFleet.WithDeadPrimary);
        var drill = new Job
        {
            Uid = "drill",
            ClusterId = "shop",
            Kind = JobKind.Drill,
            At = DateTimeOffset.UtcNow,
            Actor = "ann",
            State = JobState.Running,
            Drill = new(keys[0], DateTimeOffset.UtcNow, Epoch: 0),
        };
        await fleet.Store.Jobs.UpsertAsync(drill.Uid, drill, Cancelled);
        await using var visit = await chromium.VisitAsync(fleet.Address);
        var badges = visit.Page.Locator(".headline-what .mantine-Badge-root");

        await visit.OpenAsync("clusters/shop");

        await Assertions.Expect(badges).ToHaveTextAsync(["Down", "Drill"]);
        await visit.PictureAsync("outage-drill");
        Assert.Empty(await Accessibility.CheckAsync(visit.Page));

        await fleet.Store.Jobs.UpsertAsync(drill.Uid, drill with { State = JobState.Failed }, Cancelled);
        await Assertions.Expect(badges).ToHaveTextAsync(["Down"]);
        Assert.Equal([], visit.Problems);
    }

    [Fact]
    public async Task A_running_failover_names_its_step_and_its_candidate_on_a_phone()
    {
        await using var fleet = await StillFleet.StartAsync();
        var keys = await AddAsync(fleet, StillFleet.WithDeadPrimary);
        var recovery = Failover(keys[0]);
        await ShowAsync(recovery, "fence-old-primary", keys[0]);
        await using var visit = await chromium.VisitAsync(fleet.Address, o =>
            o.ViewportSize = new ViewportSize { Width = 375, Height = 760 }
        );
        var next = visit.Page.Locator(".headline-next");

        await visit.OpenAsync("clusters/shop");

        await Assertions
            .Expect(visit.Page.Locator(".headline-what"))
            .ToContainTextAsync($"Failover in progress: {keys[0]}");
        await Assertions
            .Expect(next)
            .ToHaveTextAsync($"No candidate has been chosen yet. Step: Fence the old primary ({keys[0]}).");

        await ShowAsync(recovery with { Plan = Plan(keys[0], keys[1]) }, "promote", keys[1]);
        await Assertions.Expect(next).ToHaveTextAsync($"The candidate is {keys[1]}. Step: Promote.");
        Assert.True(await next.EvaluateAsync<bool>("text => text.scrollHeight <= text.clientHeight + 1"));
        await visit.PictureAsync("outage-phone");
        Assert.Equal([], visit.Problems);

        async Task ShowAsync(RecoveryRecord running, string step, InstanceKey target)
        {
            await fleet.Store.Recoveries.SaveAsync(running, Cancelled);
            await fleet.Store.Steps.SaveAsync(
                new RecoveryStepRecord(running.Uid, step, target, "", DateTimeOffset.UtcNow, EndedAt: null, Error: ""),
                Cancelled
            );
            await fleet.DecideAsync("shop", state => state with { ActiveRecovery = running });
        }
    }

    [Fact]
    public async Task The_diagram_shows_every_server_after_the_former_primary_has_rejoined()
    {
        await using var fleet = await StillFleet.StartAsync();
        await AddAsync(fleet, (i, m) =>
            i == 1 ? m with { Snapshot = m.Snapshot with { Replication = null, IsReadOnly = true } } : Direct(m)
        );
        await using var visit = await chromium.VisitAsync(fleet.Address, o =>
            o.ViewportSize = new ViewportSize { Width = 1366, Height = 768 }
        );
        await visit.OpenAsync("clusters/shop");
        await ExpectAllInViewAsync(edges: 3);

        // The servers keep their order, and only their places change.
        await AddAsync(fleet, (_, m) => Direct(m));

        await ExpectAllInViewAsync(edges: 4);
        await visit.PictureAsync("outage-rejoined");
        Assert.Equal([], visit.Problems);

        async Task ExpectAllInViewAsync(int edges)
        {
            await Assertions.Expect(visit.Page.Locator(".react-flow__edge")).ToHaveCountAsync(edges);
            foreach (var node in await visit.Page.Locator(".instance-node").AllAsync())
            {
                await Assertions.Expect(node).ToBeInViewportAsync(new() { Ratio = 0.99f });
            }
        }

        static ClusterMember Direct(ClusterMember member) =>
            member.Snapshot.Replication is not { } link
                ? member
                : member with
                {
                    Snapshot = member.Snapshot with
                    {
                        Replication = link with
                        {
                            Source = link.Source with { Host = "shop-db0.example.com" },
                            SourceServerId = Bench.BenchFleet.Uuid("shop", 0),
                        },
                    },
                };
    }

    private static async Task<List<InstanceKey>> AddAsync(
        StillFleet fleet,
        Func<int, ClusterMember, ClusterMember>? change = null
    )
    {
        await fleet.AddAsync("shop", "shop", 5, change: change);
        return [.. (await fleet.Store.Members.ListAsync("shop", Cancelled)).Select(member => member.Key)];
    }

    private static RecoveryRecord Failover(InstanceKey failed) =>
        new()
        {
            Uid = $"failover-of-{failed.Host}",
            ClusterId = "shop",
            Code = AnalysisCode.DeadPrimary,
            Failed = failed,
            StartedAt = DateTimeOffset.UtcNow,
        };

    private static RecoveryPlan Plan(InstanceKey failed, InstanceKey candidate) =>
        new()
        {
            Kind = RecoveryKind.DeadPrimary,
            ClusterId = "shop",
            OldPrimary = failed,
            Candidate = candidate,
        };
}
