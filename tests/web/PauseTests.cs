using Ham4Db.Web.Tests.Support;
using Microsoft.Playwright;

namespace Ham4Db.Web.Tests;

/// <summary>The cluster's page shows a pause, and offers its end.</summary>
public sealed class PauseTests(Chromium chromium)
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_headline_says_who_paused_the_cluster_and_the_dialog_why_it_stays_paused()
    {
        await using var fleet = await StillFleet.StartAsync();
        await fleet.AddAsync("shop", "shop", 3);
        var now = DateTimeOffset.UtcNow;
        var record = await fleet.Store.Clusters.FindAsync("shop", Cancelled);
        await fleet.Store.Clusters.SaveAsync(
            record! with
            {
                Pause = new("dba", "new disks", now, now.AddHours(1), IsOverdue: false, HoldsApplications: false),
            },
            Cancelled
        );
        await using var visit = await chromium.VisitAsync(fleet.Address);

        await visit.OpenAsync("clusters/shop");
        var headline = visit.Page.Locator(".headline");
        await Assertions.Expect(headline).ToContainTextAsync("dba paused the cluster");
        await Assertions.Expect(headline).ToContainTextAsync("new disks");
        await visit.PictureAsync("paused");

        await visit.Button("Resume").ClickAsync();
        var dialog = visit.Page.GetByRole(AriaRole.Dialog);
        await dialog.GetByRole(AriaRole.Button, new() { Name = "Resume" }).ClickAsync();
        await Assertions.Expect(dialog).ToContainTextAsync("The agents keep a pause, and this cluster has none.");
    }
}
