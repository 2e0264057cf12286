using Ham4Db.Core.Analysis;
using Ham4Db.Core.Planning;

namespace Ham4Db.EndToEnd.Tests.Support;

/// <summary>A pair under the policy require, whose primary has died with a commit that its replica lacks.</summary>
internal static class KnownLoss
{
    public static Task<Fleet> StartPairAsync(CancellationToken cancellationToken) =>
        Fleet.StartAsync(
            new() { Layout = new([-1, 0]), SemiSync = false },
            options =>
                options with
                {
                    InstancePollSeconds = 1,
                    RecoverMasterClusterFilters = [],
                    DataLossPolicy = DataLossPolicy.Require,
                },
            cancellationToken
        );

    public static async Task CauseAsync(Fleet fleet, CancellationToken cancellationToken)
    {
        await fleet.Server(fleet.Key(1)).ExecuteAsync("STOP SLAVE IO_THREAD", cancellationToken);
        await fleet.Server(fleet.Key(0)).ExecuteAsync("CREATE DATABASE lost", cancellationToken);
        await fleet.WaitForAsync("the manager has seen the commit", async () =>
            (await fleet.Store.Members.ListAsync(fleet.ClusterId, cancellationToken))
                .DistinctBy(member => member.Snapshot.ExecutedGtidSet)
                .Count() == 2
        );
        fleet.Server(fleet.Key(0)).Kill();
        await fleet.Server(fleet.Key(1)).ExecuteAsync("START SLAVE IO_THREAD", cancellationToken);
        await fleet.WaitForAsync("the primary is found dead", async () =>
            (await fleet.Store.Clusters.FindAsync(fleet.ClusterId, cancellationToken))!.Findings.Any(finding =>
                finding.Code == AnalysisCode.DeadPrimary
            )
        );
    }
}
