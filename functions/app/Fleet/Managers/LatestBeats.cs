namespace Ham4Db.Functions.Fleet;

/// <summary>
/// Remembers when each manager was last heard. Most heartbeats are not replicated, so after a failover the store shows
/// a much earlier time for a manager that went down with its primary.
/// </summary>
internal sealed class LatestBeats
{
    private readonly Dictionary<string, ManagerRecord> _latest = new(StringComparer.Ordinal);

    /// <summary>The rows, each with the time of its manager's latest heartbeat.</summary>
    /// <param name="rows">What the store has now.</param>
    /// <param name="isComplete">A manager without a row has left, which a local copy of the store cannot tell.</param>
    public List<ManagerRecord> Date(IReadOnlyList<ManagerRecord> rows, bool isComplete)
    {
        if (isComplete)
        {
            foreach (var name in _latest.Keys.Except(rows.Select(row => row.Name)).ToList())
            {
                _latest.Remove(name);
            }
        }

        foreach (var row in rows.Where(row => row.Beat >= (_latest.GetValueOrDefault(row.Name)?.Beat ?? 0)))
        {
            _latest[row.Name] = row;
        }

        return [.. rows.Select(row => row with { At = _latest[row.Name].At })];
    }
}
