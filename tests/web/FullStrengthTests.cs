using Ham4Db.Managers.Tests.Rebuilding;
using Ham4Db.Web.Tests.Support;
using Microsoft.Playwright;

namespace Ham4Db.Web.Tests;

/// <summary>An operator brings a cluster back to full strength after a failover, using only the web UI.</summary>
public sealed class FullStrengthTests(Chromium chromium)
{
    [Theory, InlineData("mariadb"), InlineData("mysql"), InlineData("postgresql")]
    public async Task Lost_rows_are_saved_and_servers_are_rebuilt_added_and_restarted(string engine)
    {
        Assert.SkipUnless(
            Environment.GetEnvironmentVariable("HAM4DB_ALL_TESTS") == "1",
            "Set HAM4DB_ALL_TESTS=1 to run it."
        );
        await using var lab = await RebuildLab.StartAsync(engine);
        await lab.DivergeAsync();
        var cluster = await lab.Manager.TryGetAsync($"api/v2/clusters/{lab.Address(lab.Primary)}");
        await using var visit = await chromium.VisitAsync($"http://{lab.Manager.Address.Authority}");
        var page = $"clusters/{cluster?.GetProperty("cluster").GetProperty("clusterId")}";
        var dialog = visit.Page.GetByRole(AriaRole.Dialog);

        await visit.OpenAsync(page);
        await visit.ChooseActionAsync("Add or rebuild");
        await RunAsync(lab, dialog, "Save lost transactions", 0);
        var export = Assert.Single(Directory.GetDirectories(Path.Combine(lab.Folder(0), "agent", "exports")));
        await Assertions.Expect(dialog).ToContainTextAsync(export);
        await AssertRestoreIsRefusedAsync(dialog);
        await RunAsync(lab, dialog, "Rebuild a member", 0);
        await RunAsync(lab, dialog, "Add a replica", RebuildLab.Spare);

        await lab.WaitForMembersAsync(4);
        await lab.WaitForRestartPlanAsync();
        await visit.OpenAsync(page);
        await visit.ChooseActionAsync("Rolling restart");
        await visit.Button("Restart all servers").ClickAsync();
        await Assertions.Expect(dialog).ToContainTextAsync("The last rolling restart", new() { Timeout = 300_000 });
        await Assertions.Expect(dialog).ToContainTextAsync("succeeded");

        await lab.FindPrimaryAsync();
        await lab.AssertFollowAsync(0, 1, 2, RebuildLab.Spare);
        var saved = await lab.ReadExportAsync(Directory.GetFiles(export));
        Assert.Contains("lost-one", saved, StringComparison.Ordinal);
        Assert.Contains("lost-two", saved, StringComparison.Ordinal);
        if (lab is MySqlLab)
        {
            Assert.Equal(2, saved.AsSpan().Count("### INSERT"));
        }
    }

    // These agents have no restore command.
    private static async Task AssertRestoreIsRefusedAsync(ILocator dialog)
    {
        await dialog.GetByLabel("Task").SelectOptionAsync("Rebuild a member");
        await dialog.GetByLabel("Restore a backup").CheckAsync();
        await dialog.GetByText("Show the plan").ClickAsync();
        await Assertions.Expect(dialog).ToContainTextAsync("Set Database:RestoreCommand");
        await dialog.GetByLabel("Restore a backup").UncheckAsync();
    }

    private static async Task RunAsync(RebuildLab lab, ILocator dialog, string task, int server)
    {
        var start = dialog.GetByRole(AriaRole.Button, new() { Name = "Start", Exact = true });
        await dialog.GetByLabel("Task").SelectOptionAsync(task);
        await dialog.GetByPlaceholder("host:port").FillAsync(lab.Address(server));
        await dialog.GetByText("Show the plan").ClickAsync();
        await start.WaitForAsync();
        foreach (var confirmation in await dialog.GetByLabel("Replace the data").AllAsync())
        {
            await confirmation.CheckAsync();
        }
        await start.ClickAsync();
        await lab.WaitAsync(task, async () =>
        {
            await lab.WriteAsync("meanwhile");
            await Task.Delay(300, TestContext.Current.CancellationToken);
            return await dialog.GetByText($"{task} · Succeeded").IsVisibleAsync();
        });
    }
}
