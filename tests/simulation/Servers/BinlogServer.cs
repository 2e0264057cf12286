using Ham4Db.Simulator.Scenarios;

namespace Ham4Db.Simulator.Servers;

/// <summary>A place in a source's binary log. Files count from 1; 0 means no place.</summary>
internal readonly record struct BinlogPlace(int File, int Entries);

/// <summary>
/// MySQL and MariaDB with GTIDs, log_replica_updates and AFTER_SYNC. A restart turns the source side of
/// semi-synchronous replication off, because it would block the applier of a replica.
/// </summary>
internal abstract class BinlogServer(World world, Host host, Setup setup) : Server(world, host, setup)
{
    public const long LongestTimeout = 4_294_967_295;

    private readonly Queue<RelayEntry> _relay = [];
    private bool _acknowledgesThisConnection;
    private TimeSpan _syncedAt;
    private int _synced;
    private SimProcess? _connectedBy;

    public override int Port => 3306;

    public bool IsReadOnly { get; private set; } = true;

    public bool StartsReadOnly => Number != 1 || !Setup.StartsWritable;

    /// <summary>The protected setup turns that off for servers that share a zone or never acknowledge.</summary>
    public bool StartsAcknowledging =>
        Setup.Waiting != Scenarios.Waiting.Never
        && Number != Setup.ReportingServer
        && Setup.Zones.Count(zone => zone == Setup.Zones[Number - 1]) < 2;

    public override bool AcceptsWrites => Phase == ServerPhase.Running && !IsReadOnly;

    /// <summary>The index of the log at which each file begins. Entries before the first file are purged.</summary>
    public List<int> Files { get; } = [0];

    public bool IsSourceEnabled { get; private set; }

    /// <summary>False once a commit has timed out, until a replica has caught up.</summary>
    public bool IsSourceActive { get; private set; }

    public bool IsReplicaEnabled { get; set; }

    /// <summary>Whether its scheduled events are enabled. That is stored with the data, so it survives a restart.</summary>
    public bool RunsEvents { get; set; }

    /// <summary>Whether the last process ended its binary log with a Stop event. A copy of a running server has none.</summary>
    public bool HasStopEvent { get; private set; }

    public long TimeoutMilliseconds { get; set; }

    /// <summary>The accounts that its agent has created for links.</summary>
    public HashSet<string> LinkAccounts { get; } = [];

    /// <summary>The channel's source; null without a channel.</summary>
    public string? SourceHost { get; private set; }

    /// <summary>The source that the receiver last logged in to.</summary>
    public Server? LastSource { get; private set; }

    /// <summary>The server_id of that source; 0 until this process has connected to it.</summary>
    public int SourceNumber => _connectedBy == Process ? LastSource?.Number ?? 0 : 0;

    public bool IsReceiving { get; private set; }

    public bool IsApplying { get; private set; }

    /// <summary>The source has refused the replica's GTIDs, which stops the receiver.</summary>
    public bool IsRefused { get; private set; }

    /// <summary>The applier has stopped at a transaction that does not fit its log.</summary>
    public bool HasApplierError { get; private set; }

    /// <summary>It uses another server_id, so that it does not skip its own transactions.</summary>
    public bool FetchesOwn { get; set; }

    public List<Entry> Retrieved { get; } = [];

    public IEnumerable<Entry> Relay => _relay.Select(waiting => waiting.Entry);

    public BinlogPlace Read { get; private set; }

    public BinlogPlace Applied { get; private set; }

    public bool HasStuckCommit =>
        Waiting is [var oldest, ..]
        && (Now - oldest.Since > TimeSpan.FromSeconds(1) || !Senders.Links.Exists(link => link.Acknowledges));

    public override bool IsApplyingBacklog => IsApplying && Waiting.Count == 0 && _relay.Count > 0;

    public int Heartbeats { get; private set; }

    public long LagSeconds => _relay.TryPeek(out var oldest) ? (long)(Now - oldest.ReceivedAt).TotalSeconds : 0;

    public override IEnumerable<long> StoredRows =>
        AppliedRows.Concat(Relay.Select(entry => entry.Row).Where(row => row != 0));

    public override Server? WantedSource => IsReceiving && SourceHost is not null ? World.Find(SourceHost) : null;

    public override bool AcknowledgesReceipt => IsReceiving && _acknowledgesThisConnection;

    public override TimeSpan ConnectRetry => TimeSpan.FromSeconds(1);

    public BinlogPlace PlaceOf(int index)
    {
        var file = Math.Max(0, Files.FindLastIndex(start => start <= index));
        return new(file + 1, index - Files[file]);
    }

    public override int DisconnectClients()
    {
        // The commits of disconnected clients keep waiting.
        for (var i = 0; i < Waiting.Count; i++)
        {
            Waiting[i] = Waiting[i] with { Answer = null };
        }

        return Waiting.Count;
    }

    /// <summary>As the engine does it: waiting commits are ended without a response to their clients.</summary>
    public void SetReadOnly(bool isReadOnly)
    {
        var wasReadOnly = IsReadOnly;
        IsReadOnly = isReadOnly;
        if (isReadOnly)
        {
            DisconnectClients();
            Waiting.Clear();
        }
        else if (wasReadOnly)
        {
            BeginReign();
        }
    }

    public void SetSourceEnabled(bool isEnabled)
    {
        if (isEnabled != IsSourceEnabled)
        {
            IsSourceEnabled = isEnabled;
            IsSourceActive = isEnabled;
            Settle();
        }
    }

    public void StartReceiver()
    {
        if (IsReceiving || SourceHost is null)
        {
            return;
        }

        OnThreadStart();
        IsReceiving = true;
        IsRefused = false;
        _acknowledgesThisConnection = IsReplicaEnabled;
        Receiver.Reconnect();
    }

    public void StopReceiver()
    {
        IsReceiving = false;
        Receiver.Disconnect();
    }

    public void StartApplier()
    {
        if (IsApplying || SourceHost is null)
        {
            return;
        }

        OnThreadStart();
        IsApplying = true;
        HasApplierError = false;
        Apply();
    }

    public void StopApplier() => IsApplying = false;

    /// <summary>CHANGE REPLICATION SOURCE, or RESET REPLICA ALL for null. Both delete the relay log.</summary>
    public void ChangeSource(string? address)
    {
        StopReceiver();
        StopApplier();
        DiscardRelayLog();
        SourceHost = address;
        AgentLink = null;
        RunsEvents &= address is null;
        LastSource = null;
        IsRefused = false;
        HasApplierError = false;
    }

    /// <summary>Starts the applier on the relay log that it has, which MariaDB needs a file position for.</summary>
    public void ResumeApplier()
    {
        IsApplying = true;
        Apply();
    }

    public override bool Admits(Server replica) =>
        replica.AgentLink is not { } account || account == "repl" || LinkAccounts.Contains(account);

    /// <summary>Logs a transaction that waits for a replica like any other.</summary>
    public void Commit(long term, Action<bool> answer)
    {
        WriteMarker(term);
        Waiting.Add(new Commit(Log.Count, Now, answer));
        Settle();
    }

    public abstract bool HasApplied(Entry entry);

    public override void Settle()
    {
        IsSourceActive |= IsSourceEnabled && Senders.Links.Exists(link => link.Acknowledged >= Log.Count);
        base.Settle();
    }

    public override void OnConnected(Link link) => (LastSource, _connectedBy) = (link.Source, Process);

    public override void OnRefused()
    {
        (LastSource, _connectedBy) = (WantedSource, Process);
        StopReceiver();
        IsRefused = true;
        World.Tell($"  {this} cannot replicate from {LastSource}: error 1236");
    }

    public override void Receive(Link link, IReadOnlyList<Entry> entries, int end)
    {
        var source = (BinlogServer)link.Source;
        Heartbeats += entries.Count == 0 ? 1 : 0;
        for (var i = 0; i < entries.Count; i++)
        {
            var entry = entries[i];
            if (Wants(entry) && (entry.Origin != Number || FetchesOwn))
            {
                Retrieved.Add(entry);
                _relay.Enqueue(new(entry, source.PlaceOf(end - entries.Count + i + 1), Now));
            }
        }

        Read = source.PlaceOf(end);
        Apply();
    }

    public override void OnPowerFailure()
    {
        // sync_relay_log is 10,000 by default.
        DiscardRelayLog();
        if (Setup.SkipsSync)
        {
            Replace(Log[.._synced]);
            Files.RemoveAll(start => start > _synced);
        }
    }

    public override Backup TakeBackup()
    {
        var (log, files, source) = (Log.ToArray(), Files.ToArray(), SourceHost);
        var (ranEvents, link, accounts) = (RunsEvents, AgentLink, LinkAccounts.ToList());
        var hasStopEvent = HasStopEvent && Phase == ServerPhase.Down;
        return new(Now, Restore);

        void Restore()
        {
            ChangeSource(source);
            Replace(log);
            HasStopEvent = hasStopEvent;
            RunsEvents = ranEvents;
            AgentLink = link;
            LinkAccounts.Clear();
            LinkAccounts.UnionWith(accounts);
            Files.Clear();
            Files.AddRange(files);
        }
    }

    public override void Install(IReadOnlyList<Entry> copy)
    {
        ChangeSource(address: null);
        Replace(copy);
        HasStopEvent = false;
        Files.Clear();
        Files.Add(copy.Count);
    }

    protected override void Configure(Server? source)
    {
        ReadOptionFile();
        IsReadOnly = true;
        IsReplicaEnabled = Setup.Waiting != Scenarios.Waiting.Never;

        // The schema, and a rotation, as on any server in production.
        Append(new Entry(Origin: 1, Number: 1, Row: 0, SimClock.Origin));
        Files.Add(Log.Count);
        _synced = Log.Count;
        if (source is null)
        {
            SetSourceEnabled(Setup.Waiting != Scenarios.Waiting.Never);
            RunsEvents = true;
            SetReadOnly(false);
            return;
        }

        ChangeSource(source.Host.Address);
        StartReceiver();
        StartApplier();
    }

    protected override bool IsSafe(Commit commit) =>
        !IsSourceActive || Senders.Links.Exists(link => link.Acknowledged >= commit.End);

    protected override void OnStarted()
    {
        ReadOptionFile();
        Files.Add(Log.Count);
        if (!StartsInert)
        {
            StartReceiver();
            StartApplier();
        }
    }

    protected override void OnExit()
    {
        HasStopEvent = !HasCrashed;
        IsReceiving = false;
        IsApplying = false;
        IsRefused = false;
        FetchesOwn = false;
    }

    protected override void OnTick()
    {
        Apply();
        if (Now - _syncedAt > TimeSpan.FromSeconds(1))
        {
            _syncedAt = Now;
            _synced = Log.Count;
        }

        if (Waiting is [var oldest, ..] && (Now - oldest.Since).TotalMilliseconds > TimeoutMilliseconds)
        {
            World.Tell($"  {this} stops waiting for replicas");
            IsSourceActive = false;
            Settle();
        }
    }

    /// <summary>Whether the source would send this entry, given the GTIDs that the replica named.</summary>
    protected abstract bool Wants(Entry entry);

    /// <summary>Whether the applier may log this entry next.</summary>
    protected virtual bool Fits(Entry entry) => true;

    protected virtual void OnThreadStart() { }

    protected virtual void Replace(IReadOnlyList<Entry> log)
    {
        Log.Clear();
        Log.AddRange(log);
        _synced = Log.Count;
    }

    protected void DiscardRelayLog()
    {
        _relay.Clear();
        Retrieved.Clear();
        Read = default;
        Applied = default;
    }

    private void ReadOptionFile()
    {
        IsReadOnly = StartsReadOnly;
        IsSourceEnabled = false;
        IsSourceActive = false;
        IsReplicaEnabled = StartsAcknowledging && !StartsInert;
        TimeoutMilliseconds = Setup.Waiting == Scenarios.Waiting.Briefly ? 1000 : LongestTimeout;
    }

    // With the source side on, the applier's commits wait like those of clients.
    private void Apply()
    {
        while (IsApplying && Waiting.Count == 0 && _relay.TryPeek(out var next) && Now - next.ReceivedAt >= ApplyLag)
        {
            if (!Fits(next.Entry))
            {
                World.Tell($"  {this}'s applier stops with error 1950");
                IsApplying = false;
                HasApplierError = true;
                return;
            }

            _relay.Dequeue();
            Applied = next.End;
            if (!HasApplied(next.Entry))
            {
                Append(next.Entry);
                Waiting.Add(new Commit(Log.Count, Now, Answer: null));
                Settle();
            }
        }

        if (IsApplying && _relay.Count == 0)
        {
            Applied = Read;
        }
    }

    private readonly record struct RelayEntry(Entry Entry, BinlogPlace End, TimeSpan ReceivedAt);
}
