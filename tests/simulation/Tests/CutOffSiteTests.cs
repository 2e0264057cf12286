using Ham4Db.Simulator.Commands;
using Ham4Db.Simulator.Scenarios;
using Xunit;

namespace Ham4Db.Simulator.Tests;

/// <summary>The link to a standby site fails.</summary>
public sealed class CutOffSiteTests(SharedPlayer shared) : IClassFixture<SharedPlayer>
{
    [Fact]
    public void Another_leader_is_tried_ever_more_rarely()
    {
        var transcript = CutPrimaryOff(SimEngine.PostgreSql, seconds: 200);

        Assert.InRange(transcript.Count(line => Has(line, "on db5: source = db1")), 2, 7);
    }

    [Fact]
    public void A_server_that_is_tried_as_the_leader_does_not_acknowledge()
    {
        var transcript = CutPrimaryOff(SimEngine.MariaDb, seconds: 40);

        var lines = transcript
            .Where(line => Has(line, "on db5: source = db1") || Has(line, "on db5: semi-sync replica"))
            .ToList();
        var beforeMoves = lines.Zip(lines.Skip(1)).Where(pair => Has(pair.Second, "source")).ToList();
        Assert.True(beforeMoves.Count > 1);
        Assert.DoesNotContain(beforeMoves, pair => Has(pair.First, "replica = True"));
    }

    [Fact]
    public void A_primary_that_has_crashed_meanwhile_is_restarted_before_its_replicas_return()
    {
        var setup = TwoSites(SimEngine.PostgreSql) with { IsSupervised = true };
        var loss = new Fault(
            FaultKind.PowerFailure,
            FaultTarget.Replica,
            FaultTrigger.Milliseconds,
            After: 1500,
            70_000
        );
        Fault[] faults =
        [
            new(FaultKind.IsolateStandbySite, FaultTarget.Primary, FaultTrigger.Milliseconds, After: 100, 30_000),
            loss,
            loss with
            {
                Variant = 1,
            },
            new(FaultKind.KillServer, FaultTarget.Primary, FaultTrigger.Milliseconds, After: 2000, 80_000),
        ];

        var transcript = shared.Player.Play(new Scenario(Seed: 1, setup, faults), Detail.Events).Transcript;

        var whileAlone = transcript.TakeWhile(line => !Has(line, "OVER  PowerFailure"));
        Assert.Contains(whileAlone, line => Has(line, "db1's agent starts the server"));
    }

    private static bool Has(string line, string text) => line.Contains(text, StringComparison.Ordinal);

    private static Setup TwoSites(SimEngine engine) =>
        new(engine)
        {
            SourceOf = [-1, 0, 0, 0, 0, 0],
            StandbyServers = 3,
            HeartbeatSeconds = 3,
        };

    // The manager still reaches both sites.
    private IReadOnlyList<string> CutPrimaryOff(SimEngine engine, int seconds)
    {
        var cut = new Fault(
            FaultKind.IsolateFromOneServer,
            FaultTarget.Primary,
            FaultTrigger.Milliseconds,
            After: 100,
            seconds * 1000
        );
        var cuts = Enumerable.Range(start: 2, count: 3).Select(peer => cut with { Variant = peer });
        var result = shared.Player.Play(new Scenario(Seed: 1, TwoSites(engine), [.. cuts]), Detail.Events);
        Assert.Empty(result.Violations);
        return result.Transcript;
    }
}
