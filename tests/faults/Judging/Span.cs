namespace Ham4Db.Faults.Tests.Judging;

/// <summary>A time from one moment to another, by the run's clock.</summary>
internal readonly record struct Span(TimeSpan From, TimeSpan To)
{
    public TimeSpan Length => To > From ? To - From : TimeSpan.Zero;

    public Span Common(Span other) => new(From > other.From ? From : other.From, To < other.To ? To : other.To);

    /// <summary>The longest piece that is left when the others are taken out.</summary>
    public Span LongestWithout(IEnumerable<Span> others)
    {
        List<Span> pieces = [this];
        foreach (var other in others)
        {
            pieces =
            [
                .. pieces
                    .SelectMany(piece =>
                        new[]
                        {
                            piece with
                            {
                                To = Min(piece.To, other.From),
                            },
                            piece with
                            {
                                From = Max(piece.From, other.To),
                            },
                        }
                    )
                    .Where(piece => piece.Length > TimeSpan.Zero),
            ];
        }
        return pieces.Count == 0 ? new Span(From, From) : pieces.MaxBy(piece => piece.Length);
    }

    private static TimeSpan Min(TimeSpan one, TimeSpan two) => one < two ? one : two;

    private static TimeSpan Max(TimeSpan one, TimeSpan two) => one > two ? one : two;
}
