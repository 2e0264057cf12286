namespace Ham4Db.Simulator.Servers;

/// <summary>A replication connection. Each end learns on its own that the connection has ended.</summary>
internal sealed class Link(Server source, Server replica, int start)
{
    public Server Source => source;

    public Server Replica => replica;

    public SimProcess SourceProcess { get; } = source.Process;

    public SimProcess ReplicaProcess { get; } = replica.Process;

    /// <summary>Tells one receiver process from the next.</summary>
    public int Id { get; } = ++source.World.Scheduler.ProcessCount;

    public bool Acknowledges { get; } = replica.AcknowledgesReceipt;

    /// <summary>The account or the application_name with which it was opened.</summary>
    public string Name { get; } = replica.LinkName;

    /// <summary>The index of the next entry that the source sends.</summary>
    public int Next { get; set; } = start;

    /// <summary>The length of the source's log that the replica has acknowledged.</summary>
    public int Acknowledged { get; set; }

    /// <summary>The source waits for a response before it sends more, which keeps the entries in order.</summary>
    public bool IsBusy { get; set; } = true;

    public TimeSpan SourceHeardAt { get; set; } = source.World.Now;

    public bool IsClosed { get; set; }
}
