using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Faults.Tests.Judging;
using Ham4Db.Faults.Tests.Servers;
using Ham4Db.Topologies;

namespace Ham4Db.Faults.Tests.Workload;

/// <summary>Clients on every side that write one row after the other to whoever takes it, and remember what was acknowledged. They never ask the product.</summary>
internal sealed class Clients : IAsyncDisposable
{
    private readonly Lock _lock = new();
    private readonly List<Acknowledged> _acknowledged = [];
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _loops;
    private long _next;
    private Span _held;

    public Clients(Round round, LabFleet fleet) =>
        _loops = Task.WhenAll(
            ProfilesOf(round)
                .Select(profile => Task.Run(() => new Client(this, fleet, profile).WriteAsync(_stop.Token)))
        );

    /// <summary>While set, no client writes: an operator has stopped the application.</summary>
    public bool IsHeld => _held.To == Span.Never;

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
        var gaps = moments.Zip(moments.Skip(1), (from, to) => new Span(from, to)).Where(span => span.Length > least);
        return [.. gaps.SelectMany(gap => gap.Without([_held]))];
    }

    public void Hold() => _held = new Span(RunClock.Now, Span.Never);

    public void Release() => _held = _held with { To = RunClock.Now };

    public long NextId() => Interlocked.Increment(ref _next);

    private static IEnumerable<ClientProfile> ProfilesOf(Round round)
    {
        var steady = new ClientProfile(0, TimeSpan.FromMilliseconds(25))
        {
            AsksForReadWrite = round.Has(Trait.ReadWriteClients),
        };
        for (var side = 0; side < round.Placement.CountSides(); side++)
        {
            yield return steady with
            {
                Side = side,
            };
        }
        yield return steady with
        {
            Pause = TimeSpan.FromMilliseconds(300),
            Roams = true,
        };
        if (round.Has(Trait.LargeTransactions))
        {
            yield return steady with
            {
                Pause = TimeSpan.FromSeconds(2),
                IsLarge = true,
            };
        }
    }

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
