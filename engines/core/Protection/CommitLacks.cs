using Ham4Db.Core.Model;
using Ham4Db.Core.Reconciliation;

namespace Ham4Db.Core.Protection;

/// <summary>The second condition: every commit waits for a replica and never stops waiting, whichever server is the primary.</summary>
public static class CommitLacks
{
    // MySQL has no infinite timeout. Its highest is 49 days.
    private static readonly long ShortestTimeout = (long)TimeSpan.FromDays(30).TotalMilliseconds;

    // The risks that lose commits in a crash. The last is a MariaDB release that truncates its binary log.
    private static readonly string[] DurabilitySettings =
    [
        "sync_binlog",
        "innodb_flush_log_at_trx_commit",
        "fsync",
        "full_page_writes",
        "rpl_semi_sync_slave_enabled",
    ];

    // It lets a primary without an agent rejoin, so it is no risk outside a protected cluster. It discards acknowledged
    // commits too, and the replica that has them discards its relay log if it crashes as well.
    private static readonly SettingRisk Truncation = new("init_rpl_role", "SLAVE", "", "init_rpl_role=MASTER");

    /// <summary>Whether a server's settings let it keep every commit in a crash.</summary>
    public static bool SurvivesCrash(InstanceSnapshot server) =>
        !OfDurability(server).Any() && !server.SemiSync.SkipsStandbys;

    internal static IEnumerable<ProtectionLack> Of(ProtectionFacts facts) =>
        OfPrimary(facts.Topology, facts.Candidate)
            .Concat(OfPolicy(facts.Topology))
            .Concat(facts.Reachable.SelectMany(server => OfWaiting(server.Snapshot, facts.SetupOf(server.Key))))
            .Concat(facts.Reachable.SelectMany(server => OfDurability(server.Snapshot)));

    private static IEnumerable<ProtectionLack> OfPrimary(ClusterTopology topology, InstanceKey? candidate)
    {
        if (topology.Primary is not { IsLastCheckValid: true } primary)
        {
            yield break;
        }

        var server = primary.Snapshot;
        var desired = topology.Desired.Durability.Acknowledgers;
        var required = server.SemiSync.CountRequired();

        // A restart or a promotion gets the desired state, not what happens to be in effect.
        if (desired == 0 || required == 0 || !server.SemiSync.SourceActive)
        {
            yield return new(
                LackCode.CommitsDoNotWait,
                "Commits do not wait for a replica.",
                Remedies.WaitForReplica(server, topology.ClusterId),
                [server.Key]
            );
        }

        // A promotion uses up one of them.
        var acknowledging = AcknowledgingReplicas
            .Of(topology, primary)
            .FindAll(replica => IsWaitedFor(replica, server));
        var needed = Math.Max(1, Math.Max(desired, required));
        if (acknowledging.Count <= needed || IsStarvedByPlacement(topology, candidate, needed))
        {
            yield return new(
                LackCode.TooFewAcknowledgers,
                "After a failover, too few replicas would be left to acknowledge commits.",
                DescribeAcknowledgerRemedy(topology, primary),
                [
                    .. topology
                        .DescendantsOf(server.Key)
                        .Where(primary.SharesSiteWith)
                        .Except(acknowledging)
                        .Select(replica => replica.Key),
                ]
            );
        }

        if (AdmitsOutsiders(topology, server))
        {
            yield return new(
                LackCode.ForeignAcknowledger,
                "A client that is not a member of the cluster may acknowledge commits.",
                Remedies.ExcludeOutsiders(server),
                [server.Key]
            );
        }
    }

    private static IEnumerable<ProtectionLack> OfPolicy(ClusterTopology topology)
    {
        if (topology.Desired.Durability.WhenTooFew == ShortfallPolicy.Degrade)
        {
            yield return new(
                LackCode.DegradePolicy,
                "The desired state lets commits stop waiting when too few replicas acknowledge them.",
                $"Run 'ham4db desired {topology.ClusterId} --when-too-few block'.",
                []
            );
        }
    }

    // These settings take effect on a replica when it is promoted.
    private static IEnumerable<ProtectionLack> OfWaiting(InstanceSnapshot server, ServerSetup? setup)
    {
        var settings = server.SemiSync;
        if (!settings.IsAvailable || settings.FixedStandbyNames is not null)
        {
            yield return new(
                LackCode.CannotWait,
                "Ham4Db cannot control whether the server's commits wait.",
                Remedies.AllowWaiting(server),
                [server.Key]
            );
            yield break;
        }

        if (server.Key.Engine == DatabaseEngine.MySql && settings.TimeoutMilliseconds < ShortestTimeout)
        {
            yield return new(
                LackCode.WaitTimesOut,
                "Commits stop waiting after the semi-synchronous timeout.",
                Remedies.WaitForever(server),
                [server.Key]
            );
        }

        if (settings.GoesOnAlone || settings.SkipsStandbys)
        {
            yield return new(
                LackCode.CommitsAlone,
                "A setting lets commits succeed without a replica.",
                Remedies.NeverCommitAlone(server),
                [server.Key]
            );
        }

        if ((!settings.IsLossless && !settings.SkipsStandbys) || setup?.Accounts?.RemoteWriters.Count > 0)
        {
            yield return new(
                LackCode.WeakWaitPoint,
                "A commit can become visible before a replica has stored it.",
                Remedies.WaitUntilStored(server),
                [server.Key]
            );
        }
    }

    private static IEnumerable<ProtectionLack> OfDurability(InstanceSnapshot server) =>
        server
            .Risks.Where(risk => DurabilitySettings.Contains(risk.Setting))
            .Concat(server.SemiSync.TruncatesAfterCrash ? [Truncation] : [])
            .Select(risk => new ProtectionLack(
                LackCode.WeakDurability,
                $"With {risk.Setting}={risk.Value}, a crash can lose commits.",
                $"Use {risk.Advice}, also after a restart.",
                [server.Key]
            ));

    private static bool IsStarvedByPlacement(ClusterTopology topology, InstanceKey? candidate, int needed) =>
        candidate is { } key
        && topology.Members.TryGetValue(key, out var successor)
        && successor.HasAcknowledgerRules()
        && topology
            .ReplicasOf(topology.Primary!.Key)
            .Count(replica => replica.Key != key && replica.MayAcknowledge(successor)) < needed;

    private static bool IsWaitedFor(ClusterMember replica, InstanceSnapshot primary)
    {
        var settings = replica.Snapshot.SemiSync;
        if (primary.Key.Engine != DatabaseEngine.PostgreSql)
        {
            return settings is { ReplicaEnabled: true, AwaitsReconnect: false };
        }

        // An empty list has a lack of its own, whose remedy lists every standby.
        var names = StandbyNames.Parse(primary.SemiSync.SynchronousStandbyNames);
        var isListed = names.Count == 0 || names.Includes(settings.StandbyName);
        return isListed && !AcknowledgingReplicas.HoldsBackReplay(replica);
    }

    private static bool AdmitsOutsiders(ClusterTopology topology, InstanceSnapshot primary) =>
        primary.SemiSync.ConnectedReplicas > topology.ReplicasOf(primary.Key).Count(AcknowledgingReplicas.IsWilling)
        || StandbyNames.Parse(primary.SemiSync.SynchronousStandbyNames).Names.Contains("*")
        || primary.ReplicationClients?.Any(client => client is { IsTool: true, Acknowledges: true }) == true;

    private static string DescribeAcknowledgerRemedy(ClusterTopology topology, ClusterMember primary)
    {
        if (topology.Members.Values.FirstOrDefault(member => !member.IsLastCheckValid) is { } down)
        {
            return $"Start {down.Key}, or add a replica.";
        }

        return primary.HasAcknowledgerRules()
            ? "Add a replica that the placement allows to acknowledge, or spread the servers over three zones."
            : $"Keep one more direct replica than commits wait for. {Remedies.Acknowledge(primary.Snapshot)}";
    }
}
