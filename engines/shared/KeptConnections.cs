using System.Net.Sockets;
using Ham4Db.Core.Ports;

namespace Ham4Db.Engines.Shared;

/// <summary>
/// The idle connections over which one instance is pinged. Towards a writable instance there are two, used in turn, so that both are known to work:
/// when the server hangs, one is stuck with a ping and the other still carries the request to become read-only into the server's socket.
/// </summary>
/// <typeparam name="T">The engine's connection.</typeparam>
/// <param name="openSpare">Opens another.</param>
internal sealed class KeptConnections<T>(Func<Task<T>> openSpare) : IDisposable
    where T : class, IKeptConnection
{
    private const int Pair = 2;

    private readonly Lock _lock = new();
    private readonly LinkedList<T> _idle = [];
    private LinkedListNode<T>? _watched;
    private TaskCompletionSource? _disconnected;
    private volatile bool _isSuspect;
    private volatile bool _isOpeningSpare;
    private volatile bool _isClosed;

    /// <summary>Takes one for a ping. After a time-out the last one is saved for fencing.</summary>
    public T? TakeForPing() => _isSuspect ? null : Take();

    /// <summary>Takes one, if one is idle.</summary>
    public T? Take()
    {
        lock (_lock)
        {
            if (_idle.First is not { } first)
            {
                return null;
            }
            _idle.Remove(first);
            return first.Value;
        }
    }

    /// <summary>Keeps one that has just answered.</summary>
    public void Give(T connection)
    {
        lock (_lock)
        {
            _isSuspect = false;
            if (!_isClosed && connection.IsUsable && _idle.Count < Pair)
            {
                _idle.AddLast(connection);
                return;
            }
        }

        connection.Dispose();
    }

    /// <summary>Takes note of a failed ping: the others hang too, or are broken too.</summary>
    public void Failed(ProbeFailure failure)
    {
        if (failure.Kind == ProbeFailureKind.Timeout)
        {
            _isSuspect = true;
        }
        else
        {
            DropAll();
        }
    }

    /// <summary>Opens the second one, unless it is there.</summary>
    public void KeepSpare()
    {
        lock (_lock)
        {
            if (_isOpeningSpare || _isClosed || _idle.Count >= Pair)
            {
                return;
            }
            _isOpeningSpare = true;
        }

        _ = OpenSpareAsync();
    }

    /// <summary>Ends when the other side closes the idle connection that was used last.</summary>
    public Task WhenDisconnected()
    {
        lock (_lock)
        {
            if (_disconnected is null or { Task.IsCompleted: true })
            {
                _disconnected = new(TaskCreationOptions.RunContinuationsAsynchronously);
            }
            if (_watched?.List is null && _idle.Last is { Value.Socket: { } socket } last)
            {
                _ = WatchAsync(_watched = last, socket);
            }
            return _disconnected.Task;
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _isClosed = true;
        DropAll();
    }

    // A read of no bytes takes nothing from the driver. It also ends with the next ping's answer, but then the connection was taken.
    private async Task WatchAsync(LinkedListNode<T> idle, Socket socket)
    {
        try
        {
            await socket.ReceiveAsync(Memory<byte>.Empty);
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // Reset is as good as closed.
        }

        lock (_lock)
        {
            if (idle.List is not null)
            {
                _disconnected!.TrySetResult();
            }
        }
    }

    private void DropAll()
    {
        while (Take() is { } connection)
        {
            connection.Dispose();
        }
    }

    private async Task OpenSpareAsync()
    {
        try
        {
            Give(await openSpare());
        }
        catch (InstanceUnreachableException)
        {
            // The next answer tries again; without a spare, fencing has to connect first.
        }
        finally
        {
            _isOpeningSpare = false;
        }
    }
}
