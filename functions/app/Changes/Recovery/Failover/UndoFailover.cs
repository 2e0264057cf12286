using Ham4Db.Core.Analysis;
using Ham4Db.Core.Gtid;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>
/// After a failover that promoted no server: makes the old primary writable again if it was fenced and is up, restarts the replicas, and says
/// what it could not do. What the recovery did is read from its steps, which tell also what a process did that died.
/// </summary>
public sealed class UndoFailover(
    EngineRegistry engines,
    TopologyReader reader,
    PrimaryLock primaryLock,
    EpochSessionFactory guard,
    WriteFence fence,
    SelfFencingWait selfFencing,
    RecoveryTimeline timeline,
    ReplicationRestarter restarter,
    PromotionOutcomes promotions,
    Ham4DbOptions options,
    TimeProvider time
)
{
    /// <summary>Runs the activity. Run twice, it ends the same.</summary>
    [Function(DurableNames.UndoFailover)]
    public async Task<UndoResult> RunAsync([ActivityTrigger] RecoveryStepInput input, FunctionContext context)
    {
        var cancellationToken = context.CancellationToken;
        await promotions.PresumeLostStepsAsync(input, cancellationToken);
        var result = await UndoAsync(input, hasResumed: false, cancellationToken);
        if (result.MayHaveSuccessor || result.Problems.Count == 0)
        {
            return result;
        }

        var hasResumed = await selfFencing.ResumeDemotedAsync(input, cancellationToken);
        return hasResumed ? await UndoAsync(input, hasResumed, cancellationToken) : result;
    }

    private async Task<UndoResult> UndoAsync(
        RecoveryStepInput input,
        bool hasResumed,
        CancellationToken cancellationToken
    )
    {
        var old = input.Request.Primary;
        var fenced = await timeline.BegunAsync(input.Ticket, RecoveryTimeline.Fence, cancellationToken);
        var stopped = await timeline.BegunAsync(input.Ticket, RecoveryTimeline.StopReceiver, cancellationToken);
        var promoted = await timeline.BegunAsync(input.Ticket, RecoveryTimeline.Promote, cancellationToken);
        if (fenced.Count + stopped.Count + promoted.Count == 0)
        {
            return new UndoResult(MayHaveSuccessor: false, []);
        }

        // After a failed candidate the primary is demoted, and cannot resume before it gets its lease back.
        if (input is { Plan: null, FailedCandidates: [] } && promoted.Count == 0)
        {
            hasResumed = await selfFencing.AwaitResumeAsync(old, cancellationToken);
        }
        await using var claim = primaryLock.Begin(input.Ticket, doubtful: [old], cancellationToken);
        try
        {
            await claim.TakenAsync();
        }
        catch (RecoveryStoppedException exception)
        {
            return new UndoResult(
                MayHaveSuccessor: true,
                [$"{exception.Message} The changes that this recovery made were not undone."]
            );
        }

        // Held while it is looked at: the watch makes a demoted primary read-only under the same lock, and after this looks first whether it is still demoted.
        var (held, failure) = await TryHoldAsync(input.Ticket, old, cancellationToken);
        await using var _ = held;

        // Otherwise its agent may suspend it in the middle of this undo, which would then wait for every timeout.
        if (held is not null && promoted.Count == 0)
        {
            await selfFencing.ReturnLeaseAsync(input, cancellationToken);
        }

        var pings = await BeginPingsAsync(input, cancellationToken);

        // The next failover waits for this undo, so a lost host does not get a second timeout.
        var isOldSilent = failure is InstanceUnreachableException { Failure.Kind: ProbeFailureKind.Timeout };
        var topology = await reader.ProbeAsync(
            input.Ticket.ClusterId,
            ProbeTimeouts.Patient,
            dead: isOldSilent ? old : null,
            cancellationToken
        );
        List<string> problems = [];
        var isOldIntact =
            topology.Members.GetValueOrDefault(old) is { IsLastCheckValid: true } returned
            && !IsStale(input, topology, returned);

        var isInDoubt = await IsPromotionInDoubtAsync(input, topology, [.. promoted], isOldIntact, cancellationToken);
        var mayHaveSuccessor = isInDoubt || await HasOtherWriterAsync(topology, old, pings);
        if (!mayHaveSuccessor && fenced.Contains(old))
        {
            await WithdrawAsync(old, responds: held is not null, cancellationToken);
            if (hasResumed)
            {
                // The fence waited in the suspended server's socket, and may have taken effect after the probe.
                var responding = topology.Members.Values.Where(m => m.IsLastCheckValid).Select(m => m.Key);
                topology = await reader.LookAsync(
                    input.Ticket.ClusterId,
                    responding.Append(old),
                    ProbeTimeouts.Patient,
                    cancellationToken
                );
            }
        }

        if (mayHaveSuccessor)
        {
            problems.Add($"An instance other than {old} is writable, or cannot be checked: {old} stays read-only.");
        }
        else if (topology.Members.GetValueOrDefault(old) is not { IsLastCheckValid: true } primary)
        {
            problems.Add($"The cluster has no writable instance: {old} cannot be reached and no other was promoted.");
        }
        else if (IsStale(input, topology, primary))
        {
            return Stale(old);
        }
        else if (primary.Snapshot.IsReadOnly)
        {
            problems.AddRange(
                fenced.Contains(old)
                    ? await MakeWritableAsync(input, held, claim, failure?.Message ?? "", cancellationToken)
                    : [$"{old} is read-only, but this recovery did not cause that."]
            );
        }

        // The replicas stay cut off, or they could acknowledge commits of the old primary that its successor lacks.
        if (isInDoubt)
        {
            return new UndoResult(MayHaveSuccessor: true, problems);
        }

        // Other managers may withhold the lease that a starting primary needs, so its replicas must not wait for that start.
        var releasing =
            mayHaveSuccessor || promoted.Count == 0
                ? Task.FromResult<IReadOnlyList<string>>([])
                : ReleaseAsync(input, cancellationToken);
        await Task.WhenAny(releasing, Task.Delay(FailoverTimeouts.Probe, time, cancellationToken));
        var restarted = await RestartReplicasAsync(input, topology, stopped, mayHaveSuccessor, cancellationToken);
        return new UndoResult(mayHaveSuccessor, [.. problems, .. await releasing, .. restarted])
        {
            Stranded = [.. promoted.Where(key => IsStranded(topology, key))],
        };
    }

    private async Task<IReadOnlyList<string>> ReleaseAsync(RecoveryStepInput input, CancellationToken cancellationToken)
    {
        // Without its lease, a primary that the agent starts again would be suspended before it has started.
        await selfFencing.ReturnLeaseAsync(input, cancellationToken);
        return await RestartFence.UndoAsync(engines, timeline, input.Ticket, input.Request.Primary, cancellationToken);
    }

    private async Task<IReadOnlyList<string>> RestartReplicasAsync(
        RecoveryStepInput input,
        ClusterTopology topology,
        IReadOnlySet<InstanceKey> stopped,
        bool mayHaveSuccessor,
        CancellationToken cancellationToken
    )
    {
        // A replica whose probe merely timed out is tried too, because nothing else would ever start it again.
        var replicas = stopped.Where(key =>
            topology.Members.TryGetValue(key, out var m) && m is { RefusesConnections: false, Snapshot.IsReplica: true }
        );

        // A candidate that has caught up from another server would stay below it, where it acknowledges no commit.
        var fetching = await timeline.BegunAsync(input.Ticket, RecoveryTimeline.CatchUp, cancellationToken);
        var moved = replicas
            .Intersect(fetching)
            .Where(key => !mayHaveSuccessor && IsBelowDonor(input, topology, key))
            .ToList();
        return await restarter.RestartAsync(input, replicas, cancellationToken, [.. moved]);
    }

    // It stays demoted, and the replicas stay cut off, because its log would overwrite what only they have.
    private static UndoResult Stale(InstanceKey old)
    {
        var problem =
            $"{old} has returned without transactions that its replicas have, and stays read-only. Another failover has to replace it.";
        return new UndoResult(MayHaveSuccessor: true, [problem]) { ReturnedStale = true };
    }

    // The next failover waits for this undo, so a lost host gets little time. The reconciler withdraws again on its return.
    private async Task WithdrawAsync(InstanceKey old, bool responds, CancellationToken cancellationToken)
    {
        using var limit = new Deadline(
            responds ? Timeout.InfiniteTimeSpan : FailoverTimeouts.Probe,
            time,
            cancellationToken
        );
        try
        {
            await fence.WithdrawAsync(old, limit.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // The engine has stopped its own requests, and withdraws the others before it grants writes.
        }
    }

    // Where the policy allows a loss, a stale primary that was writable when the recovery began gets back what it had.
    private bool IsStale(RecoveryStepInput input, ClusterTopology topology, ClusterMember old)
    {
        var policy = Policies.DataLossOf(options, input.Request.ClusterName, input.Request.ClusterAlias);
        var staysClosed = input.Request switch
        {
            { ReplacesLiving: false } => true,
            { Code: AnalysisCode.OutdatedPrimary } outdated => outdated.FollowsRestart
                || policy == DataLossPolicy.Require,
            _ => false,
        };
        return staysClosed && OlderState.HasLostTransactions(topology, old, input.Request.Process);
    }

    private static bool IsBelowDonor(RecoveryStepInput input, ClusterTopology topology, InstanceKey key) =>
        topology.Members[key].Snapshot.Replication is { UsesGtid: true }
        && input.Request.Replicas.Contains(key)
        && topology.SourceOf(key) is { } source
        && (input.Request.Replicas.Contains(source.Key) || (source.IsDemoted && source.Key != input.Request.Primary));

    private static bool IsStranded(ClusterTopology topology, InstanceKey candidate) =>
        topology.Members.GetValueOrDefault(candidate)
            is { IsLastCheckValid: true, Snapshot: { IsReplica: false, IsReadOnly: true } };

    private async Task<bool> IsPromotionInDoubtAsync(
        RecoveryStepInput input,
        ClusterTopology topology,
        IReadOnlyList<InstanceKey> promoted,
        bool isOldIntact,
        CancellationToken cancellationToken
    )
    {
        // No later failover would consider a candidate without a source, which may hold the only copy of a commit.

        var hasOtherWriter = topology.Members.Values.Any(m =>
            m is { IsLastCheckValid: true, HasDeparted: false, Snapshot: { IsReplica: false, IsReadOnly: false } }
        );
        if (!isOldIntact && !hasOtherWriter && promoted.Any(key => IsStranded(topology, key)))
        {
            return true;
        }

        var outcomes = await Task.WhenAll(
            promoted.Select(key => promotions.ResolveAsync(input, key, cancellationToken))
        );
        if (outcomes.Any(outcome => outcome != StepOutcome.NotDone))
        {
            return true;
        }

        // A candidate that has returned since the probe may have lost its source, which this undo would not record.
        var returned = await Task.WhenAll(
            promoted
                .Where(key => topology.Members.GetValueOrDefault(key) is { IsLastCheckValid: false })
                .Select(key => engines.For(key).ProbeAsync(key, FailoverTimeouts.Probe, cancellationToken))
        );
        return returned.Any(outcome => outcome.Snapshot is { IsReplica: false });
    }

    private static async Task<bool> HasOtherWriterAsync(
        ClusterTopology topology,
        InstanceKey old,
        ILookup<InstanceKey, Task<LivenessOutcome>> pings
    )
    {
        var others = topology.Members.Values.Where(m => m.Key != old && topology.MayActAsPrimary(m)).ToList();
        var answers = await Task.WhenAll(others.Where(m => !m.IsLastCheckValid).SelectMany(m => pings[m.Key]));
        return others.Exists(topology.IsRival) || answers.Any(answer => answer.IsWritable == true);
    }

    // Another operator may have just promoted a server. A full probe would wait behind its first commits, and a ping does not.
    private async Task<ILookup<InstanceKey, Task<LivenessOutcome>>> BeginPingsAsync(
        RecoveryStepInput input,
        CancellationToken cancellationToken
    )
    {
        var known = await reader.ReadAsync(input.Ticket.ClusterId, cancellationToken);
        return known
            .Members.Keys.Where(key => key != input.Request.Primary)
            .ToLookup(key => key, key => engines.For(key).PingAsync(key, ProbeTimeouts.Patient, cancellationToken));
    }

    private async Task<(EpochSession? Held, Exception? Failure)> TryHoldAsync(
        EpochTicket ticket,
        InstanceKey key,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return (await guard.OpenAsync(ticket, key, cancellationToken), null);
        }
        catch (Exception exception)
            when (exception is InstanceUnreachableException or InstanceOperationException or RecoveryStoppedException)
        {
            return (null, exception);
        }
    }

    private async Task<IReadOnlyList<string>> MakeWritableAsync(
        RecoveryStepInput input,
        EpochSession? old,
        PrimaryClaim claim,
        string whyNot,
        CancellationToken cancellationToken
    )
    {
        var key = input.Request.Primary;
        if (old is null)
        {
            return [$"{key} could not be made writable again: {whyNot}"];
        }
        // This starts a fenced openGauss, which its agent would suspend without the lease.
        await selfFencing.ReturnLeaseAsync(input, cancellationToken);
        try
        {
            await old.ChangeAsync(
                RecoveryTimeline.Unfence,
                $"No replica was promoted and {key} is up: make it writable again.",
                async _ =>
                {
                    var commits = await old.ReadReopeningAsync(cancellationToken);
                    await WriteAccess.GrantAsync(old, new WriteGrant(commits, claim.EnsureAsync), cancellationToken);
                },
                cancellationToken
            );
            await fence.ResumeEventsAsync(input.Ticket, old, cancellationToken);
            return [];
        }
        catch (Exception exception)
            when (exception is InstanceUnreachableException or InstanceOperationException or RecoveryStoppedException)
        {
            return [$"{key} could not be made writable again: {exception.Message}"];
        }
    }
}
