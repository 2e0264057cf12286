using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Faults.Tests.Faults;
using Ham4Db.Faults.Tests.Manager;
using Ham4Db.Faults.Tests.Servers;
using Ham4Db.Faults.Tests.Workload;

namespace Ham4Db.Faults.Tests.Judging;

/// <summary>All that was seen in a round, when it is over.</summary>
/// <param name="Round">The round.</param>
/// <param name="Reigns">Who took writes when.</param>
/// <param name="Strikes">What was done.</param>
/// <param name="Acknowledged">What clients were told is stored.</param>
/// <param name="Outages">When nobody was told anything.</param>
/// <param name="Silences">When the product did not answer.</param>
/// <param name="Said">What it said in a time.</param>
internal sealed record RoundFacts(
    Round Round,
    IReadOnlyList<Reign> Reigns,
    IReadOnlyList<Strike> Strikes,
    IReadOnlyList<Acknowledged> Acknowledged,
    IReadOnlyList<Span> Outages,
    IReadOnlyList<Span> Silences,
    Func<Span, IReadOnlyList<Statement>> Said
)
{
    /// <summary>Times in which the manager was not there, or had just come.</summary>
    public IEnumerable<Span> ManagerAway =>
        Silences.Select(silence => silence with { To = silence.To + Rules.ManagerStart });

    /// <summary>Times in which a server was cut off from everybody: no client could write there, and nobody could make it read-only.</summary>
    public IEnumerable<Span> OutOfReach(LabServer server) =>
        Strikes
            .Where(strike => strike.Fault.Kind == FaultKind.CableCut && strike.Server == server)
            .Select(strike => new Span(strike.At, strike.BackAt ?? TimeSpan.MaxValue));

    /// <summary>What is to be known of an acknowledged row that the primary lacks.</summary>
    public Loss Explain(Acknowledged row, LabServer primary)
    {
        var strike = Strikes.FirstOrDefault(s =>
            s.TouchesServer && s.Server!.Index == row.Server && (s.BackAt ?? TimeSpan.MaxValue) >= row.SentAt
        );
        var successor = Reigns.FirstOrDefault(reign => reign.Server.Index != row.Server && reign.Sure.To >= row.SentAt);
        var until = successor?.Sure.From ?? TimeSpan.MaxValue;
        return new Loss(row, Round.Settings)
        {
            WasReplaced = (successor is not null && successor.Sure.From <= row.At) || RoseByItself(row),
            IsSetBack =
                successor is null
                && primary.Index == row.Server
                && strike?.Fault.Kind is FaultKind.PowerCut or FaultKind.OldCopy,
            OthersFailed = Strikes.Any(s =>
                s.TouchesServer && s.Server!.Index != row.Server && s.IsWithin(new Span(row.SentAt, until))
            ),
            HasStranger = Round.Strangers.Count > 0,
            BeforeFault = strike is null ? null : strike.At - row.At,
            WasRuledOut = strike is { PromisedNoLoss: true },
        };
    }

    /// <summary>The server took writes because it had come back, and not because somebody gave it the role again: another one had had that meanwhile, or got it then.</summary>
    private bool RoseByItself(Acknowledged row)
    {
        // A server may confirm a row before it is first asked whether it takes writes.
        var reign = Reigns.LastOrDefault(r =>
            r.Server.Index == row.Server && r.Sure.From <= row.At + TimeSpan.FromSeconds(0.5)
        );
        return reign is not null
            && Strikes.Any(strike =>
                strike.TouchesServer
                && strike.Server == reign.Server
                && strike.BackAt <= row.At + Rules.TwoPrimaries
                && (reign.Sure.From - strike.BackAt.Value).Duration() <= Rules.TwoPrimaries
                && Reigns.Any(other =>
                    other.Server != reign.Server
                    && other.Sure.From > strike.At
                    && other.Sure.From
                        <= row.At
                            + (
                                strike.Fault.Kind is FaultKind.PowerCut or FaultKind.OldCopy
                                    ? Rules.OlderState
                                    : Rules.TwoPrimaries
                            )
                )
            );
    }
}
