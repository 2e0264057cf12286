namespace Ham4Db.Functions.Monitoring;

/// <summary>
/// Learns the timeout that one server needs. A near server keeps the short timeouts, because a probe that waits for a
/// hung server delays its cluster's pings.
/// </summary>
/// <param name="patience">What was learned before.</param>
public sealed class ProbeLatency(TimeSpan patience)
{
    private const int Margin = 4;
    private static readonly TimeSpan Near = TimeSpan.FromMilliseconds(450);

    private TimeSpan _previous = patience / Margin;

    /// <summary>The timeout that it needs; zero for a near server.</summary>
    public TimeSpan Patience { get; private set; } = patience;

    /// <summary>The probe with the longest timeout that runs beside the regular ones.</summary>
    public Task Measuring { get; set; } = Task.CompletedTask;

    /// <summary>Takes the duration of a successful probe. One slow probe is a busy moment; two in a row are distance.</summary>
    /// <param name="took">The duration.</param>
    /// <param name="limit">The longest timeout that the configuration allows.</param>
    public void Note(TimeSpan took, TimeSpan limit)
    {
        var latency = took < _previous ? took : _previous;
        _previous = took;
        var needed = TimeSpan.FromSeconds(Math.Ceiling(latency.TotalSeconds * Margin));
        var allowed = needed < limit ? needed : limit;
        Patience = latency < Near ? TimeSpan.Zero : allowed;
    }
}
