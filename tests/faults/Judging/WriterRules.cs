using Ham4Db.Faults.Tests.Drawing;

namespace Ham4Db.Faults.Tests.Judging;

/// <summary>G1: there is one writer, and a fence that was not confirmed is reported.</summary>
internal static class WriterRules
{
    // Longer than the roaming client needs to come back to a server.
    private static readonly TimeSpan BetweenCommits = TimeSpan.FromSeconds(2.5);

    public static IEnumerable<Wrong> Judge(RoundFacts facts)
    {
        var pairs = facts.Servers.SelectMany(
            (one, index) => facts.Servers.Skip(index + 1).Select(other => (one, other))
        );
        return pairs
            .SelectMany(pair => OfPair(facts, pair.one, pair.other))
            .Concat(
                facts
                    .Promotions.Where(promotion => !promotion.IsByOperator)
                    .SelectMany(promotion => OfFence(facts, promotion))
            )
            .Concat(
                facts.Round.ExpectsSelfFencing ? facts.Promotions.SelectMany(one => OfSelfFencing(facts, one)) : []
            );
    }

    // Self-fencing allows no overlap at all, whoever reaches whom.
    private static IEnumerable<Wrong> OfSelfFencing(RoundFacts facts, Promotion promotion)
    {
        var late = facts
            .Acknowledged.Where(row =>
                row.Server == promotion.From && row.SentAt > promotion.At && facts.PrimaryAt(row.At) != row.Server
            )
            .ToList();
        if (late.Count > 0)
        {
            yield return new Wrong(
                WrongKind.TwoPrimaries,
                $"{promotion.From} has an agent, and acknowledged {late.Count} rows after {promotion.To} was promoted, the first at {late[0].At.TotalSeconds:0.000}."
            );
        }
    }

    private static IEnumerable<Wrong> OfPair(RoundFacts facts, string one, string other)
    {
        bool CanFence(TimeSpan moment) =>
            facts.Managers.Any(manager =>
                facts.IsReady(manager, moment)
                && facts.Reaches(manager, one, moment)
                && facts.Reaches(manager, other, moment)
            );

        var writable = Both(Writable(facts, one), Writable(facts, other));
        var unfenced = Span.Longest(writable.SelectMany(span => facts.While(span, CanFence)));
        if (unfenced.Length > Rules.TwoPrimaries)
        {
            yield return new Wrong(
                WrongKind.TwoPrimaries,
                $"{one} and {other} both accepted writes for {unfenced} while a manager reached both."
            );
        }
        // Out of reach only commits count: a semi-synchronous primary looks writable and acknowledges nothing.
        var split = Span.Longest(Both(Committing(facts, one), Committing(facts, other)));
        if (split.Length > Rules.TwoPrimaries && facts.Settings.LossPolicy == "require")
        {
            yield return new Wrong(
                WrongKind.TwoPrimaries,
                $"{one} and {other} both acknowledged commits for {split} under DataLossPolicy require."
            );
        }
    }

    private static IEnumerable<Wrong> OfFence(RoundFacts facts, Promotion promotion)
    {
        // A refused connection shows that no process is there; silence shows nothing.
        var silence = facts
            .TroublesOf(promotion.From, new Span(promotion.At, promotion.At))
            .Where(strike => !strike.IsCrash && strike.Kind != FaultKind.Restart && !strike.ImpairsHost)
            .Where(strike => strike.Cut?.Mode != CutMode.Reject);
        var fencedBefore = facts.Fences.Any(fence =>
            fence.Server == promotion.From && new Span(facts.TermStart(promotion.At), promotion.At).Contains(fence.At)
        );
        var hasEnded = facts
            .TroublesOf(promotion.From, new Span(promotion.At, promotion.At))
            .Any(strike => strike.IsCrash);
        if (!silence.Any() || fencedBefore || hasEnded)
        {
            yield break;
        }
        bool IsOutOfReach(TimeSpan moment) =>
            facts.Managers.Any(manager =>
                facts.IsReady(manager, moment) && facts.Reaches(manager, promotion.To, moment)
            )
            && !facts.Managers.Any(manager =>
                facts.Reaches(manager, promotion.To, moment) && facts.Reaches(manager, promotion.From, moment)
            );

        var unconfirmed = Span.Longest(facts.While(new Span(promotion.At, facts.End), IsOutOfReach));
        var hasFinding = facts.Testimonies.Any(one => one.Said.WarnsOfUnfenced && one.Span.Overlaps(unconfirmed));
        var hasError = facts.Recoveries.Any(recovery =>
            recovery.Successor == promotion.To && recovery.Errors.Contains("not fenced", StringComparison.Ordinal)
        );
        var needsFinding = unconfirmed.Length > Rules.Notice(facts.Settings);
        var needsAny = unconfirmed.Length > Rules.TwoPrimaries;
        if (!hasFinding && (needsFinding || (needsAny && !hasError)))
        {
            yield return new Wrong(
                WrongKind.UnreportedFence,
                $"{promotion.From} could not be fenced for {unconfirmed} after {promotion.To} was promoted, and no finding said so."
            );
        }
    }

    // Commits count too: a client that asks for READ WRITE can write to a server that calls itself read-only.
    private static IReadOnlyList<Span> Writable(RoundFacts facts, string server) =>
        Span.Join(
            facts
                .Reigns.Where(reign => reign.Server == server)
                .Select(reign => reign.Sure)
                .Concat(Committing(facts, server))
        );

    private static IEnumerable<Span> Committing(RoundFacts facts, string server)
    {
        // An answer that a cut has delayed does not say when the server committed.
        var commits = facts
            .Acknowledged.Where(row => row.Server == server && row.At - row.SentAt < Rules.TwoPrimaries)
            .Select(row => new Span(row.At, row.At));
        // A run of commits does not extend over a time in which the server was down or another one had the role.
        var down = facts
            .Strikes.Where(strike => strike.Host == server && strike.StopsHost)
            .Select(strike => strike.Span);
        var regained = facts
            .Promotions.Where(promotion => promotion.To == server)
            .Select(promotion => new Span(promotion.At - BetweenCommits, promotion.At));
        return Span.Join(commits, BetweenCommits).SelectMany(run => run.Without(down.Concat(regained)));
    }

    private static List<Span> Both(IEnumerable<Span> one, IEnumerable<Span> other)
    {
        var others = other.ToList();
        return [.. one.SelectMany(span => others.Select(span.Common)).Where(span => span.Length > TimeSpan.Zero)];
    }
}
