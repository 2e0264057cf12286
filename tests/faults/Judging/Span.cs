namespace Ham4Db.Faults.Tests.Judging;

/// <summary>A time from one moment to another, by the run's clock.</summary>
internal readonly record struct Span(TimeSpan From, TimeSpan To)
{
    /// <summary>The end of what does not end. Unlike the largest value, it can be added to.</summary>
    public static readonly TimeSpan Never = TimeSpan.FromDays(365);

    public TimeSpan Length => To > From ? To - From : TimeSpan.Zero;

    public bool Contains(TimeSpan moment) => From <= moment && moment < To;

    public bool Overlaps(Span other) => From <= other.To && other.From <= To;

    public Span Common(Span other) => new(Max(From, other.From), Min(To, other.To));

    /// <summary>The pieces that are left when the others are taken out.</summary>
    public IReadOnlyList<Span> Without(IEnumerable<Span> others)
    {
        List<Span> pieces = [this];
        foreach (var other in others.Where(other => other.Length > TimeSpan.Zero))
        {
            var before = pieces.Select(piece => piece with { To = Min(piece.To, other.From) });
            var after = pieces.Select(piece => piece with { From = Max(piece.From, other.To) });
            pieces = [.. before.Concat(after).Where(piece => piece.Length > TimeSpan.Zero)];
        }
        return pieces;
    }

    /// <summary>Joins spans that overlap or lie within <paramref name="gap"/> of each other.</summary>
    public static IReadOnlyList<Span> Join(IEnumerable<Span> spans, TimeSpan gap = default)
    {
        List<Span> joined = [];
        foreach (var span in spans.OrderBy(span => span.From))
        {
            if (joined is [.., var last] && span.From <= last.To + gap)
            {
                joined[^1] = last with { To = Max(last.To, span.To) };
            }
            else
            {
                joined.Add(span);
            }
        }
        return joined;
    }

    /// <summary>The longest of some spans; an empty one for none.</summary>
    public static Span Longest(IEnumerable<Span> spans) => spans.DefaultIfEmpty().MaxBy(span => span.Length);

    public override string ToString() => $"{Length.TotalSeconds:0.0} s (from {From.TotalSeconds:0.0})";

    private static TimeSpan Min(TimeSpan one, TimeSpan two) => one < two ? one : two;

    private static TimeSpan Max(TimeSpan one, TimeSpan two) => one > two ? one : two;
}
