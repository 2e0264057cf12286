using Ham4Db.Simulator.Scenarios;

namespace Ham4Db.Simulator.Servers;

/// <summary>
/// MariaDB 10.11 with one domain and gtid_strict_mode. It deletes its relay log whenever replication starts with both
/// threads stopped. Commits queue behind one that waits, and a replica that reconnects does not acknowledge what it has.
/// </summary>
internal sealed class MariaDbServer(World world, Host host, Setup setup) : BinlogServer(world, host, setup)
{
    private readonly Queue<(long Row, Action<bool> Answer)> _queued = [];

    /// <summary>Commits are queued, so a probe's SHOW MASTER STATUS waits too.</summary>
    public bool IsLogLocked => _queued.Count > 0;

    /// <summary>gtid_slave_pos: the last transaction that came by replication.</summary>
    public Entry? ReplicatedPosition { get; set; }

    /// <summary>Gtid_IO_Pos.</summary>
    public Entry? ReceivedPosition => Retrieved.Count > 0 ? Retrieved[^1] : ReplicatedPosition;

    public override bool HasApplied(Entry entry) => Log.Count > 0 && Log[^1].Number >= entry.Number;

    public override void Insert(long row, Action<bool> answer)
    {
        if (Waiting.Count > 0 && AcceptsWrites)
        {
            _queued.Enqueue((row, answer));
            return;
        }

        base.Insert(row, answer);
    }

    public override int DisconnectClients()
    {
        var queued = _queued.Count;
        _queued.Clear();
        return queued + base.DisconnectClients();
    }

    public override void Settle()
    {
        base.Settle();
        if (Waiting.Count == 0 && _queued.TryDequeue(out var next))
        {
            base.Insert(next.Row, next.Answer);
        }
    }

    public override int? FindStreamStart(Server replica)
    {
        if (((MariaDbServer)replica).ReceivedPosition is not { } position)
        {
            return Files[0] == 0 ? 0 : null;
        }

        var start = Log.FindLastIndex(entry => entry.Origin == position.Origin && entry.Number == position.Number) + 1;
        return start > 0 && start >= Files[0] ? start : null;
    }

    public override Backup TakeBackup()
    {
        var (backup, position) = (base.TakeBackup(), ReplicatedPosition);
        return backup with { Restore = backup.Restore + (() => ReplicatedPosition = position) };
    }

    public override void Install(IReadOnlyList<Entry> copy)
    {
        base.Install(copy);
        ReplicatedPosition = copy[^1];
    }

    public override void OnPowerFailure()
    {
        base.OnPowerFailure();
        if (ReplicatedPosition is { } position && !HasApplied(position))
        {
            ReplicatedPosition = Log[^1];
        }
    }

    protected override void Configure(Server? source)
    {
        base.Configure(source);
        ReplicatedPosition = source is null ? null : Log[^1];
    }

    // The high bits of the sequence number are the term.
    public override void WriteMarker(long term) =>
        Append(
            Log[^1].Term < term
                ? NewTransaction(row: 0) with
                {
                    Number = term << 36,
                    Term = term,
                }
                : NewTransaction(row: 0)
        );

    protected override bool Wants(Entry entry) => true;

    protected override bool Fits(Entry entry) => !HasApplied(entry);

    protected override Entry NewTransaction(long row) =>
        new(Number, Log[^1].Number + 1, row, Process.Clock.GetUtcNow(), Log[^1].Term);

    protected override void Append(Entry entry)
    {
        base.Append(entry);
        if (IsApplying && (entry.Origin != Number || FetchesOwn))
        {
            ReplicatedPosition = entry;
        }
    }

    protected override void OnThreadStart()
    {
        if (!IsReceiving && !IsApplying)
        {
            DiscardRelayLog();
        }
    }

    // Where replication starts with the server, its relay log is as good as deleted.
    protected override void OnExit()
    {
        base.OnExit();
        _queued.Clear();
        if (!StartsInert)
        {
            DiscardRelayLog();
        }
    }
}
