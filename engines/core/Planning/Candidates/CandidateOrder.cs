using Ham4Db.Core.Model;

namespace Ham4Db.Core.Planning;

/// <summary>The total order of candidates: the first criterion that tells two apart decides, and the key where none does.</summary>
static class CandidateOrder
{
    static readonly CandidateCriterion Allowed = new(
        c => c.Objections.Count == 0 ? 0 : 1,
        (_, worse) => worse.Objections[0].Reason
    );

    // Whatever else it has received, of what its filters leave out it has nothing.
    static readonly CandidateCriterion HasAllTables = new(
        c => c.Member.Snapshot.Replication!.HasFilters ? 1 : 0,
        (_, _) => "it has no replication filters, which leave out tables"
    );

    static readonly CandidateCriterion LosesLeast = new(
        c => c.Residue,
        (_, worse) =>
            worse.MissingFromReachable is null
                ? "it has read further in the old primary's binary log"
                : $"it loses fewer known transactions ({worse.MissingFromReachable.Amount(worse.Residue)} would be missing here)"
    );

    static readonly IReadOnlyList<CandidateCriterion> Preferences =
    [
        new(c => IsBehindOwnReplica(c) ? 1 : 0, (_, _) => "this one has lost transactions that its own replicas have"),
        new(c => c.IsOtherCoPrimary ? 0 : 1, (_, _) => "it is the other co-primary"),
        new(
            c => c.Member.Snapshot is { Condition: not null, SemiSync.ReplicaEnabled: false } ? 1 : 0,
            (_, _) => "it is a synchronous replica"
        ),
        new(c => c.Context.Policy.Unroutable.Contains(c.Key) ? 1 : 0, (_, _) => "the routers can send writes to it"),
        new(
            c => c.IsDirect ? 0 : 1,
            (_, worse) => $"it replicates directly from {worse.Context.Old.Key}; deeper tiers are the last resort"
        ),
        new(
            c => c.Context.ChangesSite ? -c.Context.Topology.DescendantsOf(c.Key).Count : 0,
            (_, _) => "it is the leader of its site"
        ),
        new(
            c => c.Member.HasAcknowledgerRules() && CommitForecast.Of(c)?.Outcome == CommitOutcome.Blocked ? 1 : 0,
            (_, _) => "enough replicas may acknowledge its commits"
        ),
        new(
            c => c.Incompatible.Count,
            (_, worse) => $"more replicas can follow it ({worse.Incompatible[0]} could not follow this one)"
        ),
        new(
            c => c.Context.UsesSemiSync && CommitForecast.WhyNeverWaits(c.Member.Snapshot) is not null ? 1 : 0,
            (_, _) => "its commits can wait for replicas"
        ),
        new(c => c.Member.Downtime is null ? 0 : 1, (_, _) => "it is not downtimed"),
        new(
            c => c.Transactions.ErrantCount,
            (_, worse) =>
                $"it has fewer transactions that its source never had (this one has {worse.Transactions.Errant})"
        ),
        new(
            c => c.IsFarBehind ? 1 : 0,
            (_, _) => "it can accept writes immediately, while this one has a large apply backlog"
        ),
        new(
            c => (long)c.Member.PromotionRule,
            (better, worse) =>
                $"its promotion rule is {Word(better.Member.PromotionRule)}, not {Word(worse.Member.PromotionRule)}"
        ),
        new(c => -(long)c.Member.FindPriority(), (_, _) => "its priority is higher"),
        // By GTID it costs nothing to fetch; by Pseudo-GTID two logs have to be compared first.
        new(c => c.Donor is null ? 0 : 1, (_, _) => "it has read further in the old primary's binary log"),
        new(c => c.Distance, (better, _) => $"it is in the old primary's {Place(better.Distance)}"),
        new(
            c => c.Behind,
            (_, worse) =>
                worse.Route is null
                    ? "it has read further in the old primary's binary log"
                    : $"it is more up to date (this one is behind by {worse.Route.Reached.Amount(worse.Behind)})"
        ),
        new(c => c.Backlog, (_, _) => "it has less left to apply"),
        new(c => VersionRank(c), (_, _) => "its version is lower, so more instances can follow it"),
        new(
            c => ReplicationCompatibility.FormatSize(c.Member.Snapshot),
            (_, _) => "its binary log format is simpler, so more instances can follow it"
        ),
    ];

    static readonly IReadOnlyList<CandidateCriterion> CarefulOrder =
    [
        Allowed,
        HasAllTables,
        LosesLeast,
        .. Preferences,
    ];
    static readonly IReadOnlyList<CandidateCriterion> CarelessOrder = [Allowed, HasAllTables, .. Preferences];

    /// <summary>Best first.</summary>
    public static IReadOnlyList<CandidateAssessment> Sort(
        IEnumerable<CandidateAssessment> candidates,
        DataLossPolicy policy
    ) =>
        [
            .. candidates.Order(
                Comparer<CandidateAssessment>.Create(
                    (a, b) =>
                        Deciding(a, b, policy) is { } decides
                            ? decides.Rank(a).CompareTo(decides.Rank(b))
                            : a.Key.CompareTo(b.Key)
                )
            ),
        ];

    /// <summary>Why the first is before the second, in words.</summary>
    public static string Advantage(CandidateAssessment better, CandidateAssessment worse, DataLossPolicy policy) =>
        Deciding(better, worse, policy)?.Advantage(better, worse) ?? "all else is equal and its address comes first";

    /// <summary>orchestrator's word for a promotion rule.</summary>
    public static string Word(PromotionRule rule) =>
        rule switch
        {
            PromotionRule.Must => "must",
            PromotionRule.Prefer => "prefer",
            PromotionRule.PreferNot => "prefer_not",
            PromotionRule.MustNot => "must_not",
            _ => "neutral",
        };

    public static string Place(int distance) =>
        distance switch
        {
            0 => "data center and environment",
            1 => "data centre",
            _ => "region",
        };

    static CandidateCriterion? Deciding(CandidateAssessment a, CandidateAssessment b, DataLossPolicy policy) =>
        (policy == DataLossPolicy.None ? CarelessOrder : CarefulOrder).FirstOrDefault(c => c.Rank(a) != c.Rank(b));

    // A connected replica can seem to be ahead only because it was probed later.
    static bool IsBehindOwnReplica(CandidateAssessment candidate) =>
        candidate.Transactions.Held is { } held
        && candidate
            .Context.Topology.ReplicasOf(candidate.Key)
            .Where(replica =>
                replica is { IsLastCheckValid: true, IsDemoted: false, Snapshot.Replication.IsConnected: false }
                && candidate.Context.IsInTree(replica)
            )
            .Any(replica =>
                candidate.Context.TransactionsOf(replica).Sound is { } sound
                && sound.Kind == held.Kind
                && !held.Contains(sound)
            );

    static long VersionRank(CandidateAssessment candidate)
    {
        var parts = candidate.Member.Snapshot.MajorVersion.Split('.');
        return parts
            .Take(2)
            .Aggregate(0L, (rank, part) => rank * 10_000 + (int.TryParse(part, out var number) ? number : 0));
    }
}
