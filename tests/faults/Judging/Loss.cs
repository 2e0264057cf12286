using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Faults.Tests.Workload;

namespace Ham4Db.Faults.Tests.Judging;

/// <summary>An acknowledged row that the primary lacks at the end, with what the rules ask about it.</summary>
/// <param name="Row">The row.</param>
/// <param name="Settings">Of the round.</param>
internal sealed record Loss(Acknowledged Row, Settings Settings)
{
    /// <summary>Another server had the primary role when the row was sent.</summary>
    public bool IsByFormerPrimary { get; init; }

    /// <summary>The server that acknowledged it came back with an older state and kept its role.</summary>
    public bool IsSetBack { get; init; }

    /// <summary>The server acknowledged it after a restart, which turns semi-synchronous replication off.</summary>
    public bool IsAfterRestart { get; init; }

    /// <summary>Another server failed or was cut off before the last promotion.</summary>
    public bool OthersFailed { get; init; }

    /// <summary>One of the replicas is not like the rest.</summary>
    public bool HasStranger { get; init; }

    /// <summary>From the acknowledgement to the fault that struck the server, negative after it; null for no fault.</summary>
    public TimeSpan? BeforeFault { get; init; }

    /// <summary>The plan had said, after the row was acknowledged, that nothing would be lost.</summary>
    public bool WasRuledOut { get; init; }

    /// <summary>The round had switchovers and no fault.</summary>
    public bool IsBySwitchover { get; init; }

    /// <summary>The cluster was protected before the first fault.</summary>
    public bool IsProtected { get; init; }

    public static Loss Of(Acknowledged row, RoundFacts facts)
    {
        var later = facts.Promotions.Where(promotion => promotion.At >= row.SentAt).ToList();
        var untilReplaced = new Span(row.SentAt, later.FirstOrDefault()?.At ?? Span.Never);
        var untilLastPromotion = new Span(row.SentAt, later.LastOrDefault()?.At ?? Span.Never);
        var troubles = facts.TroublesOf(row.Server, untilReplaced).ToList();
        var isByFormerPrimary = facts.PrimaryAt(row.SentAt) != row.Server && later.FirstOrDefault()?.To != row.Server;
        var isSetBack = later.Count == 0 && !isByFormerPrimary && troubles.Any(strike => strike.IsSetback);
        var inTerm = facts.TroublesOf(row.Server, new Span(facts.TermStart(row.At), row.At));
        var restart = inTerm.LastOrDefault(strike => strike.IsCrash || strike.Kind == FaultKind.Restart);
        // A server acknowledges a last few rows while the signal or its own shutdown is under way.
        var isAfterRestart =
            facts.Round.Engine != LabEngine.PostgreSql
            && restart is not null
            && row.SentAt > restart.At + TimeSpan.FromSeconds(0.1)
            && row.At > restart.Span.To - Rules.SilenceError;
        var others = facts.Servers.Where(server => server != row.Server).ToList();
        return new Loss(row, facts.Settings)
        {
            IsByFormerPrimary = isByFormerPrimary,
            IsBySwitchover = facts.HasOnlySwitchovers,
            IsProtected = facts.Round.IsProtected,
            IsSetBack = isSetBack,
            IsAfterRestart = isAfterRestart,
            OthersFailed = facts.Strikes.Any(strike =>
                strike.Span.Overlaps(untilLastPromotion)
                && others.Any(other =>
                    (strike.Host == other && strike.Affects(other))
                    || others.Concat(facts.Managers).Any(third => strike.Cut?.Separates(other, third) == true)
                )
            ),
            HasStranger = facts.Round.Strangers.Count > 0,
            BeforeFault = isAfterRestart ? restart!.At - row.At : troubles.FirstOrDefault()?.At - row.At,
            WasRuledOut =
                !isSetBack
                && !isByFormerPrimary
                && troubles.Any(strike => strike.PromisedNoLoss && strike.At >= row.At),
        };
    }
}
