using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Faults.Tests.Judging;

namespace Ham4Db.Faults.Tests.Reporting;

/// <summary>How a round went.</summary>
internal sealed record RoundResult(Round Round)
{
    /// <summary>The violations; empty for a round that passed.</summary>
    public IReadOnlyList<Wrong> Wrongs { get; init; } = [];

    /// <summary>The longest time in which nobody could commit; null if the round did not get that far.</summary>
    public TimeSpan? Outage { get; init; }

    /// <summary>How often a primary role moved.</summary>
    public int Promotions { get; init; }

    public TimeSpan Took { get; init; }

    /// <summary>The machine's load average per processor at the end. Far above 1, the judge's time limits say little.</summary>
    public double Load { get; init; }

    /// <summary>What happened.</summary>
    public string Story { get; init; } = "";

    /// <summary>What the product logged.</summary>
    public string Log { get; init; } = "";

    public bool Breaks(Guarantee guarantee) => Wrongs.Any(wrong => wrong.Guarantee == guarantee);

    /// <summary>The violations and the story, for people.</summary>
    public override string ToString() => $"{string.Join('\n', Wrongs.Select(wrong => $"WRONG {wrong}"))}\n{Story}";
}
