using Ham4Db.Simulator.Commands;
using Ham4Db.Simulator.Judging;
using Ham4Db.Simulator.Scenarios;
using Xunit;

namespace Ham4Db.Simulator.Tests;

/// <summary>The judge also demands writes and members that these rounds do not get back, so they cannot be kept.</summary>
public sealed class StalePrimaryTests(SharedPlayer shared) : IClassFixture<SharedPlayer>
{
    [Fact]
    public void Standbys_are_cut_off_from_it_while_its_failover_waits()
    {
        var scenario = Scenario.Read(Sources.PathOf("unconverged/stale-primary-with-silent-standby.json"));

        var transcript = shared.Player.Play(scenario, Detail.Events).Transcript;

        Assert.Contains(transcript, line => line.Contains("db2: stop the receiver", StringComparison.Ordinal));
        Assert.DoesNotContain(transcript, line =>
            line.Contains("db2 cannot stream from db1", StringComparison.Ordinal)
        );
    }

    [Theory]
    [InlineData("stale-primary-without-heir.json")]
    [InlineData("stale-primary-gets-a-follower.json")]
    public void A_restored_server_causes_no_lost_commit(string file)
    {
        var result = shared.Player.Play(Scenario.Read(Sources.PathOf($"unconverged/{file}")), Detail.Events);

        Assert.DoesNotContain(result.Violations, violation => violation.Kind == ViolationKind.LostCommit);
    }
}
