using Ham4Db.Simulator.Scenarios;

namespace Ham4Db.Simulator.Servers;

internal enum ServerPhase
{
    Down,
    Starting,
    Running,
    Stopping,
}

/// <summary>What all database servers have in common: a process, a log, and commits that may wait for a replica.</summary>
internal abstract class Server : IListener
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(250);

    protected Server(World world, Host host, Setup setup)
    {
        World = world;
        Host = host;
        Setup = setup;
        ApplyLag = setup.ApplyLag;
        Number = world.Servers.Count + 1;
        Receiver = new Receiver(this);
        Senders = new Senders(this);
    }

    /// <summary>An orderly shutdown has begun, and the server tells its clients so.</summary>
    public event Action? ShuttingDown;

    /// <summary>The service manager is about to start the server.</summary>
    public event Action? Launching;

    /// <summary>The clients were ended, and their commits get no response.</summary>
    public event Action? ClientsDisconnected;

    public World World { get; }

    public Host Host { get; }

    public Setup Setup { get; }

    public int Number { get; }

    public abstract int Port { get; }

    /// <summary>The latest process, which may be dead.</summary>
    public SimProcess Process { get; private set; } = null!;

    public ServerPhase Phase { get; private set; }

    public SimProcess? Listening => Phase == ServerPhase.Running ? Process : null;

    public bool IsResponsive => Phase == ServerPhase.Running && Process.IsRunning;

    /// <summary>Its commits wait for disk space, while pings and its replicas' connections still work.</summary>
    public bool IsOutOfSpace => IsDiskFull && AcceptsWrites;

    public bool IsDiskFull { get; set; }

    /// <summary>By its host's clock at that time.</summary>
    public DateTimeOffset StartedAt { get; private set; }

    public long UptimeSeconds => Process.Clock.GetUtcNow().ToUnixTimeSeconds() - StartedAt.ToUnixTimeSeconds();

    /// <summary>Its last process ended without an orderly shutdown.</summary>
    public bool HasCrashed { get; private set; }

    /// <summary>Counts the processes that have ended.</summary>
    public int Exits { get; private set; }

    /// <summary>Its agent has set it up to start without a role, for elections.</summary>
    public bool StartsInert { get; set; }

    /// <summary>Its agent has stopped it, and has noted on its disk that it must start it again.</summary>
    public bool IsOwedStart { get; set; }

    /// <summary>The name under which its agent has set up its link; null if someone else has.</summary>
    public string? AgentLink { get; set; }

    /// <summary>The term whose followers this process admits; null for none.</summary>
    public long? LedTerm { get; set; }

    public virtual string LinkName => AgentLink ?? Host.Name;

    /// <summary>A fault keeps it down, whoever tries to start it.</summary>
    public int StartBlockers { get; set; }

    /// <summary>The number of the grant of writes that it received last. A restart does not change it.</summary>
    public int Reign { get; private set; }

    /// <summary>How long after its arrival it applies an entry.</summary>
    public TimeSpan ApplyLag { get; set; }

    /// <summary>It is applying what it has received.</summary>
    public abstract bool IsApplyingBacklog { get; }

    /// <summary>When its agent's latest copy of another server has read all data.</summary>
    public TimeSpan CopiesUntil { get; set; }

    /// <summary>When a manager last told it to accept writes. That request may never arrive.</summary>
    public TimeSpan PromotionSentAt { get; set; }

    public List<Entry> Log { get; } = [];

    public Receiver Receiver { get; }

    public Senders Senders { get; }

    public NamedLocks Locks { get; private set; } = new();

    /// <summary>Counts withdrawals. A fence request from before the last one has no effect.</summary>
    public int FenceGeneration { get; set; }

    /// <summary>The commits that are logged and not acknowledged yet, oldest first.</summary>
    public List<Commit> Waiting { get; } = [];

    public long CommitCount { get; private set; }

    /// <summary>Whether an application's INSERT would be executed. Its commit may still wait.</summary>
    public abstract bool AcceptsWrites { get; }

    /// <summary>The same for a client that does not ask for a read-write transaction.</summary>
    public virtual bool IsWritable => AcceptsWrites;

    /// <summary>Every row on its disk, also those that it has not applied.</summary>
    public virtual IEnumerable<long> StoredRows => AppliedRows;

    public virtual IEnumerable<long> AppliedRows => Log.Select(entry => entry.Row).Where(row => row != 0);

    /// <summary>The server that its receiver should connect to now; null for none.</summary>
    public abstract Server? WantedSource { get; }

    /// <summary>Whether it tells its source what it has received.</summary>
    public abstract bool AcknowledgesReceipt { get; }

    public abstract TimeSpan ConnectRetry { get; }

    protected TimeSpan Now => World.Now;

    /// <summary>Starts it as a server that has run for a while, as the primary or as a replica.</summary>
    public void Provision(Server? source)
    {
        Boot();
        StartedAt -= TimeSpan.FromMinutes(10);
        Phase = ServerPhase.Running;
        Configure(source);
    }

    public void Start()
    {
        if (Phase != ServerPhase.Down || !Host.IsOn || StartBlockers > 0)
        {
            return;
        }

        Launching?.Invoke();
        Boot();
        Phase = ServerPhase.Starting;
        OnStarting();
        var process = Process;
        process.After(World.Scheduler.Between(200, HasCrashed ? 2500 : 900), () => FinishStart(process));
    }

    public void Kill() => Process.Kill();

    public void ShutDown()
    {
        if (Phase == ServerPhase.Starting)
        {
            Process.Post(Kill);
        }

        Listening?.Post(BeginShutdown);
    }

    /// <param name="answer">Is told whether the commit succeeded. It is never called if the client is disconnected.</param>
    public virtual void Insert(long row, Action<bool> answer)
    {
        if (!AcceptsWrites || IsOutOfSpace)
        {
            answer(false);
            return;
        }

        Append(NewTransaction(row));
        Waiting.Add(new Commit(Log.Count, Now, answer));
        Settle();
    }

    /// <summary>Logs a term's marker, which is a transaction without a row.</summary>
    public virtual void WriteMarker(long term) => Append(NewTransaction(row: 0) with { Term = term });

    /// <summary>Ends the clients without a response.</summary>
    public virtual int DisconnectClients()
    {
        var count = Waiting.Count;
        Waiting.Clear();
        ClientsDisconnected?.Invoke();
        return count;
    }

    /// <summary>Acknowledges the commits that need not wait any longer.</summary>
    public virtual void Settle()
    {
        while (Waiting is [var first, ..] && IsSafe(first))
        {
            Release();
        }
    }

    /// <summary>Lets the oldest waiting commit succeed.</summary>
    public void Release()
    {
        var commit = Waiting[0];
        Waiting.RemoveAt(0);
        CommitCount++;
        commit.Answer?.Invoke(true);
    }

    /// <summary>Decides, on the source, where a replica's stream begins.</summary>
    /// <returns>An index of the log; null if the replica cannot follow.</returns>
    public abstract int? FindStreamStart(Server replica);

    public abstract void Receive(Link link, IReadOnlyList<Entry> entries, int end);

    /// <summary>The source has refused this replica, whose log does not fit.</summary>
    public abstract void OnRefused();

    public virtual void OnConnected(Link link) { }

    /// <summary>Whether a replica's login is accepted.</summary>
    public virtual bool Admits(Server replica) => true;

    /// <summary>A replica has connected to this server.</summary>
    public virtual void OnAdmitted(Link link) { }

    /// <summary>Loses what was not synced.</summary>
    public virtual void OnPowerFailure() { }

    public abstract Backup TakeBackup();

    /// <summary>Replaces the data of this stopped server by a copy of another server's log.</summary>
    public abstract void Install(IReadOnlyList<Entry> copy);

    public override string ToString() => Host.Name;

    protected abstract void Configure(Server? source);

    protected abstract Entry NewTransaction(long row);

    protected abstract bool IsSafe(Commit commit);

    protected virtual void OnStarting() { }

    protected abstract void OnStarted();

    protected virtual void OnShutdown() { }

    protected virtual void OnExit() { }

    protected abstract void OnTick();

    protected virtual void Append(Entry entry)
    {
        Log.Add(entry);
        Senders.SendSoon();
    }

    /// <summary>The newest reign of any server when its agent last resumed it.</summary>
    public int ResumedUnder { get; set; }

    public TimeSpan ResumedAt { get; set; }

    /// <summary>
    /// A promotion is void if its server has acknowledged no commit, and this one was resumed afterward or has that server
    /// as a replica. This server is then the primary again from its next commit.
    /// </summary>
    public void RetakeReign(int lastAcknowledged)
    {
        var promoted = World.Servers.FindAll(other => other.Reign > Reign);
        var isResumed = promoted.TrueForAll(other => other.Reign <= ResumedUnder);
        var isFollowed = promoted.TrueForAll(other => !other.IsWritable && other.WantedSource == this);
        if (lastAcknowledged <= Reign && promoted.Count > 0 && (isResumed || isFollowed))
        {
            BeginReign();
        }
    }

    protected void BeginReign()
    {
        Reign = World.NextReign();
        World.Tell($"{this} ACCEPTS WRITES");
    }

    private void Boot()
    {
        Process = new SimProcess(World.Scheduler, Host, Host.Name);
        Process.Exited += Exit;
        Process.Every(Tick, RunTick);
        StartedAt = Process.Clock.GetUtcNow();
        Locks = new NamedLocks();
    }

    private void FinishStart(SimProcess process)
    {
        if (process != Process || Phase != ServerPhase.Starting)
        {
            return;
        }

        Phase = ServerPhase.Running;
        OnStarted();
        World.TellStart(this);
    }

    private void BeginShutdown()
    {
        if (Phase != ServerPhase.Running)
        {
            return;
        }

        Phase = ServerPhase.Stopping;
        World.HasChanged = true;
        ShuttingDown?.Invoke();
        ShuttingDown = null;
        DisconnectClients();
        Receiver.Disconnect();
        OnShutdown();
        Process.After(World.Scheduler.Between(150, 700), Kill);
    }

    private void Exit()
    {
        HasCrashed = Phase != ServerPhase.Stopping;
        Phase = ServerPhase.Down;
        Exits++;
        LedTerm = null;
        ShuttingDown = null;
        Waiting.Clear();
        Receiver.Disconnect();
        Senders.CloseAll();
        OnExit();
        World.Tell($"{this} is down");
    }

    private void RunTick()
    {
        if (Phase != ServerPhase.Running)
        {
            return;
        }

        Receiver.Check();
        Senders.Check();
        Locks.CloseIdle(Now);
        OnTick();
    }
}

/// <summary>A commit that is in the log.</summary>
/// <param name="End">The length of the log with it.</param>
/// <param name="Answer">Null if its client has been disconnected.</param>
internal sealed record Commit(int End, TimeSpan Since, Action<bool>? Answer);
