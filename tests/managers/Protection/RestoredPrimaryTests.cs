using Ham4Db.Managers.Tests.Sites;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Managers.Tests.Protection;

/// <summary>A protected PostgreSQL primary that is restored from a backup, and started beside its standbys.</summary>
public sealed class RestoredPrimaryTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [LongFact]
    public async Task One_from_an_earlier_term_is_replaced_by_a_standby_with_the_later_timeline()
    {
        await using var lab = await SiteLab.StartAsync("postgresql", far: 0);
        var server = (PostgreSqlNode)lab.Servers[0];
        var backup = await DataCopy.TakeAsync(server, Token);
        await SwitchAsync(lab, 2);
        await SwitchAsync(lab, 0);

        // A running manager would replace the primary before its return.
        lab.Manager.Kill();
        var process = $"/proc/{server.Pid!.Value}";
        lab.Kill(0);
        await lab.Cluster.WaitAsync("the end of the zombie, which blocks a start", () =>
            Task.FromResult(!Directory.Exists(process))
        );
        backup.Restore();
        await lab.PowerOnAsync(0);
        await lab.Manager.StartAsync();

        var primary = await AwaitReplacementAsync(lab);
        Assert.Empty(await lab.Writer.VerifyNoneLostAsync(lab.Servers[primary], Token));
    }

    [LongFact]
    public async Task One_from_the_current_term_starts_read_only_and_is_replaced()
    {
        await using var lab = await SiteLab.StartAsync("postgresql", far: 0);
        var server = (PostgreSqlNode)lab.Servers[0];
        var backup = await DataCopy.TakeAsync(server, Token);
        await server.ExecuteAsync("CREATE TABLE newer_than_backup ()", Token);
        lab.Manager.Kill();
        await server.StopAsync(Token);
        backup.Restore();
        await server.StartAsync(Token);
        Assert.Equal("on", await server.QueryAsync<string>("SHOW transaction_read_only", Token));
        await lab.Manager.StartAsync();

        var primary = await AwaitReplacementAsync(lab);
        Assert.Equal(0, await server.QueryAsync<long>("SELECT count(*) FROM newer_than_backup", Token));
        Assert.Empty(await lab.Writer.VerifyNoneLostAsync(lab.Servers[primary], Token));
    }

    [LongFact]
    public async Task A_restore_of_every_server_waits_for_the_command_that_status_names()
    {
        await using var lab = await SiteLab.StartAsync("postgresql", far: 0);
        var servers = lab.Servers.Cast<PostgreSqlNode>().ToList();
        var backups = await Task.WhenAll(servers.Select(server => DataCopy.TakeAsync(server, Token)));
        await SwitchAsync(lab, 1);

        // Until then, its agent would start the former primary in the middle of the restore.
        await lab.Cluster.WaitAsync("the former primary's rejoin", async () => await lab.ReadSourceAsync(0) == 1);
        await lab.Writer.StopAsync();
        await Task.WhenAll(servers.Select(server => server.StopAsync(Token)));
        Array.ForEach(backups, backup => backup.Restore());
        await Task.WhenAll(servers.Select(server => server.StartAsync(Token)));
        await lab.Cluster.WaitAsync("the advice", async () =>
            $"{await lab.Manager.TryGetAsync("api/v2/clusters")}".Contains(
                "Every server has lost commits",
                StringComparison.Ordinal
            )
        );

        await lab.Manager.RunAsync("recover", lab.Address(1));

        await lab.Cluster.WaitAsync("a writable primary", async () =>
            (await Task.WhenAll(servers.Select(IsWritableAsync))).Contains(true)
        );

        static async Task<bool> IsWritableAsync(PostgreSqlNode server) =>
            await server.QueryAsync<string>("SHOW transaction_read_only", Token) == "off";
    }

    private static async Task<int> AwaitReplacementAsync(SiteLab lab)
    {
        var primary = await lab.AwaitWritesAsync();
        await lab.Writer.StopAsync();
        Assert.NotEqual(0, primary);
        await lab.Cluster.WaitAsync("the restored server's rejoin", async () =>
            await lab.ReadSourceAsync(0) == primary
        );
        await lab.AwaitHealthAsync();
        return primary;
    }

    private static async Task SwitchAsync(SiteLab lab, int server)
    {
        await lab.Manager.RunAsync("switchover", lab.Name, "--to", lab.Address(server));
        Assert.Equal(server, await lab.AwaitWritesAsync());
        await lab.AwaitHealthAsync();
    }
}
