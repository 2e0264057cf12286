using Ham4Db.Core.Analysis;
using Ham4Db.Core.Health;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Protection;
using Ham4Db.Core.Reconciliation;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Events;
using Ham4Db.Storage;

namespace Ham4Db.Functions.Decisions;

/// <summary>Whether a failover of a cluster would work now, and what it would lose.</summary>
/// <param name="ClusterId">The cluster.</param>
/// <param name="Alias">Its alias.</param>
/// <param name="Status">The worst status among the lines.</param>
/// <param name="Lines">The results.</param>
/// <param name="Protection">Whether it is protected, and what it lacks. This does not affect the status.</param>
internal sealed record CheckView(
    string ClusterId,
    string Alias,
    CheckStatus Status,
    IReadOnlyList<CheckLine> Lines,
    ClusterProtection Protection
);

/// <summary>Gathers the facts for <see cref="HealthVerdict"/> from what is stored about a cluster.</summary>
internal static class StoredHealth
{
    public static ClusterHealth Of(ClusterView view, GlobalSwitch global) =>
        HealthVerdict.Judge(
            new HealthFacts(view.Topology, view.Findings)
            {
                Pause = view.Record.Pause,
                IsStale = view.IsStale,
                IsDetached = view.DetachedSince is not null,
                HoldsStore = view.DetachedSince is not null && HoldsStore(view),
                IsRecovering = view.State.ActiveRecovery is not null,
                ReasonableLagSeconds = view.Options.ReasonableReplicationLagSeconds,
                Candidate = view.Record.Outlook?.Candidate,
                Blockers = view.Record.Outlook?.Blockers ?? [],
                Hold = IsRetryPause(view, global) ? null : HoldOf(view, global),
                Refusal = FindRefusal(view),
                ElectionWait = view.Record.ElectionWait,
                InDoubt = view.State.FindUnsettled()?.Recovery.Plan,
                Tolerance = view.Topology.Primary is { IsLastCheckValid: false }
                    ? Policies.ForGate(view.Options, view.Topology, isWithoutStore: false).Tolerance
                    : null,
                FailoverBlocksCommits = view.Record.Outlook?.BlocksCommits == true,
                Differences = Differences.Find(view.Topology, view.Rules.Recovery),
                FailedRejoins =
                [
                    .. view
                        .State.Demoted.Where(d => d is { IsBegun: true, Problem.Length: > 0 })
                        .Select(d => (d.Key, d.Problem)),
                ],
                HeldRejoins = [.. view.State.Demoted.Where(d => d.AwaitsDecision).Select(d => d.Key)],
                FailedChecks = [.. view.Record.FailedChecks, .. HookCatalog.Check(view.Options)],
            }
        );

    public static FailoverHold? HoldOf(ClusterView view, GlobalSwitch global)
    {
        if (view.Record.Pause is not null)
        {
            return new(ObserveOnly.Paused, $"ham4db resume {view.Record.ClusterId}");
        }

        if (HoldView.OfFailover(view, global) is not { } hold)
        {
            return null;
        }

        var primary = view.Record.Primary;
        return hold.Cause switch
        {
            HoldCause.DisabledGlobally => new(
                "Automatic failover is disabled for all clusters.",
                "ham4db recoveries enable"
            ),
            HoldCause.DisabledForCluster => new(
                "Automatic failover is disabled for this cluster.",
                $"ham4db recoveries enable --cluster {view.Record.ClusterId}"
            ),
            HoldCause.Downtime => new(
                "Automatic failover is suspended while the primary is downtimed.",
                $"ham4db downtime end {primary}"
            ),
            HoldCause.Maintenance => new(
                "Automatic failover is suspended while the primary is under maintenance.",
                $"ham4db maintenance end {primary}"
            ),
            HoldCause.Unacknowledged => new(
                $"Automatic failover is blocked until {hold.Until:u}, unless you acknowledge the last recovery.",
                $"ham4db ack {hold.RecoveryUid} --comment seen"
            ),
            _ => new(hold.Advice, ""),
        };
    }

    private static bool HoldsStore(ClusterView view) =>
        StoreAddress.IsOne(view.Options.Storage)
        && StoreAddress
            .Parse(view.Options.Storage)
            .Hosts.Any(host => view.Topology.Members.Keys.Any(key => key.Host == host.Name && key.Port == host.Port));

    // Neither its end nor an acknowledgment would get the failover past the refusal, so it must not hide that.
    private static bool IsRetryPause(ClusterView view, GlobalSwitch global) =>
        FindRefusedFailover(view) is { } refused
        && HoldView.OfFailover(view, global) is { Cause: HoldCause.Unacknowledged } hold
        && hold.RecoveryUid == refused.Uid;

    /// <summary>The latest recovery, if its plan has refused to replace a primary that has not returned since.</summary>
    private static RecoveryRecord? FindRefusedFailover(ClusterView view) =>
        view.State.LastRecovery
            is { Kind: RecoveryKind.DeadPrimary, Status: RecoveryStatus.Failed, Plan.IsExecutable: false } last
        && view.Topology.Primary is { } primary
        && last.Failed == primary.Key
        && (primary.LostAtRestart.Length > 0 || (!primary.IsLastCheckValid && primary.Snapshot.SeenAt < last.EndedAt))
            ? last
            : null;

    // The gate refuses before a recovery opens. A plan refuses within one, and the pause after it hides that reason.
    private static string? FindRefusal(ClusterView view)
    {
        var (state, primary) = (view.State, view.Topology.Primary);
        var block =
            state.Block is { } stored && stored.Instance == primary?.Key && !(stored.Until < view.Now) ? stored : null;
        if (FindRefusedFailover(view) is { } refused && (block is null || block.BlockingUid == refused.Uid))
        {
            return string.Join(' ', refused.Plan!.Blockers.Select(blocker => blocker.Reason));
        }

        // Why a primary was not replaced does not explain why it stays read-only after its return.
        var isObsolete =
            primary is { IsLastCheckValid: true, LostAtRestart: "" } && block?.Code != AnalysisCode.NoWriteablePrimary;
        // The agents' own wait begins only when the gate has agreed.
        return isObsolete || state.ActiveRecovery is not null || view.Record.ElectionWait is not null
            ? null
            : block?.Reason;
    }
}
