namespace Ham4Db.Simulator.Hosts;

/// <summary>A service that its host starts again whenever it is down, unless a fault keeps it down.</summary>
internal abstract class Daemon(World world, Host host, string name) : IListener
{
    private SimProcess? _process;

    public Host Host => host;

    /// <summary>Null while it is down.</summary>
    public SimProcess? Process => _process is { IsDead: false } ? _process : null;

    public virtual SimProcess? Listening => Process;

    public int StartBlockers { get; set; }

    protected World World => world;

    public void Start()
    {
        if (Process is null && host.Responds && StartBlockers == 0)
        {
            _process = new SimProcess(world.Scheduler, host, name);
            Launch(_process);
        }
    }

    /// <summary>SIGTERM.</summary>
    public virtual void Stop() => Process?.Kill();

    public override string ToString() => name;

    protected abstract void Launch(SimProcess process);
}
