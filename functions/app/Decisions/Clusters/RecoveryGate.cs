using Ham4Db.Core.Analysis;
using Ham4Db.Core.Planning;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Decisions;

/// <summary>Decides whether a recovery may be opened. Pure.</summary>
public static class RecoveryGate
{
    /// <summary>How long a recovery that failed blocks the next attempt.</summary>
    public static readonly TimeSpan FailedRetry = TimeSpan.FromSeconds(30);

    // The backoff of a protected cluster, after a failed attempt and after a recovery that lost nothing.
    private static readonly TimeSpan FirstRetry = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(10);

    /// <summary>After this time a person's command takes an open recovery of another deployment for abandoned.</summary>
    public static readonly TimeSpan AbandonedAfter = TimeSpan.FromMinutes(10);

    /// <summary>
    /// Ends an abandoned recovery: one that this deployment opened (it runs one at a time, and now wants another), or an old one
    /// of a deployment that is lost, when a person forces the next. Should its owner live after all, the new epoch stops it before its next change.
    /// </summary>
    /// <param name="state">Decisions about the cluster.</param>
    /// <param name="request">What is asked for.</param>
    /// <param name="ownUid">The recovery that this deployment opened last.</param>
    /// <param name="now">The time (UTC).</param>
    public static ClusterState Abandon(ClusterState state, RecoveryRequest request, string ownUid, DateTimeOffset now)
    {
        if (state.ActiveRecovery is not { } active)
        {
            return state;
        }
        var isAbandoned = active.Uid == ownUid || (request.IsForced && now - active.StartedAt > AbandonedAfter);
        return isAbandoned ? EndLeft(state, active, now) : state;
    }

    /// <summary>Ends an abandoned recovery.</summary>
    /// <param name="state">Decisions about the cluster.</param>
    /// <param name="active">The open recovery.</param>
    /// <param name="now">The time (UTC).</param>
    public static ClusterState EndLeft(ClusterState state, RecoveryRecord active, DateTimeOffset now)
    {
        var left = active.Abandon(now);
        var pause = state.Term is { IsProtected: true } ? FirstRetry : (TimeSpan?)null;
        var ended = state with
        {
            ActiveRecovery = null,
            LastRecovery = left,
            RecentRecoveries =
            [
                active.AsRecent(RecoveryStatus.Failed) with
                {
                    Pause = pause,
                },
                .. state.RecentRecoveries,
            ],
        };
        return UnfinishedTransitions.AfterAbandon(ended, left, now);
    }

    /// <summary>The reason to refuse a recovery; null when it may go on.</summary>
    /// <param name="state">Decisions about the cluster.</param>
    /// <param name="request">What is asked for.</param>
    /// <param name="global">The global switch.</param>
    /// <param name="blockPeriod">How long an unacknowledged recovery blocks automatic ones, from its start.</param>
    /// <param name="now">The time (UTC).</param>
    public static BlockedRecovery? Refuse(
        ClusterState state,
        RecoveryRequest request,
        GlobalSwitch global,
        TimeSpan blockPeriod,
        DateTimeOffset now
    )
    {
        BlockedRecovery Block(HoldCause cause, string reason, string uid = "", DateTimeOffset? until = null) =>
            new(request.Primary, request.Code, reason, uid, now, until) { Cause = cause };

        if (state.ActiveRecovery is { } active)
        {
            return Block(
                HoldCause.Busy,
                $"Recovery {active.Uid} of {active.Failed} has been running since {active.StartedAt:u}; one at a time per cluster.",
                active.Uid
            );
        }
        // A failover cannot wait, but a switchover can.
        if (
            request.Kind == RecoveryKind.PlannedTakeover
            && state.ActiveOperation is { } operation
            && !OperationGate.IsRepair(operation)
        )
        {
            return Block(
                HoldCause.Busy,
                $"{OperationGate.Describe(operation)}; a switchover waits until it has ended.",
                operation.Uid
            );
        }
        if (request.IsForced || request.Kind == RecoveryKind.PlannedTakeover)
        {
            return null;
        }
        if (global.AreRecoveriesDisabled)
        {
            return Block(
                HoldCause.DisabledGlobally,
                $"Automatic recoveries are disabled globally by {global.By} since {global.At:u}."
            );
        }
        if (state.AreRecoveriesDisabled)
        {
            return Block(HoldCause.DisabledForCluster, "Automatic recoveries are disabled for this cluster.");
        }
        if (state.Downtimes.TryGetValue(FleetTables.RowKey(request.Primary), out var downtime) && downtime.EndsAt > now)
        {
            return Block(
                HoldCause.Downtime,
                $"{request.Primary} is downtimed by {downtime.Owner} ({downtime.Reason}) for another {(downtime.EndsAt - now).TotalSeconds:F0} s.",
                until: downtime.EndsAt
            );
        }
        if (
            state.Maintenance.TryGetValue(FleetTables.RowKey(request.Primary), out var maintenance)
            && maintenance.IsActive(now)
        )
        {
            return Block(
                HoldCause.Maintenance,
                $"{request.Primary} is under maintenance by {maintenance.Owner} ({maintenance.Reason}).",
                until: maintenance.EndsAt
            );
        }
        if (
            state
                .RecentRecoveries.Where(r => HoldsBack(r, request) && !IsFailureFromTheFuture(r, now))
                .MaxBy(r => BlockedUntil(r, blockPeriod))
                is { } last
            && BlockedUntil(last, blockPeriod) is var until
            && until > now
        )
        {
            var seconds = (until - now).TotalSeconds;
            var reason = last.Pause is null
                ? $"Recovery {last.Uid} of {last.Failed} at {last.StartedAt:u} is not acknowledged: automatic recovery is blocked for {seconds:F0} s."
                : $"Automatic recovery resumes in {seconds:F0} s, after the backoff for recovery {last.Uid}.";
            return Block(HoldCause.Unacknowledged, $"{reason} Unblock it with 'ham4db ack'.", last.Uid, until);
        }

        return null;
    }

    /// <summary>The recoveries that may still hold others back at <paramref name="now"/>.</summary>
    public static IReadOnlyList<RecentRecovery> Recent(ClusterState state, TimeSpan blockPeriod, DateTimeOffset now) =>
        [.. state.RecentRecoveries.Where(r => RememberedUntil(r, blockPeriod) > now)];

    /// <summary>
    /// How long a recovery of a protected cluster holds the next one back, which doubles with each recent one like it.
    /// </summary>
    /// <returns>Null if it needs an acknowledgment instead: data may be lost, or the operator has set the block period.</returns>
    public static TimeSpan? PauseAfter(ClusterState state, RecoveryRecord ended, Ham4DbOptions options)
    {
        // Whatever a cluster of the setup commands lacks at the moment, its owner expects it to run unattended.
        var isUnattended =
            state.Term is { IsProtected: true }
            || options.Stored.DataLossOf(ended.ClusterName, ended.ClusterAlias) is not null;
        if (!isUnattended || options.IsRecoveryPeriodBlockSet || ended.Kind == RecoveryKind.DeadStandby)
        {
            return null;
        }

        var count =
            1 + state.RecentRecoveries.Count(recent => recent.Kind == ended.Kind && recent.Status == ended.Status);
        if (ended.Status == RecoveryStatus.Failed)
        {
            return BackOff.After(count, FirstRetry, FailedRetry);
        }

        var isLossless = ended.Kind != RecoveryKind.DeadPrimary || ended.Plan?.Loss.Verdict == LossVerdict.None;
        return isLossless ? BackOff.After(count, FirstPause, LongestPause) : null;
    }

    /// <summary>Replaces the wait for an acknowledgment by a pause, if the latest recovery has turned out to be lossless.</summary>
    public static ClusterState Reconsider(ClusterState state, Ham4DbOptions options)
    {
        if (state.LastRecovery is not { } last)
        {
            return state;
        }

        var others = state with { RecentRecoveries = [.. state.RecentRecoveries.Where(r => r.Uid != last.Uid)] };
        var recent = state.RecentRecoveries.Select(r =>
            r.Uid == last.Uid ? r with { Pause = r.Pause ?? PauseAfter(others, last, options) } : r
        );
        return state with { RecentRecoveries = [.. recent] };
    }

    /// <summary>Whether an earlier recovery blocks an automatic one. A recovery that moves replicas never blocks one that gives a cluster a primary.</summary>
    private static bool HoldsBack(RecentRecovery earlier, RecoveryRequest request) =>
        request.Kind switch
        {
            // No primary can accept writes without it, so a backoff would only lengthen the outage.
            _ when request.HasTermEnded => false,

            // One that was given up because the primary was back said nothing of what it came back with.
            RecoveryKind.DeadPrimary
                when request.Code == AnalysisCode.OutdatedPrimary
                    && earlier.Code != request.Code
                    && earlier.Status == RecoveryStatus.Failed => false,
            // The primary has answered since that attempt, so this is a new failure and not a retry.
            RecoveryKind.DeadPrimary
                when earlier.Status == RecoveryStatus.Failed && request.NoticedAt > earlier.StartedAt => false,
            RecoveryKind.DeadPrimary => earlier.Kind == RecoveryKind.DeadPrimary,
            RecoveryKind.DeadIntermediate or RecoveryKind.DeadGroupMember => earlier.Kind == RecoveryKind.DeadPrimary
                || earlier.Kind.ReplacesSource(),
            // Each restart needs its own recovery, and this overrides no operator's decision.
            RecoveryKind.ReadOnlyPrimary when request.FollowsRestart && earlier.Status == RecoveryStatus.Succeeded =>
                false,
            _ => earlier.Kind == request.Kind && earlier.Failed == request.Primary,
        };

    // After the clock was set back, the pause before the next attempt would last as long as the step.
    private static bool IsFailureFromTheFuture(RecentRecovery recovery, DateTimeOffset now) =>
        recovery.Status == RecoveryStatus.Failed && recovery.StartedAt > now + FailedRetry;

    private static DateTimeOffset BlockedUntil(RecentRecovery recovery, TimeSpan blockPeriod) =>
        recovery.Pause is { } pause && pause < blockPeriod
            ? recovery.StartedAt + pause
            : RememberedUntil(recovery, blockPeriod);

    // A recovery that failed is tried again soon: what stood in its way may have gone. A standby that does not start was started several times already.
    private static DateTimeOffset RememberedUntil(RecentRecovery recovery, TimeSpan blockPeriod) =>
        recovery.StartedAt
        + (
            recovery is { Status: RecoveryStatus.Failed, Kind: not RecoveryKind.DeadStandby }
            && blockPeriod > FailedRetry
                ? FailedRetry
                : blockPeriod
        );
}
