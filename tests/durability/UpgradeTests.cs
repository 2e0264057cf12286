using Ham4Db.Durability.Tests.Manager;
using Ham4Db.Durability.Tests.Support;
using Ham4Db.Functions.Records;
using Microsoft.Data.Sqlite;
using ServerFlavor = Ham4Db.Topologies.ServerFlavor;

namespace Ham4Db.Durability.Tests;

/// <summary>A manager of the first release died in the middle of a failover, and a newer one is started on its folder.</summary>
public sealed class UpgradeTests
{
    // Names in the stored file, which a manager of the first release left behind when it was killed after it had decided on a promotion.
    private const string StoredCluster = "mysql-377afdc548";
    private const string StoredRecovery = "0da192b4967689ab85ad403cd1c6d9a9";

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory, LongData("decide promotion"), InlineData("write step promote begun")]
    public async Task What_it_had_begun_is_closed_and_done_anew_from_what_the_servers_say(string killedAfter)
    {
        await using var rig = await Rig.StartAsync(ServerFlavor.MariaDb);
        await rig.KillAtAsync(new Boundary(IsBefore: false, 1, killedAfter));
        rig.Topology.Primary.Kill();
        await Wait.ForAsync("the manager died", () => Task.FromResult(!rig.Manager.IsRunning), rig.DescribeAsync);
        var begun = (await rig.StateAsync()).ActiveRecovery!.Uid;
        await ReplaceAsync(rig.OptionsOf("first").DataFolder, rig.ClusterId, begun);

        await rig.RestartManagerAsync();
        await rig.UntilAsync("another has taken over", async () =>
            await rig.StateAsync() is { ActiveRecovery: null, LastRecovery.Status: RecoveryStatus.Succeeded }
        );
        Assert.Contains(rig.Manager.Lines, line =>
            line.Contains($"(recover:{rig.ClusterId}) had not ended when Ham4Db was upgraded", StringComparison.Ordinal)
        );
        var recoveries = await rig.RecoveriesAsync();
        Assert.Equal([false, true], recoveries.Select(r => r.IsAbandoned));
        Assert.Equal(begun, recoveries[1].Uid);
        Assert.True((await ServerStatus.ReadAsync(rig.ServerOf(recoveries[0].Successor!.Value))).IsWritable);
        Assert.Equal(1, rig.MostWritable);
    }

    /// <summary>Puts the file of the first release in the place of the one that is there, about the same cluster and recovery.</summary>
    private static async Task ReplaceAsync(string folder, string cluster, string recovery)
    {
        foreach (var file in Directory.GetFiles(folder, "runtime.db*"))
        {
            File.Delete(file);
        }
        var path = Path.Combine(folder, "runtime.db");
        File.Copy(Path.Combine(AppContext.BaseDirectory, "Stored", "runtime-1.db"), path);
        await using var connection = new SqliteConnection($"Data Source={path};Pooling=False");
        await connection.OpenAsync(Cancelled);
        await using var command = connection.CreateCommand();
        command.CommandText = """
            UPDATE instances SET instance_id = replace(instance_id, $storedCluster, $cluster), input = replace(input, $storedCluster, $cluster), created_at = $now;
            UPDATE entities SET entity_id = replace(entity_id, $storedCluster, $cluster), state = replace(state, $storedRecovery, $recovery);
            UPDATE entity_inbox SET entity_id = replace(entity_id, $storedCluster, $cluster), body = replace(body, $storedRecovery, $recovery);
            """;
        command.Parameters.AddWithValue("$storedCluster", StoredCluster);
        command.Parameters.AddWithValue("$cluster", cluster);
        command.Parameters.AddWithValue("$storedRecovery", StoredRecovery);
        command.Parameters.AddWithValue("$recovery", recovery);

        // The recovery has just begun. With the age of the file, the purge would remove it.
        command.Parameters.AddWithValue("$now", DateTime.UtcNow.Ticks);
        await command.ExecuteNonQueryAsync(Cancelled);
    }
}
