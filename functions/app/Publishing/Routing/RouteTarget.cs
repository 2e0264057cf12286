namespace Ham4Db.Functions.Publishing;

/// <summary>Where a router is to send traffic.</summary>
/// <param name="Primary">The only writer.</param>
/// <param name="Readers">For each member, whether it may be read from; null leaves it as it is.</param>
internal sealed record RouteTarget(InstanceKey Primary, IReadOnlyDictionary<InstanceKey, bool?> Readers)
{
    /// <summary>Former primaries that have not rejoined.</summary>
    public IReadOnlyList<InstanceKey> Demoted { get; init; } = [];

    /// <summary>The members that responded to their last probe.</summary>
    public IReadOnlyList<InstanceKey> Reached { get; init; } = [];

    /// <summary>Replicas that are not read-only.</summary>
    public IReadOnlyList<InstanceKey> Writable { get; init; } = [];

    /// <summary>The old primary may hang, so the router must close the connections that wait for it.</summary>
    public bool ClosesConnections { get; init; }

    /// <summary>Servers that have left the cluster since the router was last updated.</summary>
    public IReadOnlyList<string> Departed { get; init; } = [];

    /// <summary>The same target, except that every replica stays as it is.</summary>
    public RouteTarget WriterOnly() =>
        this with
        {
            Readers = Readers.ToDictionary(reader => reader.Key, reader => reader.Key == Primary ? reader.Value : null),
            Departed = [],
        };
}
