namespace Ham4Db.Functions.Fleet;

/// <summary>
/// How late this process gets to its own work. While that is high, a timeout says more about the manager than about the
/// server, and the connections and probes that follow it would add to the load.
/// </summary>
public sealed class OwnDelay(TimeProvider time, ILogger<OwnDelay> logger)
{
    /// <summary>How often the delay is measured.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromMilliseconds(100);

    private const int Samples = 30;

    // A single pause, however long, is no overload.
    private static readonly TimeSpan MostOfOne = TimeSpan.FromSeconds(1);

    // The process has waited for at least half of the time. The lower limit keeps the state from flapping.
    private static readonly TimeSpan High = Period * Samples;
    private static readonly TimeSpan Low = High / 6;

    // A new connection needs about ten turns on the processor.
    private const int Turns = 10;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LongestPatience = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan ReportAfter = TimeSpan.FromSeconds(30);

    // Shedding work lowers the delay for a while, and each relapse would be another alert.
    private static readonly TimeSpan ReportFor = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly Queue<TimeSpan> _delays = new();
    private long _leastTimeout;
    private long _highAt;
    private long? _since;
    private (string ClusterId, long At)? _reporter;

    /// <summary>Whether the process is short of processor time now.</summary>
    public bool IsHigh => Volatile.Read(ref _leastTimeout) > 0;

    /// <summary>Whether that has lasted for so long that an operator should know.</summary>
    public bool IsLasting { get; private set; }

    /// <summary>The timeout after which silence is a server's fault. Unless the delay is high, it is the usual one.</summary>
    public TimeSpan Allow(TimeSpan usual) =>
        TimeSpan.FromTicks(Math.Max(usual.Ticks, Volatile.Read(ref _leastTimeout)));

    /// <summary>Whether the delay has grown since a timeout was chosen, so that its end means nothing.</summary>
    public bool Outgrows(TimeSpan timeout) => Allow(timeout) > timeout;

    /// <summary>Whether a cluster's verdict is to name the overload. Only one does, so that there is one alert.</summary>
    public bool IsReportedBy(string clusterId)
    {
        lock (_lock)
        {
            var isTaken =
                _reporter is { } other && other.ClusterId != clusterId && time.GetElapsedTime(other.At) < ReportFor * 5;
            if (!IsLasting || isTaken)
            {
                return false;
            }

            _reporter = (clusterId, time.GetTimestamp());
            return true;
        }
    }

    /// <summary>Takes by how much a wait of one <see cref="Period"/> has ended too late.</summary>
    public void Note(TimeSpan delay)
    {
        lock (_lock)
        {
            _delays.Enqueue(delay);
            if (_delays.Count > Samples)
            {
                _delays.Dequeue();
            }

            var waited = TimeSpan.FromTicks(_delays.Sum(one => Math.Min(one.Ticks, MostOfOne.Ticks)));
            var isHigh = waited >= (IsHigh ? Low : High);
            var timeout = _delays.Max() * Turns > Patience * 2 ? LongestPatience : Patience;
            Volatile.Write(ref _leastTimeout, isHigh ? timeout.Ticks : 0);
            Judge(isHigh);
        }
    }

    private void Judge(bool isHigh)
    {
        var wasLasting = IsLasting;
        if (isHigh)
        {
            _highAt = time.GetTimestamp();
            _since ??= _highAt;
            IsLasting |= time.GetElapsedTime(_since.Value) >= ReportAfter;
        }
        else if (time.GetElapsedTime(_highAt) > (IsLasting ? ReportFor : Patience))
        {
            (_since, _reporter, IsLasting) = (null, null, false);
        }

        if (IsLasting && !wasLasting)
        {
            ManagerLog.Overloaded(logger);
        }
        else if (wasLasting && !IsLasting)
        {
            ManagerLog.Relieved(logger);
        }
    }
}
