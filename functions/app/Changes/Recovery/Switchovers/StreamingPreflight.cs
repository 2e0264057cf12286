using Ham4Db.Core.Health;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;

namespace Ham4Db.Functions.Changes;

/// <summary>Checks that the PostgreSQL servers of a switchover are set up for their new roles.</summary>
internal sealed class StreamingPreflight(IDatabaseEngine engine, RecoveryPlan plan)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    private InstanceKey Candidate => plan.Candidate!.Value;

    private InstanceKey Old => plan.OldPrimary;

    private IEnumerable<PlanStep> Moves => plan.Steps.Where(step => step.Kind == PlanStepKind.Repoint);

    private IEnumerable<InstanceKey> Members => Moves.Select(move => move.Target).Union([Old, Candidate]);

    /// <summary>Runs the checks that change nothing.</summary>
    public async Task<List<CheckLine>> RunAsync(
        ClusterTopology topology,
        bool oldFollows,
        StartCheck? start,
        CancellationToken cancellationToken
    )
    {
        List<CheckLine> lines = [.. CheckLogins(start)];
        Dictionary<InstanceKey, StreamingSetup> setups = [];
        foreach (var key in Members)
        {
            try
            {
                await using var session = await engine.OpenUncheckedAsync(key, Timeout, cancellationToken);
                if (await session.ReadStreamingSetupAsync(cancellationToken) is { } setup)
                {
                    setups[key] = setup;
                }

                // A trial start has already read the old primary's files.
                var problem =
                    key == Old && start is not null ? null : await session.FindReloadProblemAsync(cancellationToken);
                if (problem is not null)
                {
                    lines.Add(Finding(CheckStatus.Fail, problem, key));
                }
            }
            catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
            {
                var unknown = $"The settings of {key} were not checked: {exception.Message.TrimEnd('.')}.";
                lines.Add(Finding(CheckStatus.Warn, unknown, key));
            }
        }

        lines.AddRange(CheckCapacity(setups, oldFollows));
        if (oldFollows && setups.GetValueOrDefault(Old) is { HasDelay: true } old)
        {
            lines.Add(JudgeDelay(old, topology.Members[Candidate].Snapshot));
        }

        return lines;
    }

    /// <summary>Makes every member reload. That also applies an administrator's pending edits, so a dry run omits it.</summary>
    /// <returns>The plan, with a blocker for each member that did not reload.</returns>
    public async Task<RecoveryPlan> ProveReloadsAsync(CancellationToken cancellationToken)
    {
        var blockers = await Task.WhenAll(Members.Select(ProveAsync));
        return plan with { Blockers = [.. plan.Blockers, .. blockers.OfType<PlanBlocker>()] };

        async Task<PlanBlocker?> ProveAsync(InstanceKey key)
        {
            try
            {
                await using var session = await engine.OpenUncheckedAsync(key, Timeout, cancellationToken);
                await session.ProveReloadAsync(cancellationToken);
                return null;
            }
            catch (InstanceOperationException exception)
            {
                return new(CheckTopic.Settings, exception.Message);
            }
            catch (InstanceUnreachableException exception)
            {
                return new(CheckTopic.Connection, exception.Message);
            }
        }
    }

    private static CheckLine Finding(CheckStatus status, string description, InstanceKey key) =>
        new(CheckTopic.Settings, status, description, "", key);

    private IEnumerable<CheckLine> CheckLogins(StartCheck? start)
    {
        if (start is { Problem: "", ReplicationLoginProblem: null })
        {
            var untested = $"The agent could not test the login of {Old} to {Candidate}.";
            yield return new(CheckTopic.ReplicationLogin, CheckStatus.Warn, untested, "", Old);
        }
        else if (start is { ReplicationLoginProblem: { Length: > 0 } problem })
        {
            var refused = $"{Old} could not open a replication connection to {Candidate}: {problem.TrimEnd('.')}.";
            yield return new(CheckTopic.ReplicationLogin, CheckStatus.Fail, refused, "", Old);
        }
        else if (start is { ManagerLoginProblem: { Length: > 0 } reason })
        {
            var status = SwitchoverRules.NeedsOldPrimary(plan) ? CheckStatus.Fail : CheckStatus.Warn;
            var slow = $"{Old} would need a base backup to follow {Candidate}: {reason.TrimEnd('.')}.";
            yield return new(CheckTopic.Connection, status, slow, "", Old);
        }
    }

    private IEnumerable<CheckLine> CheckCapacity(Dictionary<InstanceKey, StreamingSetup> setups, bool oldFollows)
    {
        if (!setups.TryGetValue(Candidate, out var source))
        {
            yield break;
        }

        var arrivals = Moves.Where(move => move.Source == Candidate).ToList();
        var senders = arrivals.Count + (oldFollows ? 1 : 0);
        if (senders > source.FreeSenders)
        {
            var few =
                $"{Candidate} has too few free WAL senders: {source.FreeSenders} of {senders}. Raise max_wal_senders.";
            yield return Finding(CheckStatus.Fail, few, Candidate);
        }

        var slots = arrivals
            .Select(move => setups.GetValueOrDefault(move.Target)?.SlotName ?? "")
            .Where(name => name.Length > 0)
            .Except(source.IdleSlots)
            .ToList();
        foreach (var name in slots.Intersect(source.TakenSlots))
        {
            var taken = $"A standby needs the slot '{name}', which has another user on {Candidate}.";
            yield return Finding(CheckStatus.Fail, taken, Candidate);
        }

        // The old primary follows without a slot if it cannot get one.
        var own = setups.GetValueOrDefault(Old)?.SlotName ?? "";
        var oldWantsSlot =
            oldFollows && (own.Length > 0 ? !source.IdleSlots.Contains(own) : source.SlotName.Length > 0);
        var wanted = slots.Count + (oldWantsSlot ? 1 : 0);
        if (wanted > source.FreeSlots)
        {
            var few =
                $"{Candidate} has too few free replication slots: {source.FreeSlots} of {wanted}. Drop unused slots, or raise max_replication_slots.";
            yield return Finding(slots.Count > source.FreeSlots ? CheckStatus.Fail : CheckStatus.Warn, few, Candidate);
        }
    }

    // A priority list may choose the delayed standby even if others could acknowledge.
    private CheckLine JudgeDelay(StreamingSetup old, InstanceSnapshot candidate)
    {
        var mayBeAwaited =
            SwitchoverRules.NeedsOldPrimary(plan)
            || (plan.Commits is { Outcome: CommitOutcome.Acknowledged } && !old.UsesQuorum);
        var delayed = $"{Old} has recovery_min_apply_delay set, and would become a delayed standby.";
        var blocking = $"{Old} has recovery_min_apply_delay set, and commits with remote_apply would wait for it.";
        return mayBeAwaited && candidate.SemiSync.WaitsForReplay
            ? Finding(CheckStatus.Fail, blocking, Old)
            : Finding(CheckStatus.Warn, delayed, Old);
    }
}
