using Ham4Db.Core.Gtid;
using Ham4Db.Core.Model;

namespace Ham4Db.Core.Planning;

/// <summary>What every part of a plan looks at: who loses the role, who is below it, and what each of them has.</summary>
sealed class FailoverContext
{
    readonly Dictionary<InstanceKey, InstanceTransactions> _transactions;
    readonly Dictionary<GtidKind, KnownTransactions> _known = [];
    readonly Dictionary<GtidKind, GtidSet> _offered = [];
    readonly bool _isOldOutdated;
    IReadOnlyList<ClusterMember>? _orphans;
    readonly Dictionary<GtidKind, IReadOnlyList<(ClusterMember, GtidSet)>> _offers = [];

    public FailoverContext(RecoveryKind kind, ClusterTopology topology, ClusterMember old, RecoveryPolicy policy)
    {
        (Kind, Topology, Old, Policy) = (kind, topology, old, policy);
        Tree = topology.DescendantsOf(old.Key);
        // Most replicas have the same transactions: one object for all of them makes comparing them quick.
        Dictionary<(GtidKind, string, string?, string, string?), InstanceTransactions> distinct = [];
        _transactions = Tree.Append(old)
            .ToDictionary(
                m => m.Key,
                m =>
                {
                    var snapshot = m.Key == old.Key ? m.Snapshot : OtherSources.Exclude(m.Snapshot, old.Snapshot);
                    var key = (
                        snapshot.GtidKind,
                        snapshot.ExecutedGtidSet,
                        snapshot.Replication?.RetrievedGtidSet,
                        snapshot.PurgedGtidSet,
                        Errant: ErrantTransactions.Of(topology, m)
                    );
                    return distinct.TryGetValue(key, out var known)
                        ? known
                        : distinct[key] = InstanceTransactions.Of(snapshot, key.Errant);
                }
            );
        _isOldOutdated = old.Snapshot.XidMark is not null && OlderState.IsSeen(old, Tree);
        WritableCoPrimaries =
        [
            .. Tree.Where(m =>
                topology.IsCoPrimary(old.Key)
                && topology.IsCoPrimary(m.Key)
                && m is { IsLastCheckValid: true, IsDemoted: false, Snapshot.IsReadOnly: false }
            ),
        ];
    }

    public RecoveryKind Kind { get; }
    public ClusterTopology Topology { get; }
    public ClusterMember Old { get; }
    public RecoveryPolicy Policy { get; }

    /// <summary>Everything below the old primary.</summary>
    public IReadOnlyList<ClusterMember> Tree { get; }

    /// <summary>Reachable co-primaries that accept writes. Promoting any other server would add a second writable primary.</summary>
    public IReadOnlyList<ClusterMember> WritableCoPrimaries { get; }

    /// <summary>Whether errant transactions are tolerated because no replica could be promoted otherwise.</summary>
    public bool AcceptsErrant { get; init; }

    public InstanceTransactions TransactionsOf(ClusterMember member) => _transactions[member.Key];

    public bool IsInTree(ClusterMember member) => member.Key != Old.Key && _transactions.ContainsKey(member.Key);

    public bool IsDirect(ClusterMember member) => Topology.SourceOf(member.Key)?.Key == Old.Key;

    /// <summary>The site at which the new primary has to be.</summary>
    public string Site => Policy.Site ?? Old.FindSite();

    public bool ChangesSite => Site != Old.FindSite();

    /// <summary>Whether a member is at neither the old nor the new primary's site, so that nothing waits for it.</summary>
    public bool IsBystander(ClusterMember member) => !member.SharesSiteWith(Old) && member.FindSite() != Site;

    /// <summary>The direct replicas that may have acknowledged the old primary's commits.</summary>
    public IReadOnlyList<ClusterMember> LocalReplicas => Topology.LocalReplicasOf(Old.Key);

    /// <summary>Whether a standby cannot become a primary, because the old one came back without what it has.</summary>
    public bool IsOverwritten(ClusterMember member) =>
        Policy.Overwritten.Contains(member.Key)
        || (_isOldOutdated && (OlderState.IsOverwritten(member.Snapshot) || HasOnlyNewCommits(member)));

    /// <summary>Replicas that need another source: those of the old primary, those whose own source is lost too, and those at a site that becomes active.</summary>
    public IReadOnlyList<ClusterMember> Orphans =>
        _orphans ??= [
            .. Tree.Where(m =>
                IsDirect(m)
                || (ChangesSite && m.FindSite() == Site)
                || (Kind == RecoveryKind.DeadPrimary && Topology.SourceOf(m.Key)?.IsLastCheckValid == false)
            ),
        ];

    /// <summary>Whether the commits of a successor are to wait for replicas.</summary>
    public bool UsesSemiSync => Acknowledgers > 0;

    public int Acknowledgers =>
        Math.Max(Old.Snapshot.SemiSync.CountRequired(), Topology.Desired.Durability.Acknowledgers);

    /// <summary>
    /// How many acknowledgements a successor is told to wait for; null if its own setting suffices. Unless the policy is
    /// <c>require</c>, the reconciler raises a lower setting later, when enough replicas follow.
    /// </summary>
    public int? SemiSyncWaitCountFor(ClusterMember candidate)
    {
        var own = candidate.Snapshot.SemiSync;
        var isTooLow = own.IsAvailable && Acknowledgers > own.WaitForReplicaCount;
        return Policy.DataLoss == DataLossPolicy.Require && isTooLow ? Acknowledgers : null;
    }

    /// <summary>What the instances have together, as sets of one kind.</summary>
    public KnownTransactions Known(GtidKind kind)
    {
        if (!_known.TryGetValue(kind, out var known))
        {
            _known[kind] = known = new KnownTransactions(this, kind);
        }
        return known;
    }

    /// <summary>Reachable instances that can hand on what they have, those with most of a kind first. An errant one would hand its stray transactions on.</summary>
    public IReadOnlyList<(ClusterMember Member, GtidSet Offer)> Offers(GtidKind kind)
    {
        if (_offers.TryGetValue(kind, out var offers))
        {
            return offers;
        }
        var known = Known(kind).Reachable;
        return _offers[kind] = [
            .. Tree.Where(m =>
                    m
                        is {
                            IsLastCheckValid: true,
                            Snapshot:
                            { LogBin: true, LogReplicaUpdates: true, IsBinlogServer: false, IsMultiSource: false }
                        }
                    && !IsOverwritten(m)
                    && (AcceptsErrant || !TransactionsOf(m).HasErrant)
                )
                .Select(m => (Member: m, Offer: OfferOf(m)!))
                // MariaDB does not log what its filters omit, so no replica can continue from that log.
                .Where(o =>
                    o.Offer?.Kind == kind
                    && !(kind == GtidKind.MariaDb && o.Member.Snapshot.Replication is { HasFilters: true })
                )
                // A filtered replica passes on transactions without their rows, so it is used only if no other server has them.
                .OrderBy(o => o.Member.Snapshot.Replication?.HasFilters == true)
                .ThenBy(o => known.CountBeyond(o.Offer))
                .ThenBy(o => o.Member.Key),
        ];
    }

    /// <summary>What all those that can hand on have together.</summary>
    public GtidSet Offered(GtidKind kind)
    {
        if (!_offered.TryGetValue(kind, out var offered))
        {
            _offered[kind] = offered = Offers(kind).Aggregate(GtidSet.Empty(kind), (all, own) => all.Union(own.Offer));
        }
        return offered;
    }

    // What a sibling has only received is useless unless its applier can apply it now.
    // A PostgreSQL standby also sends WAL that it has not replayed.
    GtidSet? OfferOf(ClusterMember sibling) =>
        sibling.Key.Engine == DatabaseEngine.PostgreSql
        || sibling.Snapshot.Replication is { Applier: ReplicationThreadState.Running, DelaySeconds: 0 }
            ? TransactionsOf(sibling).Held
            : TransactionsOf(sibling).Executed;

    // An earlier failover may have stopped its receiver. Its position would then hide that it lacks what the others have.
    bool HasOnlyNewCommits(ClusterMember standby) =>
        !Old.Snapshot.IsSuperReadOnly
        && standby.Snapshot.XidMark?.At > Old.Snapshot.XidMark?.At
        && Tree.Any(other => OlderState.LacksWhatHas(Old.Snapshot, other.Snapshot));
}
