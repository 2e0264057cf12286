using Ham4Db.Simulator.Scenarios;

namespace Ham4Db.Simulator.Servers;

/// <summary>The role that an agent has given to one process of its server.</summary>
internal sealed record TermRole(long Term, bool Leads, bool IsOpen);

/// <summary>
/// openGauss 6. A standby tries every other member and takes the first primary that accepts it, unless disable_conn()
/// limits it. Standbys copy their primary's settings, except for synchronous_standby_names. A promotion writes no record and repoints no standby.
/// </summary>
internal sealed class OpenGaussServer(World world, Host host, Setup setup) : WalServer(world, host, setup)
{
    private static readonly TimeSpan LockDelay = TimeSpan.FromSeconds(1);

    private int _channel;
    private Server? _tried;
    private bool _hasShutdownCheckpoint;

    public override int Port => 26000;

    /// <summary>The mode of its next start. Without another order it is the role that it had last.</summary>
    public bool StartsAsStandby { get; set; }

    /// <summary>Its agent starts it as the primary on a manager's order, which grants it writes.</summary>
    public bool IsGrantedAtStart { get; set; }

    /// <summary>prohibit_connection, which survives a restart.</summary>
    public bool IsLockedOut { get; private set; }

    /// <summary>specify_connection, which survives a restart.</summary>
    public Server? PinnedTo { get; private set; }

    /// <summary>A primary has refused its WAL, which gs_ctl query shows as "WAL segment removed". It tries no source until it restarts.</summary>
    public bool NeedsBuild { get; private set; }

    /// <summary>A standby refuses prohibit_connection while it streams or replays, and for a while after that.</summary>
    public bool AcceptsLock => NeedsWal && !Receiver.IsConnected && Now - Receiver.HeardAt > LockDelay;

    /// <summary>After a restart it reports no lock until it has reached a primary.</summary>
    public bool ReportsLock { get; private set; }

    /// <summary>repl_uuid, which a standby must share with its primary; null if that is not checked.</summary>
    public string? Key { get; set; }

    public string UnknownKey => $"inert{Number}";

    public TermRole? Role { get; set; }

    /// <summary>It was started as a primary, and recovery.conf keeps it in recovery. It cannot be promoted.</summary>
    public bool IsHeldBack { get; private set; }

    /// <summary>The length of its log when its agent last opened it; null since it was sealed.</summary>
    public int? OpenedAt { get; set; }

    /// <summary>Its agent has removed recovery.conf after an orderly shutdown.</summary>
    public bool IsResuming { get; set; }

    /// <summary>Its agent has noted that it has written outside any term.</summary>
    public bool IsForked { get; set; }

    /// <summary>Its control file says "in production".</summary>
    public bool HasCrashedAsPrimary => HasCrashed && !IsStandby;

    public override Server? WantedSource =>
        NeedsWal && !IsHeldBack && !IsLockedOut && !NeedsBuild ? _tried = PinnedTo ?? NextChannel() : null;

    public override TimeSpan ConnectRetry => TimeSpan.FromMilliseconds(200);

    public void SetConnectionMode(bool isLockedOut, Server? pinnedTo)
    {
        ReportsLock = true;
        IsLockedOut = isLockedOut;
        PinnedTo = pinnedTo;
        if (isLockedOut || (pinnedTo is not null && Receiver.Link?.Source != pinnedTo))
        {
            Receiver.Reconnect();
        }
    }

    /// <summary>The old primary's part of gs_ctl switchover.</summary>
    public void Demote()
    {
        DisconnectClients();
        WriteRecord();
        IsStandby = true;
        StartsAsStandby = true;
        World.Tell($"{this} becomes a standby");
    }

    public void PrepareStart() => IsResuming = _hasShutdownCheckpoint && Log.Count >= OpenedAt;

    public void LeaveElections()
    {
        (StartsInert, IsResuming, IsForked) = (false, false, false);
        (Key, Role, OpenedAt, LedTerm) = (null, null, null, null);
        SetStandbyNames("ANY 1 (*)");
        SetDefaultReadOnly(false);
        SetConnectionMode(isLockedOut: false, pinnedTo: null);
    }

    public override bool Admits(Server replica) => Key is null || ((OpenGaussServer)replica).Key == Key;

    public override void Install(IReadOnlyList<Entry> copy)
    {
        base.Install(copy);
        (_hasShutdownCheckpoint, IsResuming, IsForked) = (false, false, false);
    }

    public override int? FindStreamStart(Server replica) => IsStandby ? null : base.FindStreamStart(replica);

    public override void OnRefused()
    {
        if (_tried is OpenGaussServer { IsStandby: false } && !NeedsBuild)
        {
            NeedsBuild = true;
            World.Tell($"  {this} cannot stream from {_tried}: its WAL has diverged");
        }
    }

    public override void Receive(Link link, IReadOnlyList<Entry> entries, int end)
    {
        var source = (OpenGaussServer)link.Source;
        if (!Setup.IsProtected)
        {
            SetDefaultReadOnly(source.IsDefaultReadOnly);
        }

        base.Receive(link, entries, end);
    }

    protected override void Configure(Server? source)
    {
        base.Configure(source);
        StartsAsStandby = IsStandby;
        SetStandbyNames(Setup.Waiting == Scenarios.Waiting.Never ? "" : "ANY 1 (*)");
    }

    protected override void OnStarting()
    {
        IsStandby = StartsAsStandby || (Setup.BootsAsStandby && HasCrashed && !IsGrantedAtStart);
        ReportsLock = false;
        NeedsBuild = false;
        _hasShutdownCheckpoint = false;
        IsHeldBack = StartsInert && !IsStandby && !IsResuming;
        IsStandby |= IsHeldBack;
        if (StartsInert)
        {
            Key = UnknownKey;
            SetStandbyNames(PostgreSqlServer.Nobody);
        }
    }

    protected override void OnShutdown()
    {
        base.OnShutdown();
        _hasShutdownCheckpoint = !IsStandby;
    }

    protected override void OnExit()
    {
        base.OnExit();
        AgentLink = null;
        Role = null;
    }

    protected override void OnStarted()
    {
        base.OnStarted();
        if (IsGrantedAtStart && !IsStandby)
        {
            BeginReign();
        }

        IsGrantedAtStart = false;
    }

    protected override void OnTick()
    {
        base.OnTick();
        ReportsLock |= World.Servers.Exists(other =>
            other is WalServer { IsStandby: false, IsResponsive: true } && World.Network.Connects(Host, other.Host)
        );
    }

    protected override void OnPromoted()
    {
        StartsAsStandby = false;
        NeedsBuild = false;
        WrittenTimeline = Log[^1].Origin + 1;

        // Every record after the promotion carries the requested term.
        if (Role is { Leads: true } role)
        {
            WriteMarker(role.Term);
        }
    }

    private Server NextChannel()
    {
        var others = World.Servers.FindAll(server => server != this);
        return others[_channel++ % others.Count];
    }
}
