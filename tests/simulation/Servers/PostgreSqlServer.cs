using Ham4Db.Simulator.Scenarios;

namespace Ham4Db.Simulator.Servers;

/// <summary>The content of standby.signal.</summary>
/// <param name="Order">The recovery that fenced the server; null for the empty file of an ordinary standby.</param>
/// <param name="StoppedPrimary">The agent told the running primary to stop.</param>
internal sealed record StandbySignal(string? Order = null, bool StoppedPrimary = false);

/// <summary>PostgreSQL 15 without an archive and without slots, but with enough WAL for every standby.</summary>
internal sealed class PostgreSqlServer(World world, Host host, Setup setup) : WalServer(world, host, setup)
{
    /// <summary>A standby name that no server has.</summary>
    public const string Nobody = "ham4db_nobody";

    private bool _wasRefused;

    public override int Port => 5432;

    /// <summary>Null if the file does not exist, so that the server starts as a primary.</summary>
    public StandbySignal? Signal { get; set; }

    /// <summary>The host in primary_conninfo; null for none.</summary>
    public string? SourceHost { get; private set; }

    /// <summary>A manager has changed primary_conninfo so that it leads nowhere.</summary>
    public bool IsReceiverStopped { get; private set; }

    /// <summary>Its last record is a shutdown checkpoint.</summary>
    public bool HasShutdownCheckpoint { get; private set; }

    /// <summary>The length of its log when it last started as a primary.</summary>
    public int LastPrimaryStart { get; private set; }

    public override Server? WantedSource =>
        NeedsWal && !IsReceiverStopped && SourceHost is not null ? World.Find(SourceHost) : null;

    /// <summary>A standby whose WAL has diverged stays connected to its source, without streaming.</summary>
    public IEnumerable<Server> IdleStandbys =>
        World
            .Servers.OfType<PostgreSqlServer>()
            .Where(standby =>
                standby is { _wasRefused: true, Phase: ServerPhase.Running, Receiver.Link: null }
                && standby.WantedSource == this
            );

    /// <summary>The length of its log when its agent last opened it; null since it was sealed. The agent stores that.</summary>
    public int? OpenedAt { get; set; }

    /// <summary>The process to which its agent has given the settings of a primary.</summary>
    public SimProcess? LeadingProcess { get; set; }

    /// <summary>Its start hook has let it start as a primary, after an orderly shutdown.</summary>
    public bool IsResuming { get; set; }

    // wal_retrieve_retry_interval.
    public override TimeSpan ConnectRetry => TimeSpan.FromSeconds(5);

    /// <summary>Changes primary_conninfo and reloads, which restarts the receiver.</summary>
    /// <param name="agentLink">The name of a link that ends with this process; null for one in postgresql.auto.conf.</param>
    public void SetSource(string? address, bool isStopped, string? agentLink = null)
    {
        AgentLink = agentLink;
        SourceHost = address;
        IsReceiverStopped = isStopped;
        _wasRefused = false;
        Receiver.Reconnect();
    }

    public override void OnRefused()
    {
        if (!_wasRefused)
        {
            World.Tell($"  {this} cannot stream from {WantedSource}: its WAL has diverged");
        }

        _wasRefused = true;
    }

    public override Backup TakeBackup()
    {
        var (backup, signal, source, isStopped) = (
            base.TakeBackup(),
            Signal,
            AgentLink is null ? SourceHost : null,
            IsReceiverStopped
        );

        return backup with
        {
            Restore = Restore,
        };

        void Restore()
        {
            backup.Restore();
            Signal = signal;

            SetSource(source, isStopped);
        }
    }

    public override void Install(IReadOnlyList<Entry> copy)
    {
        base.Install(copy);
        HasShutdownCheckpoint = false;
    }

    protected override void Configure(Server? source)
    {
        base.Configure(source);
        var others = Enumerable.Range(1, Setup.SourceOf.Count).Where(number => number != Number);
        var names = $"ANY 1 ({string.Join(", ", others.Select(number => $"\"db{number}\""))})";
        SetStandbyNames(Setup.Waiting == Scenarios.Waiting.Never ? "" : names);
        Signal = source is null ? null : new();
        SetSource(source?.Host.Address, isStopped: false);
    }

    protected override void OnStarting()
    {
        if (StartsInert)
        {
            StartInert();
        }

        IsStandby = Signal is not null;
        HasShutdownCheckpoint = false;
        LastPrimaryStart = IsStandby ? LastPrimaryStart : Log.Count;
    }

    protected override void OnShutdown()
    {
        base.OnShutdown();
        HasShutdownCheckpoint = !IsStandby;
    }

    // Without an archive, a server knows only its own history, so two servers can choose the same timeline.
    protected override void OnPromoted()
    {
        Signal = null;
        WrittenTimeline = Log[^1].Origin + 1;
        WriteRecord();
    }

    private void StartInert()
    {
        IsResuming = HasShutdownCheckpoint && Log.Count >= OpenedAt;
        OpenedAt = null;
        Signal = IsResuming ? null : new();
        SetStandbyNames(Nobody);
        SetDefaultReadOnly(true);
        SetSource(AgentLink is null ? SourceHost : null, IsReceiverStopped && AgentLink is null);
    }
}
