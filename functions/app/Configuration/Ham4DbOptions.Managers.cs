namespace Ham4Db.Functions.Configuration;

/// <content>Several managers on machines of one's own.</content>
public sealed partial record Ham4DbOptions
{
    /// <summary>Says that there are several managers, as for orchestrator and Ham4DB. They share the work by themselves as soon as they share <see cref="Storage"/>; without that the start warns. Default false.</summary>
    public bool RaftEnabled { get; init; }

    /// <summary>Address under which the other managers, their clients and load balancers reach this one, such as <c>http://ham4db-1.example.com:3000</c>. Default: its host and port.</summary>
    public string HTTPAdvertise { get; init; } = "";

    /// <summary>Whether other processes may use the store. The default store is in the data folder, which is locked.</summary>
    public bool SharesStorage() => Storage != "sqlite";
}
