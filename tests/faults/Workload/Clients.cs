using Ham4Db.Faults.Tests.Judging;
using Ham4Db.Faults.Tests.Servers;
using Ham4Db.Topologies;

namespace Ham4Db.Faults.Tests.Workload;

/// <summary>Several clients that write one row after the other to whoever takes it, and remember what was acknowledged. They never ask the product.</summary>
internal sealed class Clients : IAsyncDisposable
{
    private const int Count = 3;
    private readonly Lock _lock = new();
    private readonly List<Acknowledged> _acknowledged = [];
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _loops;
    private long _next;

    public Clients(LabFleet fleet) =>
        _loops = Task.WhenAll(
            Enumerable
                .Range(1, Count)
                .Select(number => Task.Run(() => new Client(this, fleet, number).WriteAsync(_stop.Token)))
        );

    /// <summary>When they began.</summary>
    public TimeSpan Start { get; } = RunClock.Now;

    /// <summary>In the order of the answers; those that came late are among them.</summary>
    public IReadOnlyList<Acknowledged> Acknowledged
    {
        get
        {
            lock (_lock)
            {
                return [.. _acknowledged];
            }
        }
    }

    /// <summary>Times longer than <paramref name="least"/> in which nothing was acknowledged to anybody, until now or until they stopped.</summary>
    public IReadOnlyList<Span> Outages(TimeSpan least, TimeSpan end)
    {
        TimeSpan[] moments = [Start, .. Acknowledged.Select(row => row.At).Where(at => at < end).Order(), end];
        return [.. moments.Zip(moments.Skip(1), (from, to) => new Span(from, to)).Where(span => span.Length > least)];
    }

    public long NextId() => Interlocked.Increment(ref _next);

    public void Record(Acknowledged row)
    {
        lock (_lock)
        {
            _acknowledged.Add(row);
        }
    }

    /// <summary>Ends them; an answer that still comes is recorded.</summary>
    public async Task StopAsync()
    {
        await _stop.CancelAsync();
        await _loops;
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _stop.Dispose();
    }
}
