using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Hosting;

namespace Ham4Db.Functions.Records;

/// <summary>Owns the tasks that no caller awaits. It logs their faults, and lets short ones finish at shutdown.</summary>
public sealed class BackgroundTasks(TimeProvider time, ILogger<BackgroundTasks> logger) : IHostedLifecycleService
{
    private static readonly TimeSpan DrainLimit = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<Task, string> _pending = new();
    private volatile bool _isStopped;

    /// <summary>Takes a short task that should finish before the process exits, such as an announcement.</summary>
    public void Track(Task task, [CallerMemberName] string origin = "")
    {
        _pending[task] = origin;
        Observe(task, origin);
    }

    /// <summary>Takes a task that must not delay a shutdown: a loop, a timer, or work that the next start repeats.</summary>
    public void Observe(Task task, [CallerMemberName] string origin = "") => _ = ObserveAsync(task, origin);

    /// <summary>Drains the tracked tasks, including those that they start, after the other services have stopped.</summary>
    public async Task StoppedAsync(CancellationToken cancellationToken)
    {
        var limit = Task.Delay(DrainLimit, time, cancellationToken);
        while (!limit.IsCompleted && !_pending.IsEmpty)
        {
            await Task.WhenAny(Task.WhenAll(_pending.Keys), limit);
            await Task.Yield();
        }

        _isStopped = true;
        foreach (var origin in _pending.Values)
        {
            Log.BackgroundTaskAbandoned(logger, origin);
        }
    }

    Task IHostedLifecycleService.StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    Task IHostedService.StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    Task IHostedLifecycleService.StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    Task IHostedLifecycleService.StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    Task IHostedService.StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private async Task ObserveAsync(Task task, string origin)
    {
        try
        {
            await task;
        }
        catch (Exception exception) when (exception is OperationCanceledException || _isStopped)
        {
            // The task's owner canceled it, or its services are already disposed.
        }
        catch (Exception exception)
        {
            Log.BackgroundTaskFailed(logger, exception, origin);
        }
        finally
        {
            _pending.TryRemove(task, out _);
        }
    }
}
