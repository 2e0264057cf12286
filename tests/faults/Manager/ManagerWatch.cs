using System.Text.Json;
using Ham4Db.Faults.Tests.Judging;
using Ham4Db.Faults.Tests.Reporting;
using Ham4Db.Topologies;

namespace Ham4Db.Faults.Tests.Manager;

/// <summary>Asks the product five times a second what it says, and remembers it: a reason counts only if it was given at the time.</summary>
internal sealed class ManagerWatch : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);
    private readonly Lock _lock = new();
    private readonly ManagerApi _api;
    private readonly Story _story;
    private readonly List<(TimeSpan At, Statement Said)> _statements = [];
    private readonly List<Span> _silences = [];
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _loop;
    private TimeSpan _silentSince = RunClock.Now;
    private bool _isSilent = true;

    public ManagerWatch(ManagerApi api, Story story)
    {
        (_api, _story) = (api, story);
        _loop = Task.Run(WatchAsync);
    }

    /// <summary>Times in which nobody answered, so that nothing can have been done.</summary>
    public IReadOnlyList<Span> Silences
    {
        get
        {
            lock (_lock)
            {
                return _isSilent ? [.. _silences, new Span(_silentSince, RunClock.Now)] : [.. _silences];
            }
        }
    }

    /// <summary>What it says now; null while it says nothing.</summary>
    public Statement? Now
    {
        get
        {
            lock (_lock)
            {
                return _isSilent || _statements.Count == 0 ? null : _statements[^1].Said;
            }
        }
    }

    /// <summary>What it said at any time of a span.</summary>
    public IReadOnlyList<Statement> During(Span span)
    {
        lock (_lock)
        {
            var first = _statements.FindLastIndex(statement => statement.At <= span.From);
            return
            [
                .. _statements
                    .Skip(Math.Max(0, first))
                    .TakeWhile(statement => statement.At <= span.To)
                    .Select(statement => statement.Said),
            ];
        }
    }

    /// <summary>It was killed.</summary>
    public void HasEnded()
    {
        lock (_lock)
        {
            if (!_isSilent)
            {
                (_isSilent, _silentSince) = (true, RunClock.Now);
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _loop;
        _stop.Dispose();
    }

    private async Task WatchAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                Hear(await _api.GetAsync("clusters"));
            }
            catch (Exception exception) when (exception is HttpRequestException or TimeoutException or JsonException)
            {
                HasEnded();
            }

            await Task.Delay(Interval, CancellationToken.None);
        }
    }

    private void Hear(JsonElement clusters)
    {
        lock (_lock)
        {
            if (_isSilent)
            {
                _silences.Add(new Span(_silentSince, RunClock.Now));
            }
            _isSilent = false;
            foreach (var said in clusters.EnumerateArray().Select(Statement.Of).Take(1))
            {
                // Lists in records are the same only if they are one list.
                if (_statements.Count > 0 && _statements[^1].Said.ToString() == said.ToString())
                {
                    return;
                }
                _statements.Add((RunClock.Now, said));
                _story.Tell($"  ham4db: {said}");
            }
        }
    }
}
