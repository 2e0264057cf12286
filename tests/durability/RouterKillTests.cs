using System.Text.Json;
using Ham4Db.Core.Planning;
using Ham4Db.Durability.Tests.Manager;
using Ham4Db.Durability.Tests.Support;
using Ham4Db.Functions.Configuration;
using Ham4Db.Topologies;
using Ham4Db.Topologies.Routing;

namespace Ham4Db.Durability.Tests;

public sealed class RouterKillTests
{
    [LongFact]
    public async Task A_manager_killed_at_any_step_of_a_switchover_leaves_no_router_held()
    {
        var cancellation = TestContext.Current.CancellationToken;
        await using var router = new RouterProgram("haproxy");
        var admins = JsonSerializer.Deserialize<Ham4DbOptions>(router.Settings)!.HAProxyAdmins;
        await using var rig = await Rig.StartAsync(ServerFlavor.MariaDb, configure: options =>
            options with
            {
                HAProxyAdmins = admins,
            }
        );
        await router.StartAsync(rig.Topology.Servers, progress: null, cancellation);
        await UntilReleasedAsync();

        var changes = await new KillCase(rig, boundary: null).RunAsync(RecoveryKind.PlannedTakeover);
        var steps = changes
            .SkipWhile(label => label != "write hold")
            .TakeWhile(label => label != "write cluster's primary")
            .Where(label =>
                label.StartsWith("write step", StringComparison.Ordinal)
                && !label.Contains("repoint", StringComparison.Ordinal)
            )
            .Distinct()
            .ToList();
        Assert.Contains("write step hold-router ended", changes);
        foreach (var label in steps.Prepend("write hold").Append("write end of hold"))
        {
            await UntilReleasedAsync();
            await new KillCase(rig, new Boundary(IsBefore: false, 1, label)).RunAsync(RecoveryKind.PlannedTakeover);
        }

        await UntilReleasedAsync();

        Task UntilReleasedAsync() => rig.UntilAsync("only the primary is up in HAProxy", async () =>
            {
                var primary = await rig.PrimaryAsync();
                var route = await rig.Store.Routes.FindAsync(rig.ClusterId, cancellation);
                var rows = (await router.AskAsync("show stat shop-primary 4 -1", cancellation)).Split('\n');
                var enabled = rows.Where(row =>
                        row.StartsWith("shop-", StringComparison.Ordinal)
                        && !row.Contains(",MAINT,", StringComparison.Ordinal)
                    )
                    .ToList();
                return route is { Hold: null, Routers: [{ HasFailed: false }] }
                    && enabled is [var only]
                    && only.Contains($",{primary},", StringComparison.Ordinal)
                    && !only.Contains("DRAIN", StringComparison.Ordinal);
            });
    }
}
