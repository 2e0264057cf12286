namespace Ham4Db.Election.Tests.Model;

/// <summary>
/// The protocol's real code against abstract servers. HAM4DB_ELECTION_SEEDS=FIRST,COUNT chooses other runs, and a failure
/// prints the transcript of its run.
/// </summary>
public sealed class ModelTests(ITestOutputHelper output)
{
    [Fact]
    public void No_commit_is_lost_and_writes_return()
    {
        var (first, count) = Environment.GetEnvironmentVariable("HAM4DB_ELECTION_SEEDS")?.Split(',')
            is [var from, var runs]
            ? (int.Parse(from), int.Parse(runs))
            : (1, LongMatrix.IsWanted ? 50_000 : 2000);
        var (terms, renewals, commits, rebuilds, demands) = (0L, 0L, 0L, 0L, 0L);
        List<(int Seed, string Violation)> failed = [];
        foreach (var seed in Enumerable.Range(first, count))
        {
            var run = Play(seed);
            terms += run.Judge.TermsOpened;
            renewals += run.Judge.Renewals;
            commits += run.Judge.Commits;
            rebuilds += run.Rebuilds;
            demands += run.Demands;
            if (run.Judge.Violation is { } violation)
            {
                failed.Add((seed, violation));
            }
        }

        output.WriteLine(
            $"{count} runs opened {terms} terms, with {renewals} renewals, {commits} commits and {rebuilds} rebuilds. "
                + $"Writes had to return {demands} times."
        );
        if (failed is [var (firstFailed, _), ..])
        {
            var kinds = failed
                .GroupBy(one => one.Violation, one => one.Seed)
                .Select(kind => $"{kind.Count()} {kind.Key}: {string.Join(' ', kind.Take(10))}");
            Assert.Fail(string.Join('\n', [.. kinds, .. TranscriptOf(firstFailed)]));
        }

        Assert.True(terms > count && demands > count / 2, "The runs have hardly exercised the protocol.");
    }

    [Theory, InlineData(21768), InlineData(27284), InlineData(32410), InlineData(49931)]
    public void An_agent_that_has_lost_its_state_refuses_a_late_order_to_lead(int seed) =>
        Assert.Null(Play(seed).Judge.Violation);

    [Theory]
    [InlineData(Flaw.PrimaryStartsWritable)]
    [InlineData(Flaw.SealKeepsLink)]
    [InlineData(Flaw.SealKeepsWaitingClients)]
    [InlineData(Flaw.OpensWithoutReplicas)]
    public void Random_runs_find_a_broken_contract(Flaw flaw)
    {
        var harmful = Enumerable
            .Range(1, 5000)
            .Select(seed => (Seed: seed, Play(seed, flaw).Judge.Violation))
            .FirstOrDefault(run => run.Violation is not (null or "no progress"));

        output.WriteLine($"{flaw}: seed {harmful.Seed}, {harmful.Violation}");
        Assert.NotNull(harmful.Violation);
    }

    [Fact]
    public void A_seed_repeats_its_run() =>
        Assert.All(Enumerable.Range(1, 20), seed => Assert.Equal(TranscriptOf(seed), TranscriptOf(seed)));

    private static List<string> TranscriptOf(int seed)
    {
        List<string> transcript = [$"Seed {seed}"];
        new Run(seed, Flaw.None, transcript).Play();
        return transcript;
    }

    private static Run Play(int seed, Flaw flaw = Flaw.None)
    {
        var run = new Run(seed, flaw);
        run.Play();
        return run;
    }
}
