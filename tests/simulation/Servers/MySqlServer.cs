using Ham4Db.Simulator.Scenarios;

namespace Ham4Db.Simulator.Servers;

/// <summary>MySQL 8.4. It compares sets of GTIDs, and keeps its relay log over a restart.</summary>
internal sealed class MySqlServer(World world, Host host, Setup setup) : BinlogServer(world, host, setup)
{
    private readonly HashSet<(int Origin, long Number)> _logged = [];
    private long _lastOwn;

    public override bool HasApplied(Entry entry) => _logged.Contains((entry.Origin, entry.Number));

    public override int? FindStreamStart(Server replica)
    {
        var other = (MySqlServer)replica;
        var hasMoreOfOurs = other.Log.Concat(other.Relay).Any(entry => entry.Origin == Number && !HasApplied(entry));
        var missing = Log.FindIndex(other.Wants);
        var start = missing < 0 ? Log.Count : missing;
        return hasMoreOfOurs || start < Files[0] ? null : start;
    }

    // A replica that reconnects acknowledges what it already has.
    public override void OnAdmitted(Link link) => link.Acknowledged = link.Acknowledges ? link.Next : 0;

    protected override bool Wants(Entry entry) =>
        !HasApplied(entry) && !Relay.Any(held => held.Origin == entry.Origin && held.Number == entry.Number);

    protected override Entry NewTransaction(long row) =>
        new(Number, _lastOwn + 1, row, Process.Clock.GetUtcNow(), Log[^1].Term);

    protected override void Append(Entry entry)
    {
        Index(entry);
        base.Append(entry);
    }

    protected override void Replace(IReadOnlyList<Entry> log)
    {
        base.Replace(log);
        _logged.Clear();
        _lastOwn = 0;
        Log.ForEach(Index);
    }

    private void Index(Entry entry)
    {
        _logged.Add((entry.Origin, entry.Number));
        _lastOwn = entry.Origin == Number ? Math.Max(_lastOwn, entry.Number) : _lastOwn;
    }
}
