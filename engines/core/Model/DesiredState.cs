namespace Ham4Db.Core.Model;

/// <summary>What a cluster should look like. It is learned from the cluster, and an operator can change it.</summary>
public sealed record DesiredState : StoredRecord
{
    /// <summary>Rises with every stored change, so that a change based on an older state is refused.</summary>
    public long Revision { get; init; }

    /// <summary>The primary; null until one has answered.</summary>
    public InstanceKey? Primary { get; init; }

    /// <summary>How many replicas acknowledge a commit.</summary>
    public DesiredDurability Durability { get; init; } = new();

    /// <summary>The source and the settings of each member that is or was a replica.</summary>
    public IReadOnlyList<DesiredMember> Members { get; init; } = [];

    /// <summary>Servers outside the cluster from which a primary replicates on its default channel.</summary>
    public IReadOnlyList<InstanceKey> OutsideSources { get; init; } = [];

    /// <summary>The zones, sites and permanent rules of the servers; null if an operator has set none.</summary>
    public Placement? Placement { get; init; }

    /// <summary>The entry of a member; null if it has none.</summary>
    public DesiredMember? Find(InstanceKey key) => Members.FirstOrDefault(member => member.Key == key);

    /// <summary>The channel that a server should get when it becomes a replica: its earlier one, or else the usual one.</summary>
    public (string Name, ChannelOptions? Options) ChannelFor(InstanceKey key)
    {
        IEnumerable<DesiredMember> models = Find(key) is { } own ? [own] : Members;
        return models
            .OrderBy(member => member.Source is null) // On a tie, a current replica is the better model.
            .CountBy(member => (member.Channel, member.Options))
            .OrderByDescending(group => group.Value)
            .Select(group => group.Key)
            .FirstOrDefault(("", null));
    }

    /// <summary>
    /// The state after a change of the primary. Ham4Db turns off the old primary's waiting, which must not look like an
    /// operator's choice if that server gets its role back.
    /// </summary>
    public DesiredState AfterPromotion() =>
        this with
        {
            Revision = Revision + 1,
            Durability = Durability with { ConfirmedAtRestart = null },
        };

    /// <summary>Notes that an old primary must stay read-only, even if it restarts before a probe sees it as a replica.</summary>
    public DesiredState WithDemoted(InstanceKey key)
    {
        var (channel, options) = ChannelFor(key);
        var entry = Find(key)
            ?? new()
            {
                Key = key,
                Channel = channel,
                Options = options,
            };
        return this with
        {
            Members = [.. Members.Where(member => member.Key != key), entry with { WasDemoted = true }],
        };
    }
}
