using Ham4Db.Core.Analysis;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Monitoring;

/// <summary>Analyses a cluster as it was last probed, and hands the findings to those who act on them and write them down.</summary>
public sealed class ClusterEvaluation(
    MonitoredCluster cluster,
    FullProbes probes,
    QuietRounds quiet,
    RecoveryTrigger trigger,
    TermExchange terms,
    PauseUpkeep pause,
    ElectionWatch elections,
    ElectionGate gate,
    ElectionCharter charter,
    GlobalSwitchCache globalSwitch,
    OrphanedWork orphans,
    UnsettledWork unsettled,
    StalledWork stalls,
    Reconciler reconciler,
    HealthAnnouncer health,
    ProtectionAnnouncer protection,
    PrimaryWatch primaries,
    DemotionReview demotions,
    WriteFence fence,
    DetectionTrigger detections,
    ClusterStateWriter writer,
    StartThrottle starts,
    TopologyReader reader,
    DataDiskCheck disk,
    FleetStore store,
    Ham4DbOptions options,
    TimeProvider time,
    ILogger<ClusterEvaluation> logger
) : IDisposable
{
    private static readonly TimeSpan TellEvery = TimeSpan.FromMinutes(1);

    private readonly SemaphoreSlim _running = new(1, 1);
    private (string? Recovery, long? Epoch, string? Operation) _last;
    private bool _lacksPositions;

    /// <summary>Evaluates after regular probes.</summary>
    public Task RunAsync(DurableTaskClient client, CancellationToken cancellationToken) =>
        RunAsync(isUrgent: false, [], client, cancellationToken);

    /// <summary>Evaluates after a source has failed; the <paramref name="silent"/> replicas count as disconnected from it.</summary>
    public Task RunAfterFailureAsync(
        IReadOnlyList<ReceiverProgress> silent,
        DurableTaskClient client,
        CancellationToken cancellationToken
    ) => RunAsync(isUrgent: true, silent, client, cancellationToken);

    /// <summary>What would be found of an instance had its last probe failed.</summary>
    public AnalysisCode? FindIfFailed(InstanceKey key) =>
        Analyze(Compose(m => m.Key == key ? m with { IsLastCheckValid = false, IsLastCheckPartial = false } : m))
            .FirstOrDefault(f => f.Instance == key)
            ?.Code;

    /// <inheritdoc/>
    public void Dispose() => _running.Dispose();

    private async Task RunAsync(
        bool isUrgent,
        IReadOnlyList<ReceiverProgress> silent,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        await _running.WaitAsync(cancellationToken);
        try
        {
            _lacksPositions |= quiet.IsQuiet;
            quiet.End();
            await RefreshAsync(await cluster.ReadStateAsync(isToAct: isUrgent, cancellationToken), cancellationToken);
            IReadOnlyList<ClusterMember>? members = !isUrgent && quiet.ArePossible ? [.. cluster.Members] : null;
            var topology =
                silent.Count == 0
                    ? cluster.Compose()
                    : Compose(m => silent.Any(p => p.Replica == m.Key) ? m.AsDisconnected() : m);
            var findings = Analyze(topology);
            if (
                !isUrgent
                && IsAnythingToDecide(findings)
                && await cluster.ReadStateAsync(isToAct: true, cancellationToken) is var state
                && !ReferenceEquals(state, cluster.State)
            )
            {
                await RefreshAsync(state, cancellationToken);
                topology = cluster.Compose();
                findings = Analyze(topology);
            }

            foreach (var key in StaleFindingReprobe.Wanted(topology, findings))
            {
                cluster.Instances.GetValueOrDefault(key)?.LookAgain(time.GetSteadyNow());
            }
            var isComplete = await ActAsync(topology, findings, silent, client, cancellationToken);
            if (members is not null && isComplete && IsSettled(findings))
            {
                quiet.Settle(members, topology);
            }
        }
        finally
        {
            _running.Release();
        }
    }

    /// <returns>Whether every part has had its turn.</returns>
    private async Task<bool> ActAsync(
        ClusterTopology topology,
        IReadOnlyList<Finding> findings,
        IReadOnlyList<ReceiverProgress> silent,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        pause.Begin();
        if (pause.IsPaused)
        {
            await OnlyReportAsync(topology, findings, client, cancellationToken);
            return false;
        }

        // A full disk holds no election back.
        if (cluster.State.HoldsElections())
        {
            gate.Global = await globalSwitch.ReadAsync(cancellationToken);
            elections.Judge(topology, findings, client, cancellationToken);
        }

        // What began now would go on when there is room, by what was seen long before.
        if (WhyNoRoom() is { } reason)
        {
            if (
                findings.FirstOrDefault(f => f.Action != FindingAction.None) is { } finding
                && starts.May("disk", TellEvery)
            )
            {
                Log.NotAnswered(logger, $"{finding.Code}", finding.Instance, reason);
            }

            // A protected term from the agents lets the next round work in memory.
            if (store.IsInMemory && cluster.State.Term is null && terms.IsReadDue())
            {
                await terms.TryAdoptAsync(client, cancellationToken);
            }

            return false;
        }

        var record = await writer.DescribeAsync(topology, findings, cancellationToken);
        if (terms.IsReadDue())
        {
            // Silent agents must not delay the verdict.
            await writer.WriteAsync(record, topology, cancellationToken);
            if (await terms.TryAdoptAsync(client, cancellationToken))
            {
                return false;
            }
        }

        // The agents' answers also show a pause that this manager has not heard of.
        if (pause.IsPaused)
        {
            await writer.WriteAsync(record, topology, cancellationToken);
            return false;
        }
        terms.Offer();
        await orphans.ResumeAsync(record, topology, client, cancellationToken);

        // Anything else that began now would compete with the resumed recovery for the epoch.
        if (await unsettled.TryResumeAsync(topology, client, cancellationToken))
        {
            await writer.WriteAsync(record, topology, cancellationToken);
            return false;
        }

        // A recovery reads the primary's last position from the store.
        if (_lacksPositions && IsAnythingToDecide(findings))
        {
            await writer.WriteAsync(record, topology, cancellationToken);
        }

        await trigger.StartAsync(record, topology, silent, client, cancellationToken);
        await writer.WriteAsync(record, topology, cancellationToken);
        _lacksPositions = false;
        await primaries.RunAsync(record, topology);
        await detections.SignalAsync(record, topology, client, cancellationToken);
        await (
            cluster.State.HoldsElections()
                ? Task.CompletedTask
                : demotions.ReviewAsync(topology, client, cancellationToken)
        );
        charter.Begin(topology, client, cancellationToken);
        await reconciler.RunAsync(record, topology, client, cancellationToken);
        await health.RunAsync(record, topology, client, cancellationToken);
        await protection.RunAsync(record, topology, client, cancellationToken);
        await stalls.CheckAsync(record, client, cancellationToken);
        return true;
    }

    private async Task OnlyReportAsync(
        ClusterTopology topology,
        IReadOnlyList<Finding> findings,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        var record = await writer.DescribeAsync(topology, findings, cancellationToken);
        await writer.WriteAsync(record, topology, cancellationToken);
        if (record.Pause is { IsOverdue: true })
        {
            await health.RunAsync(record, topology, client, cancellationToken);
        }

        await protection.RunAsync(record, topology, client, cancellationToken);
    }

    private string? WhyNoRoom() => store.IsInMemory && cluster.State.HoldsElections() ? null : disk.WhyNotLately();

    private ClusterTopology Compose(Func<ClusterMember, ClusterMember> change) =>
        reader.Compose(cluster.Id, [.. cluster.Members.Select(change)], cluster.State);

    private IReadOnlyList<Finding> Analyze(ClusterTopology topology) =>
        FailureAnalysis.Analyze(topology, Policies.ForAnalysis(options, topology), time.GetUtcNow());

    private bool IsSettled(IReadOnlyList<Finding> findings) =>
        findings.All(finding => finding.Code == AnalysisCode.NoProblem)
        && !IsAnythingToDecide(findings)
        && reconciler.IsIdle;

    private bool IsAnythingToDecide(IReadOnlyList<Finding> findings) =>
        findings.Any(f => f.Action != FindingAction.None)
        || cluster.State
            is not { ActiveRecovery: null, ActiveOperation: null, Demoted.Count: 0, Detections.Count: 0, Block: null };

    // A recovery or an operation outdates every probe, and the end of a demotion or a downtime that of its server.
    private async Task RefreshAsync(ClusterState state, CancellationToken cancellationToken)
    {
        var (demoted, downtimes) = (cluster.State.Demoted, cluster.State.Downtimes);
        cluster.State = state;
        var rejoined = demoted.Where(before => state.Demoted.All(d => d.Key != before.Key)).ToList();
        foreach (var unfenced in rejoined.Where(demotion => demotion.IsUnfenced))
        {
            await fence.WithdrawAsync(unfenced.Key, cancellationToken);
        }

        var ended = (state.LastRecovery?.Uid, state.LastRecovery?.Epoch, state.LastOperation?.Uid);
        var hasWorkEnded = ended != _last;
        _last = ended;
        var outdated = cluster
            .Instances.Values.Where(instance => hasWorkEnded || HasReturned(instance.Key))
            .Where(instance => state.Demoted.All(d => d.Key != instance.Key))
            .ToList();
        if (outdated.Count > 0)
        {
            await probes.ProbeAsync(outdated, cancellationToken);
        }

        bool HasReturned(InstanceKey key) =>
            rejoined.Exists(demotion => demotion.Key == key)
            || (downtimes.Count > 0 && downtimes.Keys.Except(state.Downtimes.Keys).Contains(FleetTables.RowKey(key)));
    }
}
