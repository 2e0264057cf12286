using Ham4Db.Simulator.Commands;
using Ham4Db.Simulator.Scenarios;
using Xunit;

namespace Ham4Db.Simulator.Tests;

/// <summary>A primary has been restored from a backup.</summary>
public sealed class StalePrimaryTests(SharedPlayer shared) : IClassFixture<SharedPlayer>
{
    [Fact]
    public void Standbys_are_cut_off_from_it_while_its_failover_waits()
    {
        var scenario = Scenario.Read(Sources.PathOf("known/stale-primary-with-silent-standby.json"));

        var transcript = shared.Player.Play(scenario, Detail.Events).Transcript;

        Assert.Contains(transcript, line => line.Contains("db2: stop the receiver", StringComparison.Ordinal));
        Assert.DoesNotContain(transcript, line =>
            line.Contains("db2 cannot stream from db1", StringComparison.Ordinal)
        );
    }
}
