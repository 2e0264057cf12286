using Ham4Db.Core.Analysis;
using Ham4Db.Core.Health;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Sites;
using Ham4Db.Election;
using Ham4Db.Election.Managers;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Events;

namespace Ham4Db.Functions.Monitoring;

/// <summary>Decides when the agents may elect a primary. Whether that is safe is up to them.</summary>
public sealed class ElectionGate(
    MonitoredCluster cluster,
    OutageEvidence outages,
    ClusterOutbox outbox,
    Ham4DbOptions options,
    TimeProvider time,
    ThisProcess process
)
{
    private static readonly GlobalSwitch NotRead = new(AreRecoveriesDisabled: false, "", default);

    private (long Term, long Since)? _closed;

    /// <summary>The global switch as it was last read, because an election must not wait for the store.</summary>
    public GlobalSwitch Global { get; set; } = NotRead;

    /// <summary>The failover that the latest evaluation calls for; null for none.</summary>
    public RecoveryRequest? Failure { get; private set; }

    /// <summary>Judges the primary of the agents' newest record on the latest probes.</summary>
    /// <returns>Why a primary that has failed still keeps its role; null otherwise.</returns>
    public BlockedRecovery? Judge(Survey seen, ClusterTopology topology, IReadOnlyList<Finding> findings)
    {
        Failure = null;
        var newest = seen.Records is [.., var last] ? last : null;
        var key = newest is null ? default : AgentVoters.KeyOf(newest.Primary, ElectionDriver.EngineOf(topology));
        if (
            newest is null
            || !topology.Members.TryGetValue(key, out var primary)
            || !cluster.Instances.TryGetValue(key, out var probed)
        )
        {
            return null;
        }

        NoteClosed(newest, primary, hasAgent: seen.Of(newest.Primary) is not null);
        if (primary.IsLastCheckValid)
        {
            Failure = FindClosed(newest, topology);
            return null;
        }

        var finding = findings.FirstOrDefault(one => one.Instance == key && one.Action == FindingAction.RecoverPrimary);
        var request = Describe(newest, topology, RecoveryKind.DeadPrimary) with
        {
            Code = finding?.Code ?? AnalysisCode.DeadPrimary,
            Outage = outages.Describe(probed),
            NoticedAt = probed.TroubleSince,
        };
        var isHeard = topology
            .LocalReplicasOf(key)
            .Any(replica => replica is { IsLastCheckValid: true, Snapshot.Replication.IsConnected: true });
        if (!request.ReplacesStuck() && (request.Outage is null || isHeard))
        {
            return null;
        }

        var policy = Policies.ForGate(options, topology, isWithoutStore: false);
        var blocker = request.ReplacesStuck()
            ? PromotionGate.CheckStuckPrimary(primary, policy)
            : PromotionGate.CheckPatience(primary, request.Outage!, policy);
        Failure = blocker is null ? request : null;
        return blocker is null
            ? null
            : new BlockedRecovery(key, request.Code, blocker.Reason, "", time.GetUtcNow(), Until: null)
            {
                ToleranceEndsAt =
                    blocker.Code == BlockerCode.WithinTolerance && request.Outage is { } outage
                        ? time.GetUtcNow() + policy.ToleranceFor(outage) - outage.Duration
                        : null,
            };
    }

    /// <summary>The recovery for an election that the decision table has found due.</summary>
    public RecoveryRequest RequestFor(Survey seen, Elect election, ClusterTopology topology)
    {
        var newest = seen.Records[^1];
        if (Failure is { } failure && failure.EndsTerm == newest.Term)
        {
            return failure;
        }

        var staysPrimary = Planner.ChooseCandidate(seen, election)?.Name == $"{cluster.State.Term!.Key}";
        return Describe(newest, topology, staysPrimary ? RecoveryKind.ReadOnlyPrimary : RecoveryKind.DeadPrimary) with
        {
            Primary = cluster.State.Term.Key,
            Code = staysPrimary ? AnalysisCode.NoWriteablePrimary : AnalysisCode.DeadPrimary,
            FollowsRestart = staysPrimary,
            HasTermEnded = true,
        };
    }

    /// <summary>Why no election may begin without an operator; null if one may.</summary>
    public string? WhyNot(RecoveryRequest request, ClusterTopology topology)
    {
        if (SiteOutage.FindPossibleSuccessor(topology, cluster.State.Term?.Process) is { } silent)
        {
            return $"The active site has restarted, and the site of {silent.Key} is silent and may have been promoted. If it was not, begin a new downtime for {silent.Key}.";
        }

        var finding = new Finding
        {
            ClusterId = cluster.Id,
            Instance = request.Primary,
            Code = request.Code,
            Description = "",
            Counts = new(),
        };
        var period = TimeSpan.FromSeconds(options.RecoveryPeriodBlockSeconds);
        return AutoRecoveryPolicy.WhyNot(finding, request.Kind, options, request.ClusterName, request.ClusterAlias)
            ?? RecoveryGate
                .Refuse(cluster.State with { ActiveRecovery = null }, request, Global, period, time.GetUtcNow())
                ?.Reason;
    }

    /// <summary>Whether a hook or a webhook can forbid the election, so that it has to wait for its recovery.</summary>
    public bool NeedsConsent(RecoveryRequest request) =>
        RecoveryHooks.Precede(options, request)
        || outbox.RequiresApproval(
            new RecoveryRecord
            {
                Uid = request.Uid,
                ClusterId = request.ClusterId,
                ClusterName = request.ClusterName,
                ClusterAlias = request.ClusterAlias,
                Kind = request.Kind,
                Failed = request.Primary,
            }
        );

    private void NoteClosed(TermRecord newest, ClusterMember primary, bool hasAgent)
    {
        var commits =
            primary is { IsLastCheckValid: true, Snapshot.IsReadOnly: false } && !CommitCheck.IsStuck(primary);
        _closed =
            hasAgent || commits ? null
            : _closed?.Term == newest.Term ? _closed
            : (newest.Term, time.GetTimestamp());
    }

    // Only its agent can open a primary that has restarted or was paused, so a server that responds can have failed too.
    private RecoveryRequest? FindClosed(TermRecord newest, ClusterTopology topology)
    {
        var policy = Policies.ForGate(options, topology, isWithoutStore: false);
        return _closed is var (_, since) && time.GetElapsedTime(since) >= policy.ToleranceFor(new PrimaryOutage())
            ? Describe(newest, topology, RecoveryKind.DeadPrimary) with
            {
                Code = AnalysisCode.NoWriteablePrimary,
            }
            : null;
    }

    private RecoveryRequest Describe(TermRecord newest, ClusterTopology topology, RecoveryKind kind)
    {
        var key = AgentVoters.KeyOf(newest.Primary, ElectionDriver.EngineOf(topology));
        var names = ClusterNames.Of(options, topology);
        return new()
        {
            ClusterId = cluster.Id,
            ClusterName = names.Name,
            ClusterAlias = names.Alias,
            Kind = kind,
            Primary = key,
            Replicas = [.. topology.ReplicasOf(key).Select(replica => replica.Key)],
            SeenBy = process.Id,
            EndsTerm = newest.Term,
        };
    }
}
