using Ham4Db.Core.Model;
using Ham4Db.Engines.OpenGauss.Tests.Support;
using Ham4Db.Functions.Records;
using Ham4Db.Topologies.PostgreSql;
using Microsoft.Extensions.DependencyInjection;

namespace Ham4Db.Engines.OpenGauss.Tests.EndToEnd;

/// <summary>What the agent reads from its server for the verdict on protection.</summary>
public sealed class SetupTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_agent_reports_the_administrators_and_a_role_whose_commits_do_not_wait()
    {
        await using var fleet = await OpenGaussFleet.StartAsync(new() { SynchronousStandbyNames = "ANY 1 (n2, n3)" });
        var engine = fleet.Services.GetRequiredService<EngineRegistry>().For(fleet.Key(0));
        Assert.Equal(DurabilityClass.Synchronous, await ReadDurabilityAsync());

        var findings = await engine.Control!.InspectSetupAsync(fleet.Key(0), Cancellation);
        await fleet.Topology.Primary.ExecuteAsync(
            $"ALTER ROLE {PostgreSqlAccounts.ManagerUser} SET synchronous_commit = off",
            Cancellation
        );

        Assert.True(findings?.ServesDataFolder);
        Assert.NotEmpty(findings!.Accounts!.Privileged);
        await fleet.WaitForAsync("the role's setting is seen", async () =>
            await ReadDurabilityAsync() == DurabilityClass.SemiSynchronous
        );

        async Task<DurabilityClass> ReadDurabilityAsync() =>
            ClusterTopology.DurabilityOf((await fleet.MemberAsync(0)).Snapshot);
    }
}
