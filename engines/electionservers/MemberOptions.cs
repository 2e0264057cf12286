namespace Ham4Db.ElectionServers;

/// <summary>How an agent reaches its own server and the others.</summary>
/// <param name="Name">The member's name.</param>
/// <param name="ConnectionString">For the agent's account on its own server.</param>
/// <param name="ReplicationUser">The account of PostgreSQL's links. MySQL and MariaDB get one for each term.</param>
/// <param name="ReplicationPassword">The password of every link.</param>
public sealed record MemberOptions(
    string Name,
    string ConnectionString,
    string ReplicationUser,
    string ReplicationPassword
)
{
    /// <summary>How long a statement or a seal may take, in whole seconds. A server that takes longer to seal is killed.</summary>
    public int TimeoutSeconds { get; init; } = 3;

    /// <summary>Further settings of every link: keys of <c>primary_conninfo</c>, or the TLS options of <c>CHANGE MASTER</c>.</summary>
    public IReadOnlyDictionary<string, string> LinkOptions { get; init; } = new Dictionary<string, string>();

    /// <summary>The replication slot of a PostgreSQL standby; empty for none.</summary>
    public string Slot { get; init; } = "";

    /// <summary>Whether a MariaDB primary runs scheduled events. Every server starts without them.</summary>
    public bool RunsEvents { get; init; }

    /// <summary>Omits the passwords.</summary>
    public override string ToString() => Name;
}
