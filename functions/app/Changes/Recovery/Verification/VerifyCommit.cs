using Ham4Db.Core.Health;
using Ham4Db.Core.Planning;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Publishing;

namespace Ham4Db.Functions.Changes;

/// <summary>
/// The last step of every recovery that did its work: the primary accepts a new connection and would acknowledge a
/// commit with the desired durability, and a router sends writes to it. The step writes nothing to the primary, because
/// the manager has no table there.
/// </summary>
public sealed class VerifyCommit(
    EngineRegistry engines,
    AccessChecks access,
    FleetStore store,
    Ham4DbOptions options,
    RecoveryTimeline timeline,
    TimeProvider time
)
{
    private const string Step = "verify-commit";

    // Replicas that were started a moment ago register with their source within this time.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(25);

    /// <summary>Runs the activity; it changes nothing.</summary>
    [Function(DurableNames.VerifyCommit)]
    public async Task<VerificationResult> RunAsync([ActivityTrigger] RecoveryStepInput input, FunctionContext context)
    {
        var (plan, cancellationToken) = (input.Plan!, context.CancellationToken);
        if (await FindPrimaryAsync(plan, cancellationToken) is not { } primary)
        {
            return new VerificationResult([]);
        }

        // A promotion can be completed without its candidate, whose failover then waits for this step.
        if (
            input.Request.IsResumed
            && await engines.For(primary).PingAsync(primary, FailoverTimeouts.Probe, cancellationToken)
                is { IsAlive: false, Failure: { } failure }
        )
        {
            return new VerificationResult([$"No commit on {primary} could be verified: {failure.Message}."]);
        }

        var startedAt = time.GetUtcNow();
        var desired = (await store.States.GetAsync(plan.ClusterId, cancellationToken)).Desired.Durability;
        var connecting = access.CheckPrivilegesAsync(primary, cancellationToken);
        var locking = access.CheckCommitLockAsync(primary, cancellationToken);
        var routing = plan.Kind.ChangesPrimary()
            ? WaitForRouterAsync(plan.ClusterId, primary, cancellationToken)
            : Task.FromResult<string?>(null);
        var commits = await WaitForCommitsAsync(primary, plan, desired, cancellationToken);
        var connection = await connecting is { Topic: CheckTopic.Connection } refused ? refused.Description : null;
        var locked = (await locking)?.Description;
        List<string> missing = [.. new[] { connection ?? locked, commits, await routing }.OfType<string>()];

        var message = $"Verify that {primary} accepts a new connection and would acknowledge a commit.";
        await timeline.RecordAsync(input.Ticket, Step, primary, message, string.Join(' ', missing), startedAt);
        return new VerificationResult([.. missing, .. plan.Omissions]);
    }

    private async Task<InstanceKey?> FindPrimaryAsync(RecoveryPlan plan, CancellationToken cancellationToken) =>
        plan.Kind.ReplacesSource() || plan.Kind == RecoveryKind.DeadStandby
            ? (await store.Clusters.FindAsync(plan.ClusterId, cancellationToken))?.Primary
            : plan.Candidate;

    /// <returns>Why no router sends writes to the primary; null if one does, or if the cluster has none.</returns>
    private async Task<string?> WaitForRouterAsync(
        string clusterId,
        InstanceKey primary,
        CancellationToken cancellationToken
    )
    {
        var started = time.GetTimestamp();
        while (true)
        {
            var routers = await RouterFindings.ReadRoutersAsync(store, options, clusterId, cancellationToken);
            if (routers.Count == 0 || routers.Any(router => router.Primary == primary))
            {
                return null;
            }

            if (routers.All(router => router.HasFailed) || time.GetElapsedTime(started) >= Patience)
            {
                return $"No router sends writes to {primary} yet. {routers[0].Problem}".TrimEnd();
            }

            await Task.Delay(Pause, time, cancellationToken);
        }
    }

    /// <returns>What keeps a commit from being acknowledged as desired; null for nothing.</returns>
    private async Task<string?> WaitForCommitsAsync(
        InstanceKey primary,
        RecoveryPlan plan,
        DesiredDurability desired,
        CancellationToken cancellationToken
    )
    {
        var started = time.GetTimestamp();
        var isHopeless = plan.Commits is { Outcome: not CommitOutcome.Acknowledged };
        while (true)
        {
            var outcome = await engines.For(primary).ProbeAsync(primary, Patience, cancellationToken);
            if (outcome.Snapshot is not { } snapshot)
            {
                return $"No commit on {primary} could be verified: {outcome.Failure!.Message}.";
            }

            // A standby that streams and does not replay looks like any other to its primary.
            if (snapshot.SemiSync.WaitsForReplay && plan.Commits is { Outcome: CommitOutcome.Blocked } blocked)
            {
                return blocked.Description;
            }

            var isWaiting =
                CommitCheck.LacksAcknowledgers(snapshot)
                || snapshot.SemiSync is { SourceEnabled: true, SourceActive: false };
            if (!isWaiting || isHopeless || time.GetElapsedTime(started) >= Patience)
            {
                return CommitCheck.FindProblem(snapshot, desired, plan.ClusterId);
            }

            await Task.Delay(Pause, time, cancellationToken);
        }
    }
}
