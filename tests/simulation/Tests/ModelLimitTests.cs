using Ham4Db.Simulator.Commands;
using Ham4Db.Simulator.Judging;
using Ham4Db.Simulator.Scenarios;
using Xunit;

namespace Ham4Db.Simulator.Tests;

/// <summary>
/// Each scenario in limits/ takes a cluster without agents to a safeguard that neither the code nor the model has.
/// </summary>
public sealed class ModelLimitTests(SharedPlayer shared) : IClassFixture<SharedPlayer>
{
    [Theory]
    [InlineData("stopped-receiver-restarts")]
    [InlineData("absent-replica-returns")]
    public void A_replica_that_returns_to_an_unfenced_primary_is_cut_off_and_the_loss_is_reported(string name)
    {
        var result = shared.Player.Play(Read(name), Detail.Events);

        AssertOrder(
            result,
            "db2 ACCEPTS WRITES",
            "db4 replicates from db1",
            "db4: stop the receiver",
            "OVER  IsolateFromManagers"
        );
        Assert.Equal([ViolationKind.LostCommit], result.Violations.Select(violation => violation.Kind));
    }

    [Theory]
    [InlineData("stopped-receiver-restarts")]
    [InlineData("absent-replica-returns")]
    public void Agents_prevent_that_loss(string name)
    {
        var scenario = Read(name);

        var result = shared.Player.Play(scenario with { Setup = scenario.Setup with { HasAgents = true } });

        Assert.True(result.IsProtected);
        Assert.Empty(result.Violations);
    }

    [Theory]
    [InlineData("stopped-replica-is-a-witness", "stops the receiver of db2", "ACCEPTS WRITES", "OVER  StopReplica")]
    [InlineData(
        "failover-continues-without-store",
        "stop the receiver",
        "kill -9 the store",
        "ACCEPTS WRITES",
        "OVER  StopStore"
    )]
    [InlineData("earlier-primary-is-unfenced", "db2 ACCEPTS WRITES", "db3 ACCEPTS WRITES", "OVER  IsolateServer")]
    [InlineData("stale-demotion-fences-primary", "OVER  RestoreStore", "db1: read_only=ON", "db1 ACCEPTS WRITES")]
    [InlineData("stale-demotion-moves-no-replica", "OVER  RestoreStore", "db1 is accepted as the primary")]
    public void The_other_limits_lose_no_commit(string name, params string[] events)
    {
        var result = shared.Player.Play(Read(name), Detail.EventsAndLogs);

        AssertOrder(result, events);
        Assert.Empty(result.Violations);
    }

    private static Scenario Read(string name) => Scenario.Read(Sources.PathOf($"limits/{name}.json"));

    private static void AssertOrder(RoundResult result, params string[] events)
    {
        var rest = result.Transcript;
        foreach (var expected in events)
        {
            rest = [.. rest.SkipWhile(line => !line.Contains(expected, StringComparison.Ordinal))];
            Assert.True(rest.Count > 0, $"'{expected}' is missing:\n{string.Join('\n', result.Transcript)}");
        }
    }
}
