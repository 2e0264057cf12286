using System.Diagnostics;
using Ham4Db.Core.Ports;

namespace Ham4Db.Engines.Shared;

/// <summary>
/// One attempt to connect that several questions may wait for in turn; who is there first gets the connection. A hung server would otherwise
/// find one broken connection for each question when it wakes, and servers block a host after max_connect_errors (100) of them.
/// </summary>
/// <typeparam name="T">The engine's connection.</typeparam>
/// <param name="open">Connects within a time.</param>
/// <param name="awaitRoute">Waits until packets reach the server, and says whether they do.</param>
/// <param name="timedOut">Says that a time was not enough.</param>
/// <param name="connectTimeout">The least time that an attempt gets.</param>
internal sealed class OpeningAttempt<T>(
    Func<TimeSpan, Task<T>> open,
    Func<TimeSpan, Task<bool>> awaitRoute,
    Func<TimeSpan, ProbeFailure> timedOut,
    TimeSpan connectTimeout
)
{
    // After this many timeouts in a row, the attempts grow longer.
    private const int ShortAttempts = 3;

    private static readonly TimeSpan RouteWait = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan LongestAttempt = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ShortestWait = TimeSpan.FromMilliseconds(10);

    // Who allows a server this long wants to see for itself.
    private static readonly TimeSpan Patient = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private Task<T>? _current;
    private long _begun;
    private int _timeouts;

    /// <summary>What is left of a time-out. An attempt that has gone unanswered all along counts: each step of a failover need not wait for a hung server anew.</summary>
    public TimeSpan Left(TimeSpan timeout)
    {
        if (timeout <= ShortestWait)
        {
            return timeout > TimeSpan.Zero ? timeout : TimeSpan.Zero;
        }
        lock (_lock)
        {
            return timeout < Patient && _current is { IsCompleted: false } && Stopwatch.GetElapsedTime(_begun) > Patient
                ? ShortestWait
                : timeout;
        }
    }

    /// <summary>Waits for the attempt under way, or for a new one; the attempt outlives the wait.</summary>
    /// <exception cref="InstanceUnreachableException">The attempt failed or did not end in time.</exception>
    public async Task<T> WaitAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        var started = Stopwatch.GetTimestamp();
        while (true)
        {
            var left = Left(timeout - Stopwatch.GetElapsedTime(started));
            var attempt = Current(timeout);
            try
            {
                await attempt.WaitAsync(left, cancellationToken);
            }
            catch (TimeoutException exception)
            {
                throw new InstanceUnreachableException(timedOut(timeout), exception);
            }
            catch (InstanceUnreachableException)
            {
                Take(attempt);
                throw;
            }

            if (Take(attempt))
            {
                return await attempt;
            }
        }
    }

    private Task<T> Current(TimeSpan timeout)
    {
        lock (_lock)
        {
            // A failure that nobody waited for is old news.
            if (_current is { IsCompleted: true, IsCompletedSuccessfully: false })
            {
                Count(_current);
            }
            else if (_current is not null)
            {
                return _current;
            }
            _begun = Stopwatch.GetTimestamp();
            var lifetime = Lifetime(timeout);
            return _current = _timeouts < ShortAttempts ? open(lifetime) : OpenWhenRoutedAsync(lifetime);
        }
    }

    private async Task<T> OpenWhenRoutedAsync(TimeSpan lifetime)
    {
        // A distant server may never answer within the short attempts of the wait, so a real attempt follows anyway.
        var isRouted = await awaitRoute(RouteWait);
        return await open(isRouted ? lifetime : connectTimeout);
    }

    private bool Take(Task<T> attempt)
    {
        lock (_lock)
        {
            if (_current != attempt)
            {
                return false;
            }
            Count(attempt);
            _current = null;
            return true;
        }
    }

    private void Count(Task<T> attempt) =>
        _timeouts = attempt.Exception?.InnerException
            is InstanceUnreachableException { Failure.Kind: ProbeFailureKind.Timeout }
            ? _timeouts + 1
            : 0;

    private TimeSpan Lifetime(TimeSpan timeout)
    {
        var shortest = timeout > connectTimeout ? timeout : connectTimeout;
        // The first is to outlast a failover.
        var grown = shortest * Math.Pow(2, _timeouts == 0 ? 1 : Math.Clamp(_timeouts - 2, 0, 10));
        return grown < LongestAttempt ? grown : LongestAttempt;
    }
}
