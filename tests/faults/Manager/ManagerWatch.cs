using Ham4Db.Faults.Tests.Judging;
using Ham4Db.Faults.Tests.Reporting;
using Ham4Db.Faults.Tests.Servers;
using Ham4Db.Topologies;

namespace Ham4Db.Faults.Tests.Manager;

/// <summary>Polls every manager about one cluster and records the answers: a reason counts only while it is given.</summary>
internal sealed class ManagerWatch : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(400);
    private readonly Lock _lock = new();
    private readonly LabFleet _fleet;
    private readonly Story _story;
    private readonly List<Testimony> _ended = [];
    private readonly Dictionary<string, Testimony> _open = [];
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _loops;

    public ManagerWatch(ManagerGroup managers, LabFleet fleet, Story story)
    {
        _fleet = fleet;
        _story = story;
        _loops = Task.WhenAll(managers.All.Select(manager => Task.Run(() => WatchAsync(manager))));
    }

    /// <summary>Everything that was said so far.</summary>
    public IReadOnlyList<Testimony> Testimonies
    {
        get
        {
            lock (_lock)
            {
                return [.. _ended, .. _open.Values.Select(UntilNow)];
            }
        }
    }

    /// <summary>What the managers that answer are saying now.</summary>
    public IReadOnlyList<Statement> Now
    {
        get
        {
            lock (_lock)
            {
                return [.. _open.Values.Select(testimony => testimony.Said)];
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _loops;
        _stop.Dispose();
    }

    private static Testimony UntilNow(Testimony testimony) =>
        testimony with
        {
            Span = testimony.Span with { To = RunClock.Now },
        };

    private async Task WatchAsync(ServiceProcess manager)
    {
        var server = 0;
        while (!_stop.IsCancellationRequested)
        {
            // Ask by way of the primary that it names, because a former member may have been forgotten.
            var detail = await manager.Api.FindClusterAsync(_fleet.Servers[server].Address);
            var said = detail is { } answer ? Statement.Of(answer) : null;
            Hear(manager.Host, said);
            server = _fleet.Servers.FirstOrDefault(one => one.Host == said?.Primary)?.Index
                ?? (server + 1) % _fleet.Servers.Count;
            await Task.Delay(Interval, CancellationToken.None);
        }
    }

    private void Hear(string manager, Statement? said)
    {
        lock (_lock)
        {
            // Records compare lists by reference, so compare the texts.
            if (_open.GetValueOrDefault(manager)?.Said.ToString() == said?.ToString())
            {
                return;
            }
            if (_open.Remove(manager, out var previous))
            {
                _ended.Add(UntilNow(previous));
            }
            if (said is not null)
            {
                _open[manager] = new Testimony(manager, new Span(RunClock.Now, RunClock.Now), said);
            }
            _story.Tell($"  manager {manager}: {said?.ToString() ?? "no answer"}");
        }
    }
}
