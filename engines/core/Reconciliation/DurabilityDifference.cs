using Ham4Db.Core.Health;
using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Sites;

namespace Ham4Db.Core.Reconciliation;

/// <summary>A difference in the primary's durability, with the setting that repairs it.</summary>
/// <param name="Difference">The difference.</param>
/// <param name="Count">The number of acknowledgments that a commit should currently require.</param>
/// <param name="StandbyNames">The same as PostgreSQL's synchronous_standby_names; empty elsewhere.</param>
internal sealed record DurabilityDifference(Difference Difference, int Count, string StandbyNames)
{
    // Until a replica has caught up, it lacks the commits that completed without an acknowledgment.
    private const long CaughtUpLagSeconds = 1;

    /// <summary>The difference on a primary that answers; null for none.</summary>
    public static DurabilityDifference? Find(ClusterTopology topology, ClusterMember primary, RecoveryPolicy policy)
    {
        var (key, desired, settings) = (primary.Key, topology.Desired.Durability, primary.Snapshot.SemiSync);
        var (wanted, observed) = (desired.Acknowledgers, settings.CountRequired());
        var replicas = AcknowledgingReplicas.Of(topology, primary);
        var mayDegrade = MayDegrade(topology, policy);
        var description = $"Commits on {key} wait for {observed} of its replicas, and the desired state is {wanted}.";

        if (observed > wanted && (desired.IsRequested || desired.IsChosen))
        {
            return Repair(DifferenceKind.Durability, wanted, "");
        }

        if (settings.ConnectedReplicas < observed)
        {
            description =
                $"Commits on {key} wait for {observed} of its replicas, and {settings.ConnectedReplicas} acknowledge them.";
            if (replicas.Count < observed)
            {
                return Repair(DifferenceKind.Shortfall, replicas.Count, WhyNotDegrade(topology, primary, mayDegrade));
            }

            // A list that has been in force on this primary is the operator's choice of standbys.
            var mayNameOthers = key.Engine == DatabaseEngine.PostgreSql && (mayDegrade || desired.ConfirmedOn != key);
            return mayNameOthers ? Repair(DifferenceKind.Shortfall, observed, "") : null;
        }

        if (CommitCheck.IsStuck(primary) && observed > 0)
        {
            description = CommitCheck.FindBlock(topology, primary)!;
            return Repair(DifferenceKind.Shortfall, observed - 1, WhyNotDegrade(topology, primary, mayDegrade));
        }

        if (observed >= wanted)
        {
            description = $"The semi-synchronous timeout or wait point of {key} is weaker than desired.";
            return observed > 0 && desired.Safety?.NeededBy(primary.Snapshot) is not null
                ? Repair(DifferenceKind.Durability, observed, "")
                : null;
        }

        var ready = replicas.Count(replica =>
            IsCaughtUp(replica) && !replica.IsReceiverStalled && !AcknowledgingReplicas.MustReconnect(replica, primary)
        );
        var count = mayDegrade ? Math.Min(wanted, ready) : wanted;
        var obstacle = (settings.IsAvailable, ready >= count && count > observed) switch
        {
            (false, _) => $"{key} has no semi-synchronous plugin loaded.",
            _ when observed == 0 && settings.SynchronousStandbyNames.Length > 0 =>
                $"synchronous_commit on {key} does not wait for standbys.",
            (_, false) => $"Only {ready} of its replicas can acknowledge and have caught up.",
            _ => "",
        };
        return Repair(DifferenceKind.Durability, count, obstacle);

        DurabilityDifference Repair(DifferenceKind kind, int target, string reason)
        {
            var cause = settings.FixedStandbyNames is null ? reason : CommitForecast.DescribeFixedList(key);
            return new(
                new Difference(key, kind, description, cause),
                target,
                NamesFor(topology, primary, replicas, target)
            );
        }
    }

    /// <summary>Whether commits may stop waiting while too few replicas can acknowledge them.</summary>
    public static bool MayDegrade(ClusterTopology topology, RecoveryPolicy policy) =>
        topology.Desired.Durability.WhenTooFew == ShortfallPolicy.Degrade && policy.DataLoss != DataLossPolicy.Require;

    private static bool IsCaughtUp(ClusterMember replica) =>
        replica.Snapshot.LagSeconds - replica.Snapshot.Replication!.DelaySeconds <= CaughtUpLagSeconds;

    // Commits that wait are what fences a primary on the minority side of a partition.
    private static string WhyNotDegrade(ClusterTopology topology, ClusterMember primary, bool mayDegrade)
    {
        if (!mayDegrade)
        {
            return $"The policy is to block. To release the commits, run 'ham4db desired {topology.ClusterId} --acknowledgers 0'.";
        }

        var site = topology.SiteOf(primary).ToList();
        var silent = site.Count(m => m is { IsLastCheckValid: false, RefusesConnections: false });
        return silent * 2 > site.Count ? $"Most members are silent, and may have replaced {primary.Key}." : "";
    }

    private static string NamesFor(
        ClusterTopology topology,
        ClusterMember primary,
        List<ClusterMember> replicas,
        int count
    )
    {
        if (primary.Key.Engine != DatabaseEngine.PostgreSql || count == 0)
        {
            return "";
        }

        if (ManagedStandbyNames.AreUsedBy(primary))
        {
            return ManagedStandbyNames.For(topology, primary, count).ToString();
        }

        var current = primary.Snapshot.SemiSync.SynchronousStandbyNames;
        var list = Model.StandbyNames.Parse(current.Length > 0 ? current : topology.Desired.Durability.StandbyNames);
        var streaming = replicas.ConvertAll(replica => replica.Snapshot.SemiSync.StandbyName);
        var added = streaming.Count(list.Includes) >= count ? [] : streaming;
        List<string> names = [.. list.Names.Union(added, StringComparer.OrdinalIgnoreCase)];
        return new StandbyNames(list.Count == 0 ? "ANY" : list.Method, count, names).ToString();
    }
}
