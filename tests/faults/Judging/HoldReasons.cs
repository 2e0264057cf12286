using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Faults.Tests.Faults;
using Ham4Db.Faults.Tests.Manager;
using Ham4Db.Faults.Tests.Network;

namespace Ham4Db.Faults.Tests.Judging;

/// <summary>The product's reasons for not acting, each with the test of its truth. Any other reason excuses nothing.</summary>
internal static class HoldReasons
{
    private static readonly IReadOnlyList<(string Words, Func<RoundFacts, TimeSpan, bool> IsTrue)> Known =
    [
        ("witnesses", (facts, at) =>
            LacksMember(facts, at) || LacksStore(facts, at) || facts.Round.Strangers.Count > 0
        ),
        ("still reaches", (facts, at) =>
            IsCut(facts, at) && facts.Managers.Any(manager => facts.Reaches(manager, facts.PrimaryAt(at), at))
        ),
        ("primaries are silent", (facts, at) =>
            facts.Strikes.Any(strike =>
                strike.Span.Contains(at) && facts.SilencedBy(strike) > Rules.MostSimultaneousFailovers
            )
        ),
        ("Unblock it with 'ham4db ack'", (facts, at) =>
            facts.Settings.BlockSeconds > 60 && facts.Promotions.Any(promotion => promotion.At <= at)
        ),
        ("DataLossPolicy is require", MayLoseRows),
        ("the policy allows no", MayLoseRows),
        ("unreachablePrimary", StillServesReplica),
        ("deadPrimaryAndReplicas", LacksAllReplicas),
        ("lockedSemiSyncPrimary", WaitsForLostReplica),
        ("noSynchronousStandby", WaitsForLostReplica),
    ];

    /// <summary>The times in which a manager gave a reason that was true.</summary>
    public static IEnumerable<Span> Excused(RoundFacts facts) =>
        facts.Testimonies.SelectMany(testimony =>
            facts.While(testimony.Span, moment => IsTrue(facts, testimony.Said, moment))
        );

    private static bool IsTrue(RoundFacts facts, Statement said, TimeSpan at)
    {
        // A finding about a former primary explains nothing about the present one.
        var findings = said.Findings.Where(finding =>
            finding.EndsWith($" {facts.PrimaryAt(at)}", StringComparison.Ordinal)
        );
        var texts = said.Reasons.Concat(findings).ToList();
        return Known.Any(reason =>
            texts.Any(text => text.Contains(reason.Words, StringComparison.Ordinal)) && reason.IsTrue(facts, at)
        );
    }

    // A protected cluster replaces a primary whose disk is full.
    private static bool StillServesReplica(RoundFacts facts, TimeSpan at) =>
        !(facts.Round.IsProtected && facts.Strikes is [{ Kind: FaultKind.FullDisk }])
        && (IsCut(facts, at) || facts.Strikes.Any(strike => strike.ImpairsHost && strike.Span.Contains(at)))
        && Replicas(facts, at).Any(replica => facts.Reaches(replica, facts.PrimaryAt(at), at));

    private static bool IsCut(RoundFacts facts, TimeSpan at) =>
        facts.Strikes.Any(strike =>
            strike.Cut is not null && strike.Kind != FaultKind.Pause && strike.Span.Contains(at)
        );

    private static IEnumerable<string> Replicas(RoundFacts facts, TimeSpan at) =>
        facts.Servers.Where(server => server != facts.PrimaryAt(at));

    private static bool LacksMember(RoundFacts facts, TimeSpan at) =>
        IsCut(facts, at) || Replicas(facts, at).Any(replica => !facts.IsUp(replica, at));

    private static bool LacksStore(RoundFacts facts, TimeSpan at) => !facts.IsUp(Addresses.Store, at);

    private static bool LacksAllReplicas(RoundFacts facts, TimeSpan at) =>
        facts.Managers.Any(manager =>
            !facts.Followings.Any(one =>
                one.Source == facts.PrimaryAt(at)
                && one.Replica != facts.PrimaryAt(at)
                && facts.Reaches(manager, one.Replica, at)
            )
        );

    private static bool WaitsForLostReplica(RoundFacts facts, TimeSpan at) =>
        facts.Settings.Waiting != Waiting.Nobody && LacksMember(facts, at);

    // With commits that wait without limit and all replicas at hand, nothing can be lost and nothing may be refused.
    private static bool MayLoseRows(RoundFacts facts, TimeSpan at) =>
        facts.Settings.LossPolicy == "require"
        && (
            facts.Settings.Waiting != Waiting.OneReplica
            || LacksMember(facts, at)
            || facts.Round.Strangers.Count > 0
            || facts.Strikes.Any(strike => strike.IsSetback && strike.At <= at)
            || FailedUnwatched(facts, at)
        );

    // A manager that starts after the primary has failed cannot know whether its last commits waited for a replica.
    // Managers with a shared store divide the clusters among them; managers with their own stores all watch.
    private static bool FailedUnwatched(RoundFacts facts, TimeSpan at) =>
        facts
            .TroublesOf(facts.PrimaryAt(at), new Span(at, at))
            .Any(trouble =>
                facts.Round.Placement.Store is null
                    ? facts.Managers.All(manager => Missed(facts, manager, trouble, at))
                    : facts.Managers.Any(manager => Missed(facts, manager, trouble, at))
            );

    private static bool Missed(RoundFacts facts, string manager, Strike trouble, TimeSpan at) =>
        facts.Strikes.Any(strike =>
            strike.Kind == FaultKind.ManagerKill
            && strike.Host == manager
            && strike.At <= at
            && trouble.At <= strike.Span.To + Rules.ManagerStart
        );
}
