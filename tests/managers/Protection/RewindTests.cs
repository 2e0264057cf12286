using Ham4Db.Managers.Tests.Sites;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Managers.Tests.Protection;

/// <summary>A protected PostgreSQL primary that wrote WAL which no standby received.</summary>
public sealed class RewindTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task It_rejoins_without_a_full_copy_and_loses_only_what_was_never_acknowledged()
    {
        await using var lab = await SiteLab.StartAsync("postgresql", far: 0, isPlaced: false);
        var server = (PostgreSqlNode)lab.Servers[0];
        var unchanged = await server.QueryAsync<string>("SELECT pg_relation_filepath('pg_am')", Token);
        var file = Path.Combine(server.DataFolder, unchanged!);
        var written = File.GetLastWriteTimeUtc(file);
        lab.Manager.Kill();
        await Task.WhenAll(SiteLab.MainSite.Skip(1).Select(standby => lab.Network.CutAsync(0, standby, Token)));
        await server.ExecuteAsync("SET synchronous_commit = local; CREATE TABLE unacknowledged ()", Token);

        await lab.PowerOffAsync(0);
        await lab.Manager.StartAsync();
        var primary = await lab.AwaitWritesAsync();
        await lab.PowerOnAsync(0);
        await lab.Cluster.WaitAsync("the rejoin", async () => await lab.ReadSourceAsync(0) == primary);
        await lab.AwaitHealthAsync();
        await lab.Writer.StopAsync();

        Assert.True(await server.QueryAsync<bool>("SELECT to_regclass('unacknowledged') IS NULL", Token));
        Assert.True(written == File.GetLastWriteTimeUtc(file), $"It was copied: {await lab.GetAsync("rebuilds")}");
        Assert.Empty(await lab.Writer.VerifyNoneLostAsync(lab.Servers[primary], Token));
    }
}
