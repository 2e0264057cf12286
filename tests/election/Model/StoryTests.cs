namespace Ham4Db.Election.Tests.Model;

/// <summary>
/// Sequences of faults that random runs rarely reach. Each is harmless as long as one contract holds, and loses a commit
/// without it. In each, db1 is the first primary.
/// </summary>
public sealed class StoryTests
{
    private const int Long = 15_000;

    [Fact]
    public void A_sealed_replica_must_not_reconnect_when_it_starts() =>
        AssertNeeded(Flaw.ReplicaReconnectsAtStart, run =>
        {
            run["db1"].KillAgent();
            Until(run, () => run["db2"].Server.IsPrimary || run["db3"].Server.IsPrimary);
            var replica = run["db2"].Server.IsPrimary ? run["db3"] : run["db2"];
            replica.KillAgent();
            replica.Server.Stop(isOrderly: false);
            replica.Server.Start();
        });

    [Fact]
    public void A_link_must_be_good_for_one_term() => AssertNeeded(Flaw.LinksHaveNoKey, run =>
        {
            run["db3"].KillAgent();
            run["db1"].Server.Stop(isOrderly: false);
            run["db1"].Server.Start();
            Until(run, () => run["db1"].Server.Role == ServerRole.Open);
            AcknowledgeAlone(run, run["db3"], run["db2"]);
            LosePrimaryAndPower(run, run["db3"], run["db2"]);
        });

    [Fact]
    public void A_debt_must_cover_the_commits_that_wait_on_the_source() =>
        AssertNeeded(Flaw.SourceOmitsWaitingCommits, run =>
        {
            run["db3"].IsCutOff = true;
            Wait(run, 3000);
            CyclePower(run["db2"]);
            Until(run, () => run["db2"].Server.Role == ServerRole.Following);
            run["db1"].IsCutOff = true;
            run["db3"].IsCutOff = false;
        });

    [Fact]
    public void A_boot_must_void_the_relay_log() => AssertNeeded(Flaw.LostRelayLogGoesUnnoticed, run =>
        {
            AcknowledgeAlone(run, run["db2"], run["db3"]);
            LosePrimaryAndPower(run, run["db2"], run["db3"]);
        });

    [Fact]
    public void Only_the_process_that_had_the_base_may_lead() => AssertNeeded(Flaw.LeadsAnotherProcess, run =>
        {
            var backup = run["db1"].Server.Log.UpTo(1);
            var ended = run["db1"].File.Acted;
            run["db1"].IsCutOff = true;
            Until(run, () => run.Hosts.Any(host => host.File.Duty == Duty.Lead && host.File.Acted > ended));
            var candidate = run.Hosts.Single(host => host.File.Acted > ended);
            candidate.Server.Replace(backup, key: 0);
            candidate.Server.Start();
        });

    [Fact]
    public void An_agent_that_has_lost_its_file_must_take_a_new_identity() =>
        AssertNeeded(Flaw.LostFileKeepsIdentity, run =>
        {
            var backup = run["db1"].Server.Log.UpTo(1);
            AcknowledgeAlone(run, run["db2"], run["db3"]);
            run["db2"].LoseFile();
            run["db2"].Server.Replace(backup, key: 0);
            LosePrimaryAndPower(run, run["db2"], run["db3"]);
        });

    private static void AssertNeeded(Flaw flaw, Action<Run> story)
    {
        var seeds = Enumerable.Range(1, 100).ToList();
        Assert.All(seeds, seed => Assert.Null(Play(seed, Flaw.None)));
        Assert.Contains("lost commit", seeds.Select(seed => Play(seed, flaw)), StringComparer.Ordinal);

        string? Play(int seed, Flaw played)
        {
            var habits = new Habits(new Random(seed)) { Servers = 3, HasRelayLogs = true };
            var run = new Run(seed, played, habits: habits);
            run.BeginStory();
            story(run);
            Wait(run, Long);
            return run.Judge.Violation;
        }
    }

    private static void AcknowledgeAlone(Run run, ModelHost acknowledger, ModelHost absent)
    {
        absent.IsCutOff = true;
        acknowledger.Server.IsApplierBlocked = true;
        Wait(run, 2500);
    }

    private static void LosePrimaryAndPower(Run run, ModelHost acknowledger, ModelHost absent)
    {
        run["db1"].IsCutOff = true;
        CyclePower(acknowledger);
        absent.IsCutOff = false;
    }

    private static void CyclePower(ModelHost host)
    {
        host.KillAgent();
        host.Server.LosePower();
        host.Server.Start();
        host.StartAgent();
    }

    private static void Until(Run run, Func<bool> condition) => Assert.True(run.Clock.RunUntil(condition, Long));

    private static void Wait(Run run, int milliseconds) => run.Clock.RunUntil(() => false, milliseconds);
}
