using System.Data.Common;
using System.Net.Sockets;
using Ham4Db.Faults.Tests.Servers;
using Ham4Db.Topologies;

namespace Ham4Db.Faults.Tests.Judging;

/// <summary>Asks every server for its role five times a second, on a connection that no cut affects.</summary>
internal sealed class ReignWatch : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan Silence = TimeSpan.FromMilliseconds(500);
    private readonly CancellationTokenSource _stop = new();
    private readonly RoleHistory _history;
    private readonly Task _loops;

    public ReignWatch(LabFleet fleet, RoleHistory history)
    {
        _history = history;
        _loops = Task.WhenAll(fleet.Servers.Select(server => Task.Run(() => WatchAsync(server))));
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
                _history.Miss(server.Host);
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
        catch (Exception exception) when (exception is DbException or SocketException or IOException) { }
    }

    private async Task LookAsync(LabServer server, DbConnection connection)
    {
        var asked = RunClock.Now;
        var sight = await WhileSilentAsync(server, server.LookAsync(connection));
        _history.See(server.Host, sight, new Span(asked, RunClock.Now), server.WritableStarts);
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
            _history.Miss(server.Host);
            return await question.WaitAsync(_stop.Token);
        }
    }
}
