namespace Ham4Db.Simulator.Hosts;

/// <summary>Something that listens on a port.</summary>
internal interface IListener
{
    Host Host { get; }

    /// <summary>The process that accepts connections now; null if the port is closed.</summary>
    SimProcess? Listening { get; }
}

/// <summary>Why a call has no response.</summary>
internal enum CallFailure
{
    Refused,
    Disconnected,
    Timeout,
}

internal readonly record struct Reply<T>(T? Value, CallFailure? Failure = null);

/// <summary>A request and its response. The request can take effect after its sender has stopped waiting or has died.</summary>
internal sealed class Call<T>(Network network, SimProcess caller, IListener listener)
{
    private readonly TaskCompletionSource<Reply<T>> _reply = new();
    private Alarm? _timeout;
    private CancellationTokenRegistration _cancellation;

    /// <summary>The process of a connection that cannot be reopened, such as a database session.</summary>
    public SimProcess? Peer { get; init; }

    /// <summary>The request changes nothing, so its late arrival need not be simulated.</summary>
    public bool IsRead { get; init; }

    /// <summary>A proxy or a client library may send the request twice.</summary>
    public bool MayBeDuplicated { get; init; }

    private bool IsOver => _reply.Task.IsCompleted || caller.IsDead;

    private bool IsTroubled => (caller.Host.IsUnreliable || listener.Host.IsUnreliable) && caller.Scheduler.Chance(10);

    /// <param name="serve">Runs in the listener's process, and responds immediately or later.</param>
    public Task<Reply<T>> SendAsync(Action<Action<T>> serve, TimeSpan timeout, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (caller.IsDead)
        {
            return _reply.Task;
        }

        if (timeout != Timeout.InfiniteTimeSpan)
        {
            _timeout = caller.SetAlarm(timeout, () => Complete(new(default, CallFailure.Timeout)));
        }

        _cancellation = cancellationToken.Register(() => Cancel(cancellationToken));
        var isOpen = Peer is not null || (listener.Listening is { } known && caller.Connections.Contains(known));
        network.Send(
            caller.Host,
            listener.Host,
            () => Arrive(serve),
            IsAbandoned,
            !isOpen,
            isChange: !IsRead && isOpen
        );
        if (MayBeDuplicated && IsTroubled)
        {
            var scheduler = caller.Scheduler;
            scheduler.Nature.After(scheduler.Between(0, 5000), () => listener.Listening?.Post(() => serve(_ => { })));
        }

        return _reply.Task;

        bool IsAbandoned() => IsOver && (IsRead || !isOpen);
    }

    private void Arrive(Action<Action<T>> serve)
    {
        var server = listener.Listening;
        if (server is null || (Peer is not null && Peer != server))
        {
            Respond(new(default, Peer is null ? CallFailure.Refused : CallFailure.Disconnected));
            return;
        }

        server.Exited += Reset;
        server.Post(() => serve(Finish));

        void Reset() => Respond(new(default, CallFailure.Disconnected));

        void Finish(T value)
        {
            server.Exited -= Reset;
            if (!IsTroubled)
            {
                Respond(new(value));
            }
        }
    }

    private void Respond(Reply<T> reply) => network.Send(listener.Host, caller, () => Complete(reply), () => IsOver);

    private void Complete(Reply<T> reply)
    {
        if (IsOver)
        {
            return;
        }

        End(isConnected: reply.Failure is null);
        _reply.SetResult(reply);
    }

    private void Cancel(CancellationToken cancellationToken)
    {
        if (!IsOver)
        {
            End(isConnected: false);
            _reply.SetCanceled(cancellationToken);
        }
    }

    private void End(bool isConnected)
    {
        _timeout?.IsCanceled = true;
        _cancellation.Unregister();
        if (listener.Listening is not { } server)
        {
            return;
        }

        if (isConnected)
        {
            caller.Connections.Add(server);
        }
        else
        {
            caller.Connections.Remove(server);
        }
    }
}
