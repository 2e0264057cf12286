namespace Ham4Db.Engines.Shared;

/// <summary>The requests to become read-only that this process has sent to one instance, and the work that follows them.</summary>
internal sealed class PendingFences
{
    private readonly Lock _lock = new();
    private readonly List<Task> _running = [];
    private CancellationTokenSource _withdrawal = new();
    private int _sent;
    private int _withdrawn;

    /// <summary>Is canceled by the next withdrawal. A request takes it before it does anything else.</summary>
    public CancellationToken NextWithdrawal
    {
        get
        {
            lock (_lock)
            {
                return _withdrawal.Token;
            }
        }
    }

    /// <summary>Runs a request, which must end soon after its <see cref="NextWithdrawal"/> is canceled.</summary>
    public async Task RunAsync(Func<Task> request)
    {
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_lock)
        {
            _sent++;
            _running.RemoveAll(task => task.IsCompleted);
            _running.Add(ended.Task);
        }

        try
        {
            await request();
        }
        finally
        {
            ended.SetResult();
        }
    }

    /// <summary>Stops all requests in this process, and then has their connections ended on the server.</summary>
    /// <param name="endOnServer">Is told whether a connection of this process may carry a request.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public async Task WithdrawAsync(Func<bool, Task> endOnServer, CancellationToken cancellationToken)
    {
        CancellationTokenSource withdrawal;
        lock (_lock)
        {
            withdrawal = _withdrawal;
            _withdrawal = new();
        }

        await withdrawal.CancelAsync();
        Task stopped;
        int sent;
        bool hasSent;
        lock (_lock)
        {
            stopped = Task.WhenAll(_running);
            sent = _sent;
            hasSent = _sent != _withdrawn;
        }

        await stopped.WaitAsync(cancellationToken);
        await endOnServer(hasSent);
        lock (_lock)
        {
            _withdrawn = sent;
        }
    }
}
