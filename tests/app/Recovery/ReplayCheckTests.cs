using Ham4Db.Core.Planning;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Records;
using Ham4Db.Functions.Tests.Api.Fixtures;

namespace Ham4Db.Functions.Tests.Recovery;

/// <summary>A candidate that may have restored the WAL of a stale primary is judged by its own cluster's policy.</summary>
public sealed class ReplayCheckTests
{
    [Theory]
    [InlineData(DataLossPolicy.Prefer, "alias=shop", "require", true)]
    [InlineData(DataLossPolicy.Prefer, "db1", "require", true)]
    [InlineData(DataLossPolicy.Require, "alias=other", "prefer", true)]
    [InlineData(DataLossPolicy.Require, "alias=shop", "prefer", false)]
    public async Task The_policy_of_the_cluster_overrides_the_global_one(
        DataLossPolicy global,
        string filter,
        string policy,
        bool isRefused
    )
    {
        var byCluster = new Dictionary<string, string> { [filter] = policy };
        await using var host = await ApiHost.StartAsync(options =>
            options with
            {
                DataLossPolicy = global,
                DataLossPolicyByCluster = byCluster,
            }
        );
        var keys = host.Fleet.AddCluster("db");
        var standby = host.Fleet[keys[1]].Snapshot(host.Fleet);
        var status = standby.Replication! with
        {
            UsesArchive = true,
            Read = new("00000001", 2),
            Executed = new("00000001", 1),
        };
        var request = new RecoveryRequest
        {
            ClusterId = "c",
            ClusterName = $"{keys[0]}",
            ClusterAlias = "shop",
            Primary = keys[0],
        };
        var plan = new RecoveryPlan
        {
            Kind = RecoveryKind.DeadPrimary,
            ClusterId = "c",
            OldPrimary = keys[0],
            Candidate = keys[1],
        };
        var input = new RecoveryStepInput(new EpochTicket("c", "1", 1), request) { Plan = plan };
        var check = host.Service<ReplayCheck>();

        var refusal = await Record.ExceptionAsync(() =>
            check.RunAsync(input, standby with { Replication = status }, ApiHost.Cancellation)
        );

        Assert.Equal(isRefused, refusal is PromotionUnsafeException);
        Assert.Equal(isRefused, await check.FindDoubtAsync(input, ApiHost.Cancellation) is null);
    }
}
