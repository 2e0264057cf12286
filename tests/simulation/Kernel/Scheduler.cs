using System.Runtime.ExceptionServices;

namespace Ham4Db.Simulator.Kernel;

/// <summary>Runs all processes on one thread, in virtual time and in an order that the seed decides.</summary>
internal sealed class Scheduler
{
    private const int MostSteps = 1_000_000;

    private static readonly TimeSpan StepCost = TimeSpan.FromMicroseconds(10);

    private readonly List<(SimProcess Owner, object Work)> _ready = [];
    private readonly PriorityQueue<(SimProcess Owner, object Work), Moment> _timers = new();
    private long _sequence;

    public Scheduler(int seed)
    {
        ParkedThreadPool.Queue.Clear();
        Random = new Random(seed);
        Nature = new SimProcess(this, new Host("", ""), "nature");
        Current = Nature;
    }

    /// <summary>Runs the network, the faults and the judge. It never dies or pauses.</summary>
    public SimProcess Nature { get; }

    public SimProcess Current { get; private set; }

    public Random Random { get; }

    public TimeSpan Now { get; private set; }

    public long Steps { get; private set; }

    /// <summary>A hash of every step's time and owner, and of everything that was noted.</summary>
    public ulong Trace { get; private set; }

    public int ProcessCount { get; set; }

    /// <summary>Is told which process has run.</summary>
    public Action<SimProcess>? AfterStep { get; set; }

    public TimeSpan Between(double leastMilliseconds, double mostMilliseconds) =>
        TimeSpan.FromMilliseconds(leastMilliseconds + (Random.NextDouble() * (mostMilliseconds - leastMilliseconds)));

    /// <summary>Reading takes time, because a loop that waits for the clock would otherwise never end.</summary>
    public TimeSpan ReadClock() => Now += TimeSpan.FromMicroseconds(1);

    public bool Chance(int percent) => Random.Next(100) < percent;

    public void Note(long value) => Trace = unchecked((Trace ^ (ulong)value) * 1099511628211);

    /// <param name="work">An <see cref="Action"/>, an <see cref="Alarm"/>, or an item of the thread pool.</param>
    public void Schedule(TimeSpan delay, SimProcess owner, object work) =>
        _timers.Enqueue((owner, work), new Moment((Now + delay).Ticks, _sequence++));

    /// <summary>Waits in the current process.</summary>
    public Task DelayAsync(TimeSpan delay)
    {
        var due = new TaskCompletionSource();
        Current.After(delay, due.SetResult);
        return due.Task;
    }

    /// <summary>Polls in the current process, and returns whether the condition held in time.</summary>
    public async Task<bool> UntilAsync(Func<bool> holds, TimeSpan limit, double pollMilliseconds = 50)
    {
        var end = Now + limit;
        while (!holds())
        {
            if (Now >= end)
            {
                return false;
            }

            await DelayAsync(TimeSpan.FromMilliseconds(pollMilliseconds));
        }

        return true;
    }

    /// <summary>Ends the round if a task of the simulator itself fails.</summary>
    public void Observe(Task task) =>
        _ = task.ContinueWith(
            failed => Nature.Post(() => ExceptionDispatchInfo.Throw(failed.Exception!.InnerException!)),
            CancellationToken.None,
            TaskContinuationOptions.OnlyOnFaulted | TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default
        );

    public T Run<T>(Func<Task<T>> start)
    {
        var main = start();
        while (!main.IsCompleted)
        {
            Step();
            if (Steps > MostSteps)
            {
                throw new InvalidOperationException($"The round has not ended after {MostSteps} steps.");
            }
        }

        return main.GetAwaiter().GetResult();
    }

    private void Step()
    {
        CollectPoolItems();
        CollectTimers();
        var index = _ready.Count == 1 ? 0 : Random.Next(_ready.Count);
        var (owner, work) = _ready[index];
        _ready[index] = _ready[^1];
        _ready.RemoveAt(_ready.Count - 1);
        if (owner.IsDead)
        {
            return;
        }

        if (owner.IsStopped)
        {
            owner.Hold(work);
            return;
        }

        Current = owner;
        Now += StepCost;
        Steps++;
        Note(Now.Ticks + owner.Id);
        ParkedThreadPool.Execute(work);
        CollectPoolItems();
        Current = Nature;
        AfterStep?.Invoke(owner);
    }

    // Whatever was queued during a step belongs to the process that ran it.
    private void CollectPoolItems()
    {
        var queue = ParkedThreadPool.Queue;
        while (queue.TryDequeue(out var queued))
        {
            _ready.Add((Current, queued));
        }
    }

    private void CollectTimers()
    {
        while (_timers.TryPeek(out var timer, out var due) && (_ready.Count == 0 || due.Ticks <= Now.Ticks))
        {
            _timers.Dequeue();
            if (timer.Work is not Alarm { IsCanceled: true })
            {
                Now = TimeSpan.FromTicks(Math.Max(due.Ticks, Now.Ticks));
                _ready.Add(timer);
            }
        }
    }

    private readonly record struct Moment(long Ticks, long Sequence) : IComparable<Moment>
    {
        public int CompareTo(Moment other) =>
            Ticks == other.Ticks ? Sequence.CompareTo(other.Sequence) : Ticks.CompareTo(other.Ticks);
    }
}

/// <summary>Scheduled work that costs no step once it is canceled.</summary>
internal sealed class Alarm(Action ring) : IThreadPoolWorkItem
{
    public bool IsCanceled { get; set; }

    public void Execute()
    {
        if (!IsCanceled)
        {
            ring();
        }
    }
}
