using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Faults.Tests.Judging;

namespace Ham4Db.Faults.Tests.Reporting;

/// <summary>How a round went.</summary>
/// <param name="Round">The round.</param>
/// <param name="Wrongs">What was wrong; empty for a round that is well.</param>
/// <param name="Refusals">Where the product gave a reason for having no primary: to be read, for nothing here knows whether it is a good one.</param>
/// <param name="Outage">The longest time in which nobody could write; null where the round did not come so far.</param>
/// <param name="Took">The whole round.</param>
/// <param name="Story">What happened.</param>
/// <param name="Log">What the product logged.</param>
internal sealed record RoundResult(
    Round Round,
    IReadOnlyList<Wrong> Wrongs,
    IReadOnlyList<string> Refusals,
    TimeSpan? Outage,
    TimeSpan Took,
    string Story,
    string Log
)
{
    /// <summary>The round, what was wrong and what happened, for people.</summary>
    public override string ToString() =>
        $"{string.Join('\n', Wrongs.Select(wrong => $"WRONG ({wrong.Kind}): {wrong.Text}"))}\n{Story}\nAgain: ./bench.sh faults --seed {Round.Seed} --engine {RoundStory.Name(Round.Engine)}";
}
