using Ham4Db.Core.Model;

namespace Ham4Db.Core.Reconciliation;

/// <summary>Learns the desired state from the cluster. Pure.</summary>
/// <remarks>
/// A setting that changes on a running server was changed by an operator, and is adopted. A setting that is weaker
/// after a restart or a change of the primary has drifted, and the desired value stays. So Ham4Db repairs a setting at
/// most once per restart, and never undoes what an operator does afterwards.
/// </remarks>
public static class DesiredStateLearner
{
    /// <summary>The desired state after this observation; the same object if nothing has changed.</summary>
    /// <param name="stored">The desired state so far.</param>
    /// <param name="topology">The cluster.</param>
    /// <param name="promoted">The server that Ham4Db promoted last; null for none.</param>
    public static DesiredState Learn(DesiredState stored, ClusterTopology topology, InstanceKey? promoted)
    {
        var outside = LearnOutsideSources(stored, topology);
        var known = outside.SequenceEqual(stored.OutsideSources) ? stored : stored with { OutsideSources = outside };
        if (topology.Primary is not { IsLastCheckValid: true, IsDemoted: false } primary)
        {
            return known;
        }

        var replaced = promoted == primary.Key && stored.Primary != primary.Key ? stored.Primary : null;
        var durability = LearnDurability(stored.Durability, topology, primary);
        var entries = stored.Members.ToDictionary(entry => entry.Key);
        var members = topology
            .Members.Values.Select(member =>
                LearnMember(entries.GetValueOrDefault(member.Key), member, topology, replaced)
            )
            .OfType<DesiredMember>()
            .Select(entry => Departures.Learn(entry, stored.Primary == primary.Key, topology))
            .ToList();

        // A forgotten replica may have the only copy of what a fenced primary has lost.
        if (primary is { HoldsProtectedTerm: true, LostAtRestart.Length: > 0, Snapshot.IsReadOnly: true })
        {
            members.AddRange(stored.Members.Where(entry => !topology.Members.ContainsKey(entry.Key)));
        }

        var isSame =
            primary.Key == stored.Primary && durability == stored.Durability && members.SequenceEqual(stored.Members);
        return isSame ? known : known with { Primary = primary.Key, Durability = durability, Members = members };
    }

    /// <summary>The desired state after an operator's request.</summary>
    /// <param name="topology">The cluster, with its desired state so far.</param>
    /// <param name="acknowledgers">The number of replicas that commits are to wait for; null keeps it.</param>
    /// <param name="whenTooFew">The policy for a shortfall; null keeps it.</param>
    public static DesiredState Change(ClusterTopology topology, int? acknowledgers, ShortfallPolicy? whenTooFew)
    {
        var desired = topology.Desired;
        var durability = desired.Durability with { WhenTooFew = whenTooFew ?? desired.Durability.WhenTooFew };
        if (acknowledgers is not { } count)
        {
            return desired with { Durability = durability };
        }

        var direct = desired.Members.Where(entry => entry.Source is not null && entry.Source == desired.Primary);
        var needsMore = desired.Primary?.Engine == DatabaseEngine.MySql && direct.Count(e => e.Acknowledges) < count;
        var enlisted = needsMore ? direct.Select(entry => entry.Key).ToHashSet() : [];
        return desired with
        {
            Durability = durability with { Acknowledgers = count, IsRequested = true, IsChosen = true },
            Members =
            [
                .. desired.Members.Select(entry =>
                    enlisted.Contains(entry.Key) ? entry with { Acknowledges = true } : entry
                ),
            ],
        };
    }

    /// <summary>The desired state that accepts the cluster as it is. Only the policy and the channels are kept.</summary>
    public static DesiredState Adopt(DesiredState desired, ClusterTopology topology)
    {
        var blank = desired with
        {
            Durability = new DesiredDurability { WhenTooFew = desired.Durability.WhenTooFew },
            Members = [.. desired.Members.Select(entry => entry with { Source = null, FormerSource = null })],
        };
        return Learn(blank, topology, promoted: null);
    }

    private static DesiredDurability LearnDurability(
        DesiredDurability desired,
        ClusterTopology topology,
        ClusterMember primary
    )
    {
        var settings = primary.Snapshot.SemiSync;
        var observed = settings.CountRequired();

        // An operator who releases the commits during a shortfall means that only until the replicas are back.
        var available = AcknowledgingReplicas.Of(topology, primary).Count;
        if (available < desired.Acknowledgers)
        {
            desired = desired with { ConfirmedAtRestart = null };
        }

        // A closed primary has no commits, so its settings are no decision to stop waiting for replicas.
        if (primary is { HoldsProtectedTerm: true, Snapshot.IsReadOnly: true } && observed < desired.Acknowledgers)
        {
            return desired with { ConfirmedAtRestart = null };
        }

        if (primary.IsUnderElections && observed != desired.Acknowledgers)
        {
            return desired;
        }

        var isRaised = observed > desired.Acknowledgers && !desired.IsChosen;
        var isAdopted = !desired.IsRequested && (isRaised || desired.IsConfirmedOn(primary));
        if (observed != desired.Acknowledgers && !isAdopted)
        {
            return desired;
        }

        var isWeaker = observed > 0 && desired.Safety?.NeededBy(primary.Snapshot) is not null;
        if (isWeaker && !desired.IsConfirmedOn(primary))
        {
            return desired;
        }

        var safety = observed > 0 ? SemiSyncSafety.Of(primary.Snapshot) : null;
        desired = desired with
        {
            Acknowledgers = observed,
            Safety = safety,
            IsRequested = false,
            IsChosen = desired.IsChosen && observed == desired.Acknowledgers,
        };
        var isInForce = Math.Min(available, settings.ConnectedReplicas) >= observed;
        if (!isInForce)
        {
            return desired with { ConfirmedOn = desired.ConfirmedOn ?? primary.Key };
        }

        return desired with
        {
            StandbyNames = settings.SynchronousStandbyNames,
            ConfirmedOn = primary.Key,
            ConfirmedAtRestart = primary.Restarts,
        };
    }

    private static DesiredMember? LearnMember(
        DesiredMember? entry,
        ClusterMember member,
        ClusterTopology topology,
        InstanceKey? replaced
    )
    {
        // A server has no source for a moment during its rebuild.
        if (member.IsRebuilding)
        {
            return entry;
        }
        var snapshot = member.Snapshot;
        if (snapshot.Replication is not { } channel || member.IsDemoted)
        {
            return entry?.Source is null
                ? entry
                : entry with
                {
                    Source = null,
                    FormerSource = null,
                    WasInterrupted = false,
                    ExcludedBy = null,
                };
        }

        // A restart stops replication, and so does the rejoin of a replica that has missed a change of the primary.
        // Under elections, the agent links a server that has restarted, and a start in between would spoil that link.
        var mayBeInterrupted =
            entry?.Seen is { IsStarted: true } seen
            && ((seen.Restarts != member.Restarts && !member.IsUnderElections) || entry.FormerSource is not null);

        // An interrupted promotion can leave the source side on, which blocks the applier of a server without replicas.
        var mayWait =
            entry is not { Source: not null, WaitsForReplicas: false }
            || !topology.Primary!.HoldsProtectedTerm
            || topology.ReplicasOf(member.Key).Count > 0;
        entry = LearnSettings(entry ?? new DesiredMember { Key = member.Key }, member);
        var isOwedStart = entry.WasInterrupted || (mayBeInterrupted && topology.Primary!.HoldsProtectedTerm);
        var source = topology.SourceOf(member.Key)?.Key ?? channel.Source;
        var isFormerPrimary = source == replaced || topology.SourceOf(member.Key) is { IsDemoted: true };
        var hasMissedChange = isFormerPrimary && !(member.IsLastCheckValid && channel.IsRunning);
        var isOnFormerPrimary = (hasMissedChange || source == entry.FormerSource) && source != topology.Primary!.Key;
        return entry with
        {
            Source = isOnFormerPrimary ? topology.Primary!.Key : source,
            FormerSource = isOnFormerPrimary ? source : null,
            WasInterrupted =
                isOwedStart && !(member.IsLastCheckValid && MemberDifferences.HasResumed(member.Key, channel)),
            ExcludedBy = source == topology.Primary!.Key && member.IsExcludedBy(topology.Primary) ? source : null,
            Channel = channel.Channel,
            WaitsForReplicas = entry.WaitsForReplicas && mayWait,
            // The placement overrides the replica's own setting, which comes back when the rules are removed.
            Acknowledges =
                entry.Acknowledges
                || (
                    member.HasAcknowledgerRules()
                    && member.Snapshot.SemiSync.IsAvailable
                    && member.Key.Engine == DatabaseEngine.MySql
                ),
            Options = channel.Options ?? entry.Options,
        };
    }

    private static DesiredMember LearnSettings(DesiredMember entry, ClusterMember member)
    {
        var semiSync = member.Snapshot.SemiSync;
        var now = new SeenSettings(
            member.Restarts,
            member.Snapshot.IsReadOnly,
            semiSync.ReplicaEnabled,
            semiSync.SourceEnabled
        )
        {
            IsSuperReadOnly = member.Snapshot.IsSuperReadOnly,
            IsStarted = MemberDifferences.IsStarted(member.Snapshot.Replication!),
        };
        var isNew = entry.Source is null || member.Key.Engine != DatabaseEngine.MySql;
        var before = entry.Seen?.Restarts == now.Restarts ? entry.Seen : now;
        return entry with
        {
            WasDemoted = false,
            IsReadOnly = entry.WasDemoted || Choose(entry.IsReadOnly, before.IsReadOnly, now.IsReadOnly, safe: true),
            IsSuperReadOnly = Choose(entry.IsSuperReadOnly, before.IsSuperReadOnly, now.IsSuperReadOnly, safe: true),
            Acknowledges = Choose(entry.Acknowledges, before.Acknowledges, now.Acknowledges, safe: true),
            WaitsForReplicas = Choose(
                entry.WaitsForReplicas,
                before.WaitsForReplicas,
                now.WaitsForReplicas,
                safe: false
            ),
            Seen = now,
        };

        bool Choose(bool desired, bool earlier, bool observed, bool safe) =>
            isNew || observed != earlier || observed == safe ? observed : desired;
    }

    // A writable server with replicas, whose source is no member, is a primary. One that cannot connect to its source
    // may instead be the replica of a primary that has just died, unless it is the known primary.
    private static List<InstanceKey> LearnOutsideSources(DesiredState stored, ClusterTopology topology)
    {
        var members = topology.Members.Values;
        var kept = stored.OutsideSources.Where(source =>
            !topology.Members.ContainsKey(source) && members.Any(member => HasChannelFrom(member.Snapshot, source))
        );
        if (topology.Primary is not null)
        {
            return [.. kept];
        }

        var found = members
            .Where(member => member is { IsLastCheckValid: true, Snapshot: { IsReadOnly: false, GroupName: "" } })
            .Where(member => topology.SourceOf(member.Key) is null && topology.ReplicasOf(member.Key).Count > 0)
            .Where(member => member.Snapshot.Replication is { IsDetached: false })
            .Where(member => member.Key == stored.Primary || !member.Snapshot.Replication!.IsFailingToConnect)
            .Select(member => member.Snapshot.Replication!.Source)
            .ToList();

        // Of two such servers at most one can be the primary, and nothing tells which.
        return found.Count == 1 ? [.. kept.Union(found)] : [.. kept];
    }

    private static bool HasChannelFrom(InstanceSnapshot snapshot, InstanceKey source) =>
        snapshot.Replication?.Source == source || snapshot.OtherChannels.Any(channel => channel.Source == source);
}
