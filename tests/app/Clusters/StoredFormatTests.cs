using System.Text.Json;
using Ham4Db.Core.Model;
using Ham4Db.Functions.Tests.Api.Fixtures;
using Ham4Db.Storage;

namespace Ham4Db.Functions.Tests.Clusters;

/// <summary>What earlier releases wrote opens whole. The files are what a service left behind: <c>fleet-1.db</c> after a takeover and a failover of three MariaDB servers.</summary>
public sealed class StoredFormatTests
{
    [Fact]
    public async Task Format_1_opens_with_all_that_was_decided()
    {
        var folder = Directory.CreateTempSubdirectory("ham4db-stored-").FullName;
        try
        {
            var file = Path.Combine(folder, "fleet.db");
            File.Copy(Path.Combine(AppContext.BaseDirectory, "Clusters", "Stored", "fleet-1.db"), file);
            await using var tables = new SqliteTableStore(file);
            await using var host = await ApiHost.StartAsync(tables: tables);

            var cluster = (await host.GetAsync("/api/v2/clusters/payments")).Raw;
            Assert.Equal(3, cluster.GetProperty("members").GetArrayLength());
            Assert.Equal("127.0.0.1:59925", cluster.GetProperty("cluster").GetProperty("name").GetString());
            var state = cluster.GetProperty("state");
            Assert.Equal(
                48631,
                Assert
                    .Single(state.GetProperty("demoted").EnumerateArray())
                    .GetProperty("key")
                    .GetProperty("port")
                    .GetInt32()
            );
            // It was given for an hour.
            Assert.Equal(
                PromotionRule.Prefer,
                Assert
                    .Single(
                        (
                            await host.Store.States.GetAsync(
                                cluster.GetProperty("cluster").GetProperty("clusterId").GetString()!,
                                ApiHost.Cancellation
                            )
                        ).PromotionRules
                    )
                    .Value.Rule
            );
            Assert.Equal("disk", Member(cluster, 47963).GetProperty("downtime").GetProperty("reason").GetString());

            var recoveries = (await host.GetAsync("/api/v2/recoveries")).Raw;
            Assert.Equal(
                ["deadPrimary", "plannedTakeover"],
                recoveries.EnumerateArray().Select(r => r.GetProperty("kind").GetString())
            );
            var steps = (
                await host.GetAsync("/api/v2/recoveries/" + recoveries[0].GetProperty("uid").GetString())
            ).Raw.GetProperty("steps");
            Assert.Contains(steps.EnumerateArray(), s => s.GetProperty("step").GetString() == "promote");
            Assert.NotEmpty((await host.GetAsync("/api/v2/detections")).Raw.EnumerateArray());
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static JsonElement Member(JsonElement cluster, int port) =>
        cluster
            .GetProperty("members")
            .EnumerateArray()
            .Single(m => m.GetProperty("key").GetProperty("port").GetInt32() == port);
}
