namespace Ham4Db.Simulator.Servers;

/// <summary>A manager's session, as the server knows it.</summary>
internal sealed class Connection
{
    public bool IsClosed { get; set; }

    /// <summary>The server closes it after this silence; zero for never.</summary>
    public TimeSpan IdleLimit { get; set; }

    public TimeSpan HeardAt { get; set; }
}

/// <summary>GET_LOCK, or advisory locks. They end with their connection.</summary>
internal sealed class NamedLocks
{
    private readonly List<(string Name, Connection Holder)> _held = [];

    public Connection? HolderOf(string name) => _held.Find(one => one.Name == name).Holder;

    public bool TryTake(string name, Connection connection)
    {
        if (HolderOf(name) is { } holder)
        {
            return holder == connection;
        }

        _held.Add((name, connection));
        return true;
    }

    public void Release(string name, Connection connection) => _held.Remove((name, connection));

    public void Close(Connection connection)
    {
        connection.IsClosed = true;
        _held.RemoveAll(one => one.Holder == connection);
    }

    public void CloseIdle(TimeSpan now)
    {
        while (_held.Count > 0 && _held.Find(one => IsIdle(one.Holder, now)).Holder is { } idle)
        {
            Close(idle);
        }
    }

    private static bool IsIdle(Connection connection, TimeSpan now) =>
        connection.IdleLimit > TimeSpan.Zero && now - connection.HeardAt > connection.IdleLimit;
}
