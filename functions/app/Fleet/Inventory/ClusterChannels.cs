namespace Ham4Db.Functions.Fleet;

/// <summary>Decides on which of its channels a MySQL or MariaDB server follows its cluster, from the store alone.</summary>
public sealed class ClusterChannels(FleetStore store, TimeProvider time)
{
    // Probes and failovers ask all the time, and must not wait for the store in the usual case.
    private static readonly TimeSpan KeptFor = TimeSpan.FromMinutes(1);

    private Known? _known;

    /// <summary>
    /// The channel whose source is a member. Without one it is the default channel, so that its source is discovered,
    /// unless that source is known to be outside the cluster. Null if all channels lead elsewhere.
    /// </summary>
    public async ValueTask<ReplicationStatus?> ChooseAsync(
        InstanceKey key,
        IReadOnlyList<ReplicationStatus> channels,
        CancellationToken cancellationToken
    )
    {
        var isFresh = _known is { } known && time.GetElapsedTime(known.At) < KeptFor;
        if (isFresh && channels is [{ Channel: "" } only] && LeadsToMember(_known!.Directory, key, only))
        {
            return only;
        }

        var directory = await store.Directory.GetRecentAsync(cancellationToken);
        _known = new Known(directory, time.GetTimestamp());
        var inside = channels.Where(channel => LeadsToMember(directory, key, channel));
        if (inside.MinBy(channel => channel.Channel, StringComparer.Ordinal) is { } own)
        {
            return own;
        }

        var usual = channels.FirstOrDefault(channel => channel.Channel.Length == 0);
        if (directory.Find(key) is not { } entry)
        {
            return usual;
        }

        var desired = (await store.States.GetRecentAsync(entry.ClusterId, notBefore: 0, cancellationToken)).Desired;
        if (usual is not null)
        {
            return desired.OutsideSources.Contains(usual.Source) ? null : usual;
        }

        // Its source may be detached or forgotten: it is still the channel on which it followed the cluster.
        return desired.Find(key) is { Source: not null } member
            ? channels.FirstOrDefault(channel => channel.Channel == member.Channel)
            : null;
    }

    private static bool LeadsToMember(FleetDirectory directory, InstanceKey key, ReplicationStatus channel)
    {
        var sources = directory.At(channel.SourceServerId).Prepend(directory.Find(channel.Source));
        return directory.Find(key) is { } own
            && sources.Any(source => source?.ClusterId == own.ClusterId && source.Key != key);
    }

    private sealed record Known(FleetDirectory Directory, long At);
}
