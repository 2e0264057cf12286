namespace Ham4Db.Simulator.Kernel;

/// <summary>Why a process does not run. It continues when every cause has ended.</summary>
[Flags]
internal enum StopCauses
{
    None = 0,
    Hang = 1,
    HostPause = 2,
    Signal = 4,
}

/// <summary>A process on a host. It owns work items and timers: its death drops them, and a stop holds them.</summary>
internal sealed class SimProcess
{
    private readonly List<object> _held = [];
    private StopCauses _causes;

    public SimProcess(Scheduler scheduler, Host host, string name)
    {
        Scheduler = scheduler;
        Host = host;
        Name = name;
        Id = ++scheduler.ProcessCount;
        StartedAt = scheduler.Now;
        Clock = new SimClock(this);
        _causes = host.IsPaused ? StopCauses.HostPause : StopCauses.None;
        host.Processes.Add(this);
    }

    /// <summary>Runs when the process dies, as its operating system closes its connections.</summary>
    public event Action? Exited;

    public Scheduler Scheduler { get; }

    public Host Host { get; }

    public string Name { get; }

    public int Id { get; }

    public TimeSpan StartedAt { get; }

    public SimClock Clock { get; }

    public bool IsDead { get; private set; }

    public bool IsStopped => _causes != StopCauses.None;

    public bool IsRunning => !IsDead && !IsStopped;

    public bool IsSignaled => _causes.HasFlag(StopCauses.Signal);

    /// <summary>Nothing but its agent keeps it from running.</summary>
    public bool IsOnlySignaled => _causes == StopCauses.Signal;

    /// <summary>The processes to which it has a connection that worked when it was last used.</summary>
    public HashSet<SimProcess> Connections { get; } = [];

    public void Post(Action action) => Scheduler.Schedule(TimeSpan.Zero, this, action);

    public void After(TimeSpan delay, Action action) => Scheduler.Schedule(delay, this, action);

    public Alarm SetAlarm(TimeSpan delay, Action action)
    {
        var alarm = new Alarm(action);
        Scheduler.Schedule(delay, this, alarm);
        return alarm;
    }

    /// <summary>Starts a task in this process, whose failure ends the round.</summary>
    public void Start(Func<Task> work) => Post(() => Scheduler.Observe(work()));

    public void Every(TimeSpan interval, Action action) => After(interval, () =>
        {
            Every(interval, action);
            action();
        });

    public void Hold(object work) => _held.Add(work);

    public void Stop(StopCauses cause) => _causes |= cause;

    public void Continue(StopCauses cause)
    {
        _causes &= ~cause;
        if (IsStopped)
        {
            return;
        }

        foreach (var work in _held)
        {
            Scheduler.Schedule(Scheduler.Between(0, 2), this, work);
        }

        _held.Clear();
    }

    public void Kill()
    {
        if (IsDead)
        {
            return;
        }

        IsDead = true;
        Host.Processes.Remove(this);
        Exited?.Invoke();
        Exited = null;
    }
}
