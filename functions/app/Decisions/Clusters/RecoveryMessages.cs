using System.Text.Json.Serialization;
using Ham4Db.Core.Planning;

namespace Ham4Db.Functions.Decisions;

/// <summary>Asks the cluster's entity for the right to recover it.</summary>
/// <param name="Uid">Id of the recovery, made by the orchestration, so that asking twice opens it once.</param>
/// <param name="Request">What is to be done.</param>
/// <param name="At">When (UTC).</param>
public sealed record OpenRecovery(string Uid, RecoveryRequest Request, DateTimeOffset At);

/// <summary>The entity's answer to <see cref="OpenRecovery"/>.</summary>
/// <param name="IsAccepted">The recovery may go on.</param>
/// <param name="Epoch">Its fencing token.</param>
/// <param name="Reason">Why it may not, and what would help.</param>
public sealed record OpenRecoveryResult(bool IsAccepted, long Epoch, string Reason)
{
    // "Requires approval". Stored histories of recoveries and operations have this spelling, so it stays.
    /// <summary>Webhooks are to be asked before anything is changed.</summary>
    public bool AsksFirst { get; init; }

    /// <summary>Hooks run before anything is changed.</summary>
    public bool RunsPreHooks { get; init; }

    /// <summary>Hooks run at the end. The history stores this, so that a replay does not depend on the configuration.</summary>
    public bool RunsPostHooks { get; init; }

    /// <summary>How far it had come under another manager; null where it begins, or had changed nothing but receivers and fences.</summary>
    public RecoverySoFar? SoFar { get; init; }

    /// <summary>The agents elect the primary.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HoldsElections { get; init; }
}

/// <summary>Tells the cluster's entity that the old primary loses its role now.</summary>
/// <param name="Uid">The recovery.</param>
/// <param name="Plan">The plan that is executed.</param>
/// <param name="OldPrimaryServerId">Identity of the old primary; may be empty.</param>
/// <param name="FailedCandidates">Instances whose promotion failed and that must not be writable either.</param>
public sealed record BeginPromotion(
    string Uid,
    RecoveryPlan Plan,
    string OldPrimaryServerId,
    IReadOnlyList<InstanceKey> FailedCandidates
)
{
    /// <summary>The old primary passed on every transaction before it acknowledged it, and all to whom it did so were asked.</summary>
    public bool WasLossless { get; init; }

    /// <summary>The old primary did not confirm its fence, and is not known to be down.</summary>
    public bool IsUnfenced { get; init; }

    /// <summary>The desired state that the plan was made for; null if it is the stored one.</summary>
    public DesiredState? Desired { get; init; }
}

/// <summary>Acknowledges a recovery.</summary>
/// <param name="Uid">Which; empty for the latest.</param>
/// <param name="Acknowledgement">By whom and why.</param>
public sealed record AcknowledgeRecovery(string Uid, Acknowledgement Acknowledgement);

/// <summary>A person's decision that a demoted primary is set back, whatever it alone has.</summary>
/// <param name="Key">The instance.</param>
/// <param name="Uid">Id of the decision.</param>
/// <param name="IsForced">It holds even if the export fails.</param>
public sealed record ApproveRejoin(InstanceKey Key, string Uid, bool IsForced = false);

/// <summary>How the rejoin of a demoted primary went.</summary>
/// <param name="Key">The instance.</param>
/// <param name="Problem">Why it did not rejoin; empty when it did.</param>
/// <param name="ErrantGtidSet">Transactions that the new primary lacks; null when unknown.</param>
public sealed record RejoinReport(InstanceKey Key, string Problem, string? ErrantGtidSet)
{
    /// <summary>Without GTIDs, in words what the instance has in its binary log and the new primary lacks; empty for nothing.</summary>
    public string OwnLog { get; init; } = "";

    /// <summary>Whether it replicates from the new primary.</summary>
    public bool HasRejoined() => Problem.Length == 0;

    /// <summary>It was stopped to be set back.</summary>
    public bool IsBegun { get; init; }

    /// <summary>It is a replica that received unacknowledged commits from this former primary; otherwise null.</summary>
    public InstanceKey? DivergedWith { get; init; }

    /// <summary>A person has to decide.</summary>
    public bool AwaitsDecision { get; init; }

    /// <summary>What it committed and its successor lacks, such as "3 transactions"; empty unless that is proven.</summary>
    public string Lost { get; init; } = "";

    /// <summary>It committed after a restart without waiting for a replica, so clients saw those commits succeed.</summary>
    public bool WroteAlone { get; init; }

    /// <summary>Nothing proves that the primary has every acknowledged commit in its log.</summary>
    public bool MayHoldLastCopy { get; init; }

    /// <summary>It came back with everything that it had committed, and its successor has all of that.</summary>
    public bool RulesOutLoss { get; init; }
}

/// <summary>Ends the demotion of a server, because it is the primary again.</summary>
/// <param name="Key">The server.</param>
/// <param name="Epoch">The cluster's epoch when the facts were checked. Under a later one they may be stale.</param>
/// <param name="ExecutedGtidSet">What the server has executed.</param>
/// <param name="Displaced">Other servers that were primaries. They are demoted in its place.</param>
public sealed record AcceptPrimary(
    InstanceKey Key,
    long Epoch,
    string ExecutedGtidSet,
    IReadOnlyList<InstanceKey> Displaced
)
{
    /// <summary>The decision for a server, from fresh probes.</summary>
    public static AcceptPrimary Of(ClusterTopology topology, InstanceKey key, long epoch)
    {
        var displaced = topology
            .Members.Values.Where(m => m.Key != key && topology.CanonicalKey(m.Key) == m.Key)
            .Where(m => m is { IsDemoted: false, HasDeparted: false, Snapshot.IsReplica: false })
            .Select(m => m.Key);
        return new(key, epoch, topology.Members[key].Snapshot.ExecutedGtidSet, [.. displaced]);
    }
}
