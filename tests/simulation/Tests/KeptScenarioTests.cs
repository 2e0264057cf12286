using System.Globalization;
using System.Text.Json;
using Ham4Db.Simulator.Commands;
using Ham4Db.Simulator.Scenarios;
using Xunit;

namespace Ham4Db.Simulator.Tests;

/// <summary>What some scenarios in kept/ must do beyond passing the judge.</summary>
public sealed class KeptScenarioTests(SharedPlayer shared) : IClassFixture<SharedPlayer>
{
    // Whether these rounds meet their race depends on the timing, which every change of the product shifts.
    [Theory]
    [InlineData("undo-begins-a-term.json")]
    [InlineData("merge-keeps-later-demotion.json")]
    [InlineData("lost-store-keeps-one-cluster.json")]
    public void A_kept_race_has_no_violation_with_other_timings(string file)
    {
        var scenario = Scenario.Read(Sources.PathOf($"kept/{file}"));

        // A timing that is a known failure is played as one.
        var known = KnownFailure
            .All.Select(failure => TextOf(Scenario.Read(Sources.PathOf($"known/{failure.File}"))))
            .ToList();
        var timings = Enumerable
            .Range(1, 20)
            .Select(seed => scenario with { Seed = seed })
            .Where(timing => !known.Contains(TextOf(timing)))
            .Take(LongMatrix.IsWanted ? 6 : 2);

        Assert.All(timings, timing => Assert.Empty(shared.Player.Play(timing).Violations));

        static string TextOf(Scenario round) => JsonSerializer.Serialize(round, Scenario.Json);
    }

    // The judge allows a failover 20 s, in which the other manager would have acted anyway.
    [Fact]
    public void A_manager_with_a_full_disk_hands_its_clusters_over_before_they_fail()
    {
        var scenario = Scenario.Read(Sources.PathOf("kept/manager-with-full-disk-hands-over.json"));

        var transcript = shared.Player.Play(scenario, Detail.Events).Transcript;

        Assert.InRange(FindTime("db2 ACCEPTS WRITES") - FindTime("kill -9 db1"), 0, 2);

        double FindTime(string text) =>
            double.Parse(
                transcript.First(line => line.Contains(text, StringComparison.Ordinal)).TrimStart().Split(' ')[0],
                CultureInfo.InvariantCulture
            );
    }

    [Fact]
    public void Commits_return_with_a_rebooted_primary_although_its_replicas_keep_their_old_connections()
    {
        var scenario = Scenario.Read(Sources.PathOf("kept/primary-reboots-within-the-tolerance.json"));

        // Its host is off for 4 s, and the delay counts from the last commit.
        Assert.InRange(shared.Player.Play(scenario).DelaySeconds, 3, 7.5);
    }

    // The judge demands no writes while no manager runs, so this scenario needs an assertion of its own.
    [Fact]
    public void Standbys_resume_a_suspended_primary_without_a_manager()
    {
        var scenario = Scenario.Read(Sources.PathOf("kept/standbys-resume-primary-without-manager.json"));

        var transcript = shared.Player.Play(scenario, Detail.Events).Transcript;

        var withoutManager = transcript.TakeWhile(line =>
            !line.Contains("OVER  RestartManager", StringComparison.Ordinal)
        );
        Assert.Contains(withoutManager, line =>
            line.Contains("db1's agent resumes the server", StringComparison.Ordinal)
        );
    }
}
