using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Election;
using Ham4Db.Election.Managers;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Publishing;

namespace Ham4Db.Functions.Changes;

/// <summary>
/// The one activity of a failover or a switchover under elections. It repeats the pass until a later term is open. It
/// can run any number of times, and has nothing to undo.
/// </summary>
public sealed class ElectPrimary(
    ElectionDriver driver,
    ElectedSwitchover switchovers,
    TopologyReader reader,
    EngineRegistry engines,
    EpochSessionFactory sessions,
    WriteFence fence,
    PrimaryAnnouncer announcer,
    RouterHolds holds,
    RouterReach routers,
    RecoveryTimeline timeline,
    FleetStore store,
    Ham4DbOptions options,
    TimeProvider time
)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(15);

    // A sealed server may be restarting. After this time, the monitor takes over and says what it awaits.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    /// <summary>Runs the activity.</summary>
    [Function(DurableNames.ElectPrimary)]
    public async Task<RecoveryOutcome> RunAsync([ActivityTrigger] RecoveryStepInput input, FunctionContext context)
    {
        using var hostedStore = new HostedStore(store, input, time);
        try
        {
            return await ElectAsync(input, hostedStore, context.CancellationToken);
        }
        catch (Exception exception)
            when (exception is InstanceOperationException or InstanceUnreachableException or RecoveryStoppedException)
        {
            return OutcomeOf(input).With(exception.Message);
        }
        finally
        {
            await holds.ReleaseAsync(input.Ticket);
        }
    }

    private static RecoveryOutcome OutcomeOf(RecoveryStepInput input) =>
        new()
        {
            Uid = input.Ticket.Uid,
            WasAttempted = true,
            Plan = input.Plan,
        };

    private async Task<RecoveryOutcome> ElectAsync(
        RecoveryStepInput input,
        HostedStore hostedStore,
        CancellationToken cancellationToken
    )
    {
        var (request, startedAt) = (input.Request, time.GetUtcNow());
        var state = await store.States.GetAsync(request.ClusterId, cancellationToken);

        // Right after a disaster, the stored probes still show the lost site, and so would hide the loss.
        var topology = request is { Kind: RecoveryKind.DeadPrimary, Site: not null }
            ? await reader.ProbeAsync(request.ClusterId, FailoverTimeouts.Probe, request.Primary, cancellationToken)
            : await reader.ReadAsync(request.ClusterId, cancellationToken);
        if (!state.HoldsElections())
        {
            return OutcomeOf(input).With("The agents no longer elect the primary. Nothing was changed.");
        }

        var intent = ElectionWishes.Of(state, topology);
        var (_, seen) = await driver.PassAsync(topology, intent with { MayElect = false });
        if (seen.Records is not [.., var newest])
        {
            return OutcomeOf(input).With(ElectionWishes.Explain(new(Obstacle.UnknownTerm, []), seen, intent.Rules));
        }

        // An operator's request means the term in which its primary leads, if there still is one.
        var isMeant =
            newest.Primary == $"{request.Primary}" || (request.IsForced && seen.Of(newest.Primary)?.Log is null);
        var ended = request.EndsTerm ?? (isMeant ? newest.Term : newest.Term - 1);
        var isDue = newest.Term == ended;
        var policy = await FindPolicyAsync(topology, request, cancellationToken);
        var plan = input.Plan
            ?? RecoveryPlanner.PlanDeadPrimary(topology, request.Primary, policy, request.Designated) with
            {
                Kind = request.Kind,
            };

        // A restored or sealed primary responds, so the operator's word must also count if it is only read-only.
        var isForced = request is { IsForced: true, Kind: not RecoveryKind.PlannedTakeover };
        intent = intent with
        {
            Rules =
                request.Site is { } site && isDue
                    ? ElectionWishes.Succeeding(newest, ElectionWishes.RulesOf(state, topology, site))
                    : intent.Rules,
            AcceptsLoss = isForced,
            IsForced = isForced,
        };

        if (request.Kind == RecoveryKind.PlannedTakeover)
        {
            // The rules of a site switch must not be applied by a renewal under the old primary.
            intent = intent with { SwitchTo = $"{plan.Candidate}" };

            // The manager that made the plan may have used up the budget, so another only completes its pause.
            if (isDue && !input.HasInheritedPlan)
            {
                await switchovers.PauseAsync(input, hostedStore, topology, newest, cancellationToken);
            }
        }
        else if (
            isDue
            && !request.HasTermEnded
            && !request.ReplacesLiving
            && seen.Of(newest.Primary) is not { Log: not null, Activity: Activity.None }
            && (
                request.ReplacesClosed()
                    ? seen.Of(newest.Primary) is not null
                    : await RespondsAsync(request, cancellationToken)
            )
        )
        {
            return OutcomeOf(input).With($"{request.Primary} responds again; nothing was changed.");
        }
        else
        {
            intent = intent with { FailedTerm = request.HasTermEnded ? null : ended };
        }

        var chosen =
            request.Designated is { } designated && request.Kind != RecoveryKind.PlannedTakeover
                ? $"{designated}"
                : null;
        var (decision, last) = await driver.DriveAsync(request.ClusterId, DriveAsync);
        if (decision is not Keep kept || kept.Record.Term <= ended)
        {
            return OutcomeOf(input).With(Explain(decision, last, intent, input));
        }

        var elected = new ElectedTerm(
            AgentVoters.KeyOf(kept.Record.Primary, request.Primary.Engine),
            kept.Record.Term,
            kept.Record.MayLoseCommits
        );
        var outcome = await CompleteAsync(
            input,
            ElectionWishes.PlanOf(plan, kept.Record, request.Primary.Engine),
            elected,
            ended,
            startedAt,
            cancellationToken
        );
        return outcome.Successor is null
            ? outcome
            : outcome with
            {
                Errors = [.. outcome.Errors, .. ElectionGaps.Of(request, plan, topology, last)],
            };

        async Task<(Decision, Survey)> DriveAsync()
        {
            if (request.Kind != RecoveryKind.PlannedTakeover)
            {
                return await RepeatAsync(topology, Intend, seen, ended, Patience, cancellationToken);
            }

            var (result, reports) = await RepeatAsync(
                topology,
                Intend,
                seen,
                ended,
                Switchover.BudgetOf(plan) / 2,
                cancellationToken
            );
            if (
                result is not Keep { IsOpen: false, Record: var led }
                || led.Term <= ended
                || reports.Reports.Any(report =>
                    report.Acted == led.Term && led.Rules.AcknowledgersOf(led.Primary).Contains(report.Name)
                )
            )
            {
                return (result, reports);
            }

            // No replica reaches the candidate. Nothing can be undone, so the old primary is elected again.
            var back = ElectionWishes.Of(state, topology) with
            {
                Rules = ElectionWishes.Succeeding(led, newest.Rules),
                FailedTerm = led.Term,
                Candidates = [$"{request.Primary}"],
            };
            return await RepeatAsync(topology, _ => back, reports, led.Term, Patience, cancellationToken);
        }

        Intent Intend(Survey reports)
        {
            var order = ElectionWishes.CandidatesOf(topology, policy, plan.Candidate, reports);
            return intent with
            {
                Candidates = chosen is not null
                    ? [chosen]
                    : [.. order.OrderBy(name => name != intent.SwitchTo || reports.Records[^1].Term != ended)],
                SwitchTo = reports.Records[^1].Term == ended ? intent.SwitchTo : null,
            };
        }
    }

    private async Task<(Decision, Survey)> RepeatAsync(
        ClusterTopology topology,
        Func<Survey, Intent> intend,
        Survey seen,
        long ended,
        TimeSpan patience,
        CancellationToken cancellationToken
    )
    {
        var advancedAt = time.GetTimestamp();
        while (true)
        {
            var intent = intend(seen);
            var (decision, reports) = await driver.PassAsync(topology, intent);
            seen = reports.Records.Count > 0 ? reports : seen;
            var isPaused = seen.Reports.Any(report => report.Activity == Activity.Paused);
            advancedAt = decision is Finish || isPaused ? time.GetTimestamp() : advancedAt;
            var isOver = decision switch
            {
                Keep kept when kept.Record.Term > ended => kept.IsOpen
                    || !kept.Record.Rules.CanCommit(kept.Record.Primary, name =>
                        seen.Of(name) is { NeedsRebuild: false, Log: not null }
                    ),
                Keep => !isPaused,
                Wait wait => seen.HighestTerm == ended
                    && !isPaused
                    && wait.Obstacle != Obstacle.RecentPromise
                    && intent.SwitchTo is null,
                _ => decision is Ended,
            };
            if (isOver || time.GetElapsedTime(advancedAt) > (decision is Keep ? patience : Patience))
            {
                return (decision, seen);
            }

            await Task.Delay(Pause, time, cancellationToken);
        }
    }

    private static string Explain(Decision decision, Survey seen, Intent intent, RecoveryStepInput input) =>
        decision switch
        {
            Keep when input.HasInheritedPlan =>
                $"The switchover was interrupted. {input.Request.Primary} accepts writes again.",
            Keep when input.Plan?.Candidate is { } candidate =>
                $"{candidate} did not catch up within the budget. {input.Request.Primary} accepts writes again.",
            Keep => $"{input.Request.Primary} still leads; nothing was changed.",
            Wait wait => ElectionWishes.Explain(wait, seen, intent.Rules),
            _ => "The agents no longer elect the primary.",
        };

    private async Task<RecoveryOutcome> CompleteAsync(
        RecoveryStepInput input,
        RecoveryPlan plan,
        ElectedTerm elected,
        long ended,
        DateTimeOffset startedAt,
        CancellationToken cancellationToken
    )
    {
        var (request, successor) = (input.Request, elected.Primary);
        var outcome = OutcomeOf(input) with { Elected = elected };
        if (request.Kind == RecoveryKind.PlannedTakeover && successor == request.Primary)
        {
            return outcome.With($"{input.Plan!.Candidate} could not be promoted. {successor} accepts writes again.");
        }

        // Without the shared store, every manager opens a recovery, and only one may run its hooks.
        if (
            store.DetachedSince is not null
            && request.TakesOverFrom.Length == 0
            && !driver.HasElectedAfter(request.ClusterId, ended)
        )
        {
            return outcome.With($"Nothing was changed{RecoveryRecord.Rival}{request.ClusterName}.");
        }

        // A ping starts the watch that tells a restart of the new primary from a kill.
        var watching = engines.For(successor).PingAsync(successor, FailoverTimeouts.Probe, cancellationToken);
        await announcer.PromotedAsync(input.Ticket, plan, cancellationToken);
        await timeline.RecordAsync(
            input.Ticket,
            RecoveryTimeline.Promote,
            successor,
            $"The agents have elected {successor} for term {elected.Number}.",
            error: "",
            startedAt
        );
        await watching;
        if (request.Kind == RecoveryKind.PlannedTakeover)
        {
            await switchovers.DisconnectAsync(input.Ticket, request.Primary, cancellationToken);
        }

        await TryResumeEventsAsync(input.Ticket, successor, cancellationToken);
        return outcome with { Successor = successor, Plan = plan };
    }

    // The reconciler enables whatever this misses.
    private async Task TryResumeEventsAsync(
        EpochTicket ticket,
        InstanceKey primary,
        CancellationToken cancellationToken
    )
    {
        try
        {
            if (primary.Engine != DatabaseEngine.MySql)
            {
                return;
            }

            // Enabling an event is a commit, which would wait on a primary that has not opened.
            var ping = await engines.For(primary).PingAsync(primary, FailoverTimeouts.Probe, cancellationToken);
            if (ping.IsWritable == true)
            {
                await using var session = await sessions.OpenAsync(ticket, primary, cancellationToken);
                await fence.ResumeEventsAsync(ticket, session, cancellationToken);
            }
        }
        catch (Exception exception)
            when (exception is InstanceOperationException or InstanceUnreachableException or RecoveryStoppedException)
        {
            await timeline.RecordAsync(
                ticket,
                "resume-events",
                primary,
                $"Enable the scheduled events on {primary}.",
                exception.Message
            );
        }
    }

    private async Task<RecoveryPolicy> FindPolicyAsync(
        ClusterTopology topology,
        RecoveryRequest request,
        CancellationToken cancellationToken
    )
    {
        var isChoosing = request is { Kind: RecoveryKind.DeadPrimary, HasTermEnded: false };
        var unreached = isChoosing
            ? await routers.FindUnreachedAsync(topology, FailoverTimeouts.RouterReach, cancellationToken)
            : [];
        var unlisted = await RouterFindings.FindUnroutableAsync(store, options, topology, cancellationToken);
        return Policies.ForRecovery(options, topology) with
        {
            Site = request.Site,
            IsForced = true,
            Unroutable = [.. unlisted, .. unreached],
        };
    }

    // Approvals and hooks take time, and the primary may have returned meanwhile.
    private async Task<bool> RespondsAsync(RecoveryRequest request, CancellationToken cancellationToken) =>
        (
            await engines
                .For(request.Primary)
                .PingAsync(request.Primary, FailoverTimeouts.DeadPrimary, cancellationToken)
        ).IsAlive;
}
