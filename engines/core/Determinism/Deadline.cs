namespace Ham4Db.Core.Determinism;

/// <summary>Cancels after a time on the injected clock, or with another token. A linked source uses the system's clock.</summary>
public sealed class Deadline : CancellationTokenSource
{
    private readonly CancellationTokenRegistration _link;

    /// <summary>Starts the time.</summary>
    /// <param name="limit">The time; it may be infinite, and a negative one has already passed.</param>
    /// <param name="time">The clock.</param>
    /// <param name="cancellationToken">Cancels it earlier.</param>
    public Deadline(TimeSpan limit, TimeProvider time, CancellationToken cancellationToken)
        : base(Clamp(limit), time) => _link = cancellationToken.Register(Cancel);

    /// <summary>Starts the time again, with a new limit.</summary>
#pragma warning disable RS0030 // This source was created with the injected clock, so its timer is that clock's.
    public void Reset(TimeSpan limit) => CancelAfter(Clamp(limit));
#pragma warning restore RS0030

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        _link.Dispose();
        base.Dispose(disposing);
    }

    private static TimeSpan Clamp(TimeSpan limit) =>
        limit < TimeSpan.Zero && limit != Timeout.InfiniteTimeSpan ? TimeSpan.Zero : limit;
}
