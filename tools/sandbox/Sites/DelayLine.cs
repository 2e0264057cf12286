using System.Collections.Concurrent;

namespace Ham4Db.Topologies.Sites;

/// <summary>Carries frames in one direction with a fixed delay. It replaces netem, which not every kernel has.</summary>
internal sealed class DelayLine : IAsyncDisposable
{
    private readonly BlockingCollection<(TimeSpan Due, byte[] Frame)> _frames = [];
    private readonly Task _work;
    private volatile bool _isStopping;

    public DelayLine(TapDevice from, TapDevice to, TimeSpan delay) =>
        _work = Task.WhenAll(OnOwnThreadAsync(() => Receive(from, delay)), OnOwnThreadAsync(() => Deliver(to)));

    public async ValueTask DisposeAsync()
    {
        _isStopping = true;
        await _work;
        _frames.Dispose();
    }

    private static Task OnOwnThreadAsync(Action work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private void Receive(TapDevice from, TimeSpan delay)
    {
        while (!_isStopping)
        {
            if (from.Receive() is { } frame)
            {
                _frames.Add((RunClock.Now + delay, frame));
            }
        }

        _frames.CompleteAdding();
    }

    private void Deliver(TapDevice to)
    {
        foreach (var (due, frame) in _frames.GetConsumingEnumerable())
        {
            // Even a sleep of zero gives up the processor, so that a busy machine would carry one frame per time slice.
            if ((int)Math.Ceiling((due - RunClock.Now).TotalMilliseconds) is > 0 and var wait)
            {
                Thread.Sleep(wait);
            }

            to.Send(frame);
        }
    }
}
