using Ham4Db.Simulator.Scenarios;

namespace Ham4Db.Simulator.Servers;

/// <summary>PostgreSQL and openGauss: physical replication of a log that is synced before it is acknowledged.</summary>
internal abstract class WalServer(World world, Host host, Setup setup) : Server(world, host, setup)
{
    public const string SystemIdentifier = "7400000000000000001";

    private const ulong FirstPosition = 0x3000000;
    private const ulong RecordSize = 120;

    private readonly Queue<TimeSpan> _receivedAt = [];
    private Core.Model.StandbyNames _waitedFor = Core.Model.StandbyNames.Parse("");
    private int _reignAtRequest;
    private TimeSpan _requestedAt;

    public bool IsStandby { get; protected set; }

    /// <summary>default_transaction_read_only, which survives a restart.</summary>
    public bool IsDefaultReadOnly { get; private set; }

    /// <summary>synchronous_standby_names, which survives a restart.</summary>
    public string StandbyNames { get; private set; } = "";

    public int RequiredStandbys => _waitedFor.Count;

    /// <summary>The length of the log that is replayed.</summary>
    public int Replayed => Log.Count - _receivedAt.Count;

    /// <summary>The length of the log when the process started, or when it was promoted.</summary>
    public int BeganWith { get; private set; }

    public bool IsPromoting { get; private set; }

    public long LagSeconds => _receivedAt.TryPeek(out var oldest) ? (long)(Now - oldest).TotalSeconds : 0;

    public override bool AcceptsWrites =>
        Phase == ServerPhase.Running && !IsStandby && (!IsDefaultReadOnly || Setup.ClientsAskForWrites);

    public override bool IsWritable => AcceptsWrites && !IsDefaultReadOnly;

    public override IEnumerable<long> StoredRows => base.AppliedRows;

    public override IEnumerable<long> AppliedRows =>
        Log.Take(Replayed).Select(entry => entry.Row).Where(row => row != 0);

    public override bool AcknowledgesReceipt => true;

    public override bool IsApplyingBacklog => _receivedAt.Count > 0;

    /// <summary>The timeline of new records, or openGauss's term.</summary>
    protected int WrittenTimeline { get; set; } = 1;

    /// <summary>A standby asks for more WAL only when it has replayed what it has.</summary>
    protected bool NeedsWal => IsStandby && !IsPromoting && _receivedAt.Count == 0;

    public static ulong PositionOf(int count) => FirstPosition + ((ulong)count * RecordSize);

    public static int CountAt(ulong position) =>
        (int)((Math.Max(position, FirstPosition) - FirstPosition) / RecordSize);

    public bool WaitsFor(Server standby) => _waitedFor.Includes(standby.LinkName);

    public bool WaitsFor(Link link) => _waitedFor.Includes(link.Name);

    /// <summary>The number of leading records that two servers share.</summary>
    public int CountShared(IReadOnlyList<Entry> other) =>
        Log.Zip(other).TakeWhile(pair => pair.First == pair.Second).Count();

    public void SetStandbyNames(string names)
    {
        if (names != StandbyNames)
        {
            StandbyNames = names;
            _waitedFor = Core.Model.StandbyNames.Parse(names);
            Settle();
        }
    }

    public void SetDefaultReadOnly(bool isReadOnly)
    {
        var isGranted = IsDefaultReadOnly && !isReadOnly && !IsStandby && Phase == ServerPhase.Running;
        IsDefaultReadOnly = isReadOnly;
        if (isGranted)
        {
            BeginReign();
        }
    }

    /// <summary>A manager that removes the fence of a replaced primary grants it writes, even while it is down.</summary>
    public void ResumeReign()
    {
        if (!IsDefaultReadOnly && World.Servers.Exists(other => other.Reign > Reign))
        {
            BeginReign();
        }
    }

    /// <summary>Writes a record that commits no row.</summary>
    public void WriteRecord() =>
        Append(new Entry(WrittenTimeline, Log[^1].Number, Row: 0, Process.Clock.GetUtcNow(), Log[^1].Term));

    /// <summary>Requests the promotion, which first replays the rest of the log.</summary>
    public void Promote()
    {
        if (IsStandby && !IsPromoting)
        {
            IsPromoting = true;
            _requestedAt = Now;
            _reignAtRequest = World.Servers.Max(server => server.Reign);
            Receiver.Disconnect();
            Process.After(World.Scheduler.Between(20, 300), TryFinishPromotion);
        }
    }

    public override int? FindStreamStart(Server replica) =>
        replica.Log.Count <= Log.Count && Log[replica.Log.Count - 1] == replica.Log[^1] ? replica.Log.Count : null;

    // A standby reports its flush position as soon as it connects.
    public override void OnAdmitted(Link link) => link.Acknowledged = link.Next;

    public override void Receive(Link link, IReadOnlyList<Entry> entries, int end)
    {
        foreach (var entry in entries)
        {
            Append(entry);
            _receivedAt.Enqueue(Now);
        }

        Replay();
    }

    public override Backup TakeBackup()
    {
        var (log, names, isReadOnly) = (Log.ToArray(), StandbyNames, IsDefaultReadOnly);
        return new(Now, Restore);

        void Restore()
        {
            Install(log);
            SetStandbyNames(names);
            IsDefaultReadOnly = isReadOnly;
        }
    }

    public override void Install(IReadOnlyList<Entry> copy)
    {
        _receivedAt.Clear();
        Log.Clear();
        Log.AddRange(copy);
    }

    protected override void Configure(Server? source)
    {
        Log.Add(new Entry(Origin: 1, Number: 1000, Row: 0, SimClock.Origin - TimeSpan.FromHours(1)));
        BeganWith = Log.Count;
        IsStandby = source is not null;
        if (!IsStandby)
        {
            BeginReign();
        }
    }

    protected override Entry NewTransaction(long row) =>
        new(WrittenTimeline, Log[^1].Number + 1, row, Process.Clock.GetUtcNow(), Log[^1].Term);

    protected override bool IsSafe(Commit commit) =>
        RequiredStandbys == 0
        || Senders.Links.Count(link => link.Acknowledged >= commit.End && WaitsFor(link)) >= RequiredStandbys;

    protected override void OnStarted()
    {
        // Crash recovery replays everything, and ends with a checkpoint.
        _receivedAt.Clear();
        BeganWith = Log.Count;
        WrittenTimeline = Log[^1].Origin;
        if (!IsStandby && HasCrashed)
        {
            WriteRecord();
        }
    }

    protected override void OnShutdown()
    {
        if (!IsStandby)
        {
            WriteRecord();
        }
    }

    protected override void OnExit() => IsPromoting = false;

    protected override void OnTick() => Replay();

    protected abstract void OnPromoted();

    private void Replay()
    {
        while (_receivedAt.TryPeek(out var oldest) && Now - oldest >= ApplyLag)
        {
            _receivedAt.Dequeue();
        }
    }

    private void TryFinishPromotion()
    {
        if (Phase != ServerPhase.Running)
        {
            return;
        }

        if (_receivedAt.Count > 0)
        {
            Process.After(TimeSpan.FromMilliseconds(100), TryFinishPromotion);
            return;
        }

        IsPromoting = false;
        IsStandby = false;
        OnPromoted();
        BeganWith = Log.Count;

        // Grants count in the order in which they were made. Any commit under an overtaken one is a violation.
        if (World.Servers.Exists(other => other != this && HasOvertaken(other)))
        {
            World.Tell($"{this} completes an overtaken promotion, and is WRITABLE");
            return;
        }

        BeginReign();

        bool HasOvertaken(Server other) =>
            other.Reign > _reignAtRequest || (other.ResumedAt > _requestedAt && other.Senders.Links.Count > 0);
    }
}
