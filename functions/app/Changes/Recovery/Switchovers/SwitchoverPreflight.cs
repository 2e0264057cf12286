using Ham4Db.Core.Health;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Publishing;

namespace Ham4Db.Functions.Changes;

/// <summary>Plans a switchover and checks it against the running servers. It changes nothing, so a dry run uses it too.</summary>
public sealed class SwitchoverPreflight(
    EngineRegistry engines,
    AccessChecks access,
    ReplicationCredentialSource credentials,
    AgentDirectory agents,
    FleetStore store,
    Ham4DbOptions options
)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan CatchUpTime = TimeSpan.FromSeconds(1);

    /// <summary>The plan, with a blocker for each check that failed.</summary>
    public async Task<RecoveryPlan> PlanAsync(
        ClusterTopology topology,
        SwitchoverChoice choice,
        CancellationToken cancellationToken
    )
    {
        var (shutsDown, staysPrimary, silence) = await AskAgentAsync(topology.Primary?.Key, cancellationToken);
        var unlisted = await RouterFindings.FindUnroutableAsync(store, options, topology, cancellationToken);
        var policy = Policies.ForRecovery(options, topology) with
        {
            OldPrimaryStaysPrimary = staysPrimary,
            Site = choice.Site,
            Unroutable = [.. unlisted, .. choice.Unreached],
        };
        var plan = RecoveryPlanner.PlanSwitchover(topology, policy, choice.Designated, choice.MayChoose);
        if (!plan.IsExecutable)
        {
            return plan;
        }

        var terms = new SwitchoverTerms(choice.BudgetMilliseconds ?? Policies.SwitchoverBudgetOf(options, topology))
        {
            ShutsDown = shutsDown,
            UsesArchive = topology.Members.Values.Any(member => member.Snapshot.Replication is { UsesArchive: true }),
        };
        var logins = CheckAccountsAsync(topology, plan, cancellationToken);
        if (shutsDown)
        {
            // These logins and the agent's must not compete for the candidate's last WAL sender.
            await logins;
        }

        var (lines, findings) = await InspectAsync(topology, plan, terms, cancellationToken);
        lines.AddRange(await RouterFindings.BeforeSwitchoverAsync(store, options, plan, cancellationToken));
        if (choice.Unreached.Contains(plan.Candidate!.Value))
        {
            var cutOff = $"A router cannot connect to {plan.Candidate}. Check the network between them.";
            lines.Add(new(CheckTopic.Router, CheckStatus.Fail, cutOff));
        }

        if (silence is not null)
        {
            lines.Add(silence);
        }

        if (plan.OldPrimary.Engine == DatabaseEngine.PostgreSql)
        {
            var standbys = new StandbyPreflight(engines.For(plan.OldPrimary), topology, plan);
            (plan, var checks) = await standbys.RunAsync(cancellationToken);
            lines.AddRange(checks);
            var streaming = new StreamingPreflight(engines.For(plan.OldPrimary), plan);
            lines.AddRange(await streaming.RunAsync(topology, !staysPrimary, findings.Start, cancellationToken));
        }

        terms = terms with { Preflight = [.. lines, .. await logins] };
        return SwitchoverRules.Complete(plan, topology, policy, terms, findings);
    }

    private async Task<(bool ShutsDown, bool StaysPrimary, CheckLine? Silence)> AskAgentAsync(
        InstanceKey? primary,
        CancellationToken cancellationToken
    )
    {
        if (primary is not { Engine: DatabaseEngine.PostgreSql } key)
        {
            return (false, false, null);
        }

        await agents.RefreshAsync(cancellationToken);
        var engine = engines.For(key);
        var hasAgent = engine.SetBack is { } rebuilder && rebuilder.WhyNot(key) is null;
        try
        {
            var shutsDown =
                engine.CleanShutdown is { } shutdown && await shutdown.IsAvailableAsync(key, cancellationToken);
            return (shutsDown, !shutsDown && !hasAgent, null);
        }
        catch (InstanceUnreachableException)
        {
            var slow =
                $"The agent of {key} did not respond in time. Try again, or stop the agent to switch over without it.";
            return (false, false, new(CheckTopic.Connection, CheckStatus.Fail, slow, "", key));
        }
    }

    private async Task<(List<CheckLine> Lines, OldPrimaryFindings Findings)> InspectAsync(
        ClusterTopology topology,
        RecoveryPlan plan,
        SwitchoverTerms terms,
        CancellationToken cancellationToken
    )
    {
        List<CheckLine> lines = [];
        var feeds = topology.Members[plan.OldPrimary].Snapshot.OtherChannels.Where(channel => channel.IsRunning);
        List<string> unstoppable = [.. feeds.Select(channel => $"the channel from {channel.Source}")];
        UnreplicatedWork? work = null;
        StartCheck? start = null;
        var budget = TimeSpan.FromMilliseconds(terms.BudgetMilliseconds);
        var engine = engines.For(plan.OldPrimary);
        try
        {
            await using var old = await engine.OpenUncheckedAsync(plan.OldPrimary, Timeout, cancellationToken);
            await using var candidate = await engine.OpenUncheckedAsync(
                plan.Candidate!.Value,
                Timeout,
                cancellationToken
            );
            if (await old.ReadActivityAsync(cancellationToken) is { } activity)
            {
                lines.AddRange(ActivityRules.OfPrimary(old.Key, activity, budget));
                unstoppable.AddRange(activity.Unstoppable);
            }

            if (await candidate.ReadActivityAsync(cancellationToken) is { } readers)
            {
                lines.AddRange(ActivityRules.OfCandidate(candidate.Key, readers, budget));
            }

            var archive = terms.UsesArchive ? await old.ReadArchiveUseAsync(cancellationToken) : null;
            if (ArchiveRules.Check(old.Key, archive, terms.ShutsDown) is { } risk)
            {
                lines.Add(risk);
            }

            work = await old.FindUnreplicatedWorkAsync(cancellationToken);
            if (terms.ShutsDown)
            {
                start = await engine.CleanShutdown!.CheckStartAsync(old.Key, candidate.Key, cancellationToken);
            }

            // Where commits are stuck, a probe is too. The write stop then frees them.
            var probed = await engine.ProbeAsync(old.Key, ProbeTimeouts.Patient, cancellationToken);
            var silent = $"{old.Key} did not report its position, so the candidate's was not checked.";
            lines.Add(
                probed.Snapshot is { } snapshot
                    ? await CheckPositionAsync(candidate, snapshot, plan, cancellationToken)
                    : new(CheckTopic.Position, CheckStatus.Warn, silent)
            );
            lines.AddRange(SwitchoverRules.CheckPurged(plan, topology, await candidate.ProbeAsync(cancellationToken)));
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            lines.Add(
                new(
                    CheckTopic.Connection,
                    CheckStatus.Fail,
                    $"The preflight could not finish: {exception.Message.TrimEnd('.')}."
                )
            );
        }

        return (lines, new(unstoppable, work, start));
    }

    private static async Task<CheckLine> CheckPositionAsync(
        IUncheckedSession candidate,
        InstanceSnapshot old,
        RecoveryPlan plan,
        CancellationToken cancellationToken
    )
    {
        var key = candidate.Key;
        var isReached = await SwitchoverCatchUp.ReachesAsync(candidate, old, plan, CatchUpTime, cancellationToken);
        var now = await candidate.ProbeAsync(cancellationToken);
        isReached =
            isReached || await SwitchoverCatchUp.ReachesAsync(candidate, old, plan, TimeSpan.Zero, cancellationToken);
        if (isReached)
        {
            return new(CheckTopic.Position, CheckStatus.Pass, $"{key} keeps up with {old.Key}.", "", key);
        }

        var hasWholeLog =
            key.Engine == DatabaseEngine.MySql && now.Replication?.Executed.CompareTo(old.BinlogPosition) >= 0;
        var never =
            $"{key} has applied the whole binary log of {old.Key}, and can never reach its position {old.ExecutedGtidSet}. Remove the GTIDs that were never replicated, such as an outdated gtid_slave_pos.";
        var behind = $"{key} is behind {old.Key}. Writes are stopped only after it has caught up.";
        return hasWholeLog
            ? new(CheckTopic.Position, CheckStatus.Fail, never, "", key)
            : new(CheckTopic.Position, CheckStatus.Warn, behind, "", key);
    }

    private async Task<IReadOnlyList<CheckLine>> CheckAccountsAsync(
        ClusterTopology topology,
        RecoveryPlan plan,
        CancellationToken cancellationToken
    )
    {
        var candidate = plan.Candidate!.Value;
        var account = await credentials.FindAsync(topology, cancellationToken);
        var logins = await access.CheckLoginsAsync(plan.OldPrimary, [candidate], account, cancellationToken);
        var privileges = await access.CheckPrivilegesAsync(candidate, cancellationToken);
        List<CheckLine> lines = [.. logins.TakeLast(1)];
        if (privileges is not null)
        {
            lines.Add(privileges);
        }

        if (await access.CheckCommitLockAsync(candidate, cancellationToken) is { } locked)
        {
            lines.Add(locked);
        }

        if (CommitCheck.FindBarrier(topology.Members[candidate].Snapshot) is { } barrier)
        {
            lines.Add(new(CheckTopic.Settings, CheckStatus.Fail, barrier, "", candidate));
        }

        foreach (var step in plan.Steps.Where(step => step.Kind == PlanStepKind.Repoint))
        {
            var user = topology.Members[step.Target].Snapshot.Replication?.User;
            if (account is { User.Length: > 0 } && user is { Length: > 0 } && user != account.User)
            {
                var untested = $"{step.Target} replicates as '{user}', whose login to {candidate} was not tested.";
                lines.Add(new(CheckTopic.ReplicationLogin, CheckStatus.Warn, untested, "", step.Target));
            }
        }

        return lines;
    }
}
