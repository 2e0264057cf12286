using Ham4Db.Faults.Tests.Drawing;

namespace Ham4Db.Faults.Tests.Judging;

/// <summary>G6, in rounds without faults: a switchover keeps its budget, and happens unless something is in its way.</summary>
internal static class SwitchoverRules
{
    private static readonly Trait[] Obstacles =
    [
        Trait.ApplyBacklog,
        Trait.BackupLock,
        Trait.LongWrite,
        Trait.TableLock,
        Trait.PrivilegedWriter,
    ];

    public static IEnumerable<Wrong> Judge(RoundFacts facts)
    {
        if (!facts.HasOnlySwitchovers)
        {
            yield break;
        }

        foreach (var outage in facts.Outages.Where(outage => outage.Length > Rules.WriteStop))
        {
            yield return new Wrong(WrongKind.OverBudget, $"A switchover stopped writes for {outage}.");
        }

        var round = facts.Round;
        var lacksAcknowledger =
            round is
            {
                Engine: LabEngine.PostgreSql,
                SourceOf.Count: 2,
                Settings: { HasAgents: false, Waiting: not Waiting.Nobody }
            };
        var hasObstacle =
            Obstacles.Any(round.Has)
            || round.Settings.HasJob
            || round.Strangers.Any(one => one.Kind is not (StrangerKind.Delayed or StrangerKind.Subscribed));
        if (facts.Promotions.Count == 0 && !lacksAcknowledger && !hasObstacle)
        {
            yield return new Wrong(
                WrongKind.NeedlessRefusal,
                $"Nothing was in the way: {string.Join("; ", facts.Recoveries)}."
            );
        }
    }
}
