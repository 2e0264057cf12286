using System.Data.Common;
using Ham4Db.Faults.Tests.Reporting;
using Ham4Db.Faults.Tests.Servers;
using Ham4Db.Topologies;

namespace Ham4Db.Faults.Tests.Judging;

/// <summary>Asks every server ten times a second, each on a connection of its own that needs no network, whether it takes writes as a primary.</summary>
internal sealed class ReignWatch : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Silence = TimeSpan.FromMilliseconds(300);
    private readonly Lock _lock = new();
    private readonly Story _story;
    private readonly List<Reign> _ended = [];
    private readonly Dictionary<LabServer, Reign> _open = [];
    private readonly Dictionary<LabServer, ServerStatus> _sights = [];
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _loops;

    public ReignWatch(LabFleet fleet, Story story)
    {
        _story = story;
        _loops = Task.WhenAll(fleet.Servers.Select(server => Task.Run(() => WatchAsync(server))));
    }

    /// <summary>In the order of their beginnings; the last ones may go on.</summary>
    public IReadOnlyList<Reign> Reigns
    {
        get
        {
            lock (_lock)
            {
                return [.. _ended.Concat(_open.Values).OrderBy(reign => reign.Sure.From)];
            }
        }
    }

    /// <summary>Who takes writes as a primary now.</summary>
    public IReadOnlyList<LabServer> Primaries
    {
        get
        {
            lock (_lock)
            {
                return [.. _open.Keys];
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _loops;
        _stop.Dispose();
    }

    private async Task WatchAsync(LabServer server)
    {
        DbConnection? connection = null;
        while (!_stop.IsCancellationRequested)
        {
            var next = RunClock.Now + Interval;
            try
            {
                connection ??= server.IsRunning
                    ? await WhileSilentAsync(server, server.ConnectAsync(_stop.Token))
                    : null;
                if (connection is not null)
                {
                    await LookAsync(server, connection);
                }
            }
            // Clients throw more than their own exceptions when a server vanishes, and a judge that ends early sees nothing.
            catch (Exception)
            {
                See(server, null, default);
                if (connection is not null)
                {
                    await CloseAsync(connection);
                }
                connection = null;
            }

            var wait = next - RunClock.Now;
            if (wait > TimeSpan.Zero)
            {
                await Task.Delay(wait, CancellationToken.None);
            }
        }

        if (connection is not null)
        {
            await CloseAsync(connection);
        }
    }

    // To a server that hangs or dies just then, saying goodbye fails.
    private static async Task CloseAsync(DbConnection connection)
    {
        try
        {
            await connection.DisposeAsync();
        }
        catch (DbException) { }
    }

    private async Task LookAsync(LabServer server, DbConnection connection)
    {
        var asked = RunClock.Now;
        var sight = await WhileSilentAsync(server, server.LookAsync(connection));
        See(server, sight, new Span(asked, RunClock.Now));
    }

    // Never cancels: a hung server's answer is wanted the moment it wakes.
    private async Task<T> WhileSilentAsync<T>(LabServer server, Task<T> question)
    {
        try
        {
            return await question.WaitAsync(Silence);
        }
        catch (TimeoutException)
        {
            See(server, null, default);
            return await question.WaitAsync(_stop.Token);
        }
    }

    /// <param name="server">The server.</param>
    /// <param name="sight">What it said; null for no answer.</param>
    /// <param name="question">From the question to the answer.</param>
    private void See(LabServer server, ServerStatus? sight, Span question)
    {
        lock (_lock)
        {
            if (sight is { } said && _sights.GetValueOrDefault(server, ServerStatus.ReadOnly) != said)
            {
                _sights[server] = said;
                _story.Tell($"{server.Name} says that it is {Text(said)}");
            }

            if (sight == ServerStatus.Primary)
            {
                _open[server] = _open.TryGetValue(server, out var reign)
                    ? reign with
                    {
                        Sure = reign.Sure with { To = question.From },
                    }
                    : new Reign(server, new Span(question.To, question.To));
            }
            else if (_open.Remove(server, out var ended))
            {
                _ended.Add(ended);
            }
        }
    }

    private static string Text(ServerStatus sight) =>
        sight switch
        {
            ServerStatus.Primary => "a writable primary",
            ServerStatus.Waiting => "a primary whose commits wait",
            ServerStatus.WritableReplica => "a writable replica",
            _ => "read-only",
        };
}
