using Ham4Db.Core.Planning;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;
using Microsoft.Extensions.DependencyInjection;

namespace Ham4Db.Functions.Monitoring;

/// <summary>Monitors one cluster: probes what is due, evaluates it, and pings its sources until the next tick. Its parts live in a scope of their own.</summary>
public sealed class ClusterMonitor(
    MonitoredCluster cluster,
    BackgroundTasks background,
    AgentDirectory agents,
    FullProbes probes,
    RoundLimit rounds,
    LivenessChecks liveness,
    StalledTickPings stalled,
    UnfencedPrimaryWatch unfenced,
    FenceRelay relay,
    MonitorInbox inbox,
    ClusterEvaluation evaluation,
    QuietRounds quiet,
    ClusterStateWriter writer,
    PseudoGtidInjector pseudoGtid,
    PeriodicAccessCheck access,
    DiskWatch disks,
    SetupWatch setups,
    SlotUpkeep slots,
    PauseUpkeep pause,
    ElectionWatch elections,
    IServiceScope scope,
    MembershipReconciler membership,
    TimeProvider time,
    ILogger<ClusterMonitor> logger
) : IDisposable
{
    private Task _reconciling = Task.CompletedTask;
    private int _busy;
    private int _ticksWaited;

    /// <summary>Whether no instance has answered its latest probe.</summary>
    public bool SeesNothing => cluster.Instances.Values.All(instance => instance.Failures > 0);

    /// <summary>Whether the primary has only just stopped responding. Another manager would begin its tolerance again.</summary>
    public bool IsTimingOutage =>
        cluster.Instances.Values.Any(instance =>
            instance.Outage is { WasPrimary: true } outage
            && time.GetSteadyNow() - outage.Since < TimeSpan.FromMinutes(1)
        );

    /// <summary>A monitor that knows nothing yet.</summary>
    public static ClusterMonitor Create(IServiceProvider services, string id)
    {
        var parts = services.CreateClusterScope(id);
        return ActivatorUtilities.CreateInstance<ClusterMonitor>(parts.ServiceProvider, parts);
    }

    /// <summary>Does what is due. Does nothing while an earlier tick's work still runs.</summary>
    /// <param name="directory">The cluster's addresses.</param>
    /// <param name="client">Starts recoveries.</param>
    /// <param name="asking">For how long questions are asked.</param>
    /// <param name="moment">By how much all of it is moved.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public async Task TickAsync(
        IReadOnlyList<DirectoryEntry> directory,
        DurableTaskClient client,
        TimeSpan asking,
        TimeSpan moment,
        CancellationToken cancellationToken
    )
    {
        var end = time.GetSteadyNow() + asking;
        // A tick's work ends a second after its moment, and so after the next tick has begun: whether it has is asked at the moment.
        await Task.Delay(moment, time, cancellationToken);
        elections.Begin(client, cancellationToken);
        background.Observe(LogFailureAsync(() => unfenced.RunAsync(client, end + moment, cancellationToken)));
        background.Observe(LogFailureAsync(() => relay.RunAsync(end + moment, cancellationToken)));
        background.Observe(LogFailureAsync(() => inbox.AnswerAsync(directory, cancellationToken)));
        if (await TryRunAloneAsync(() => RunAsync(directory, client, end + moment, cancellationToken)))
        {
            background.Observe(WatchUntilNextTickAsync(client, cancellationToken));
        }
    }

    /// <inheritdoc cref="MonitoredCluster.ForgetAsync"/>
    public Task ForgetAsync()
    {
        stalled.Stop();
        return cluster.ForgetAsync();
    }

    /// <inheritdoc/>
    public void Dispose() => scope.Dispose();

    private async Task RunAsync(
        IReadOnlyList<DirectoryEntry> directory,
        DurableTaskClient client,
        DateTimeOffset end,
        CancellationToken cancellationToken
    )
    {
        await cluster.LoadAsync(directory, cancellationToken);
        await pseudoGtid.LoadAsync(cancellationToken);

        // Only its agent can probe openGauss, so a manager that has just started would take every member for dead.
        await agents.LoadForAsync(directory.Select(entry => entry.Key));
        if (probes.FindDue() is { Count: > 0 } due)
        {
            _ticksWaited = await rounds.TryRunAsync(_ticksWaited, () => RunRoundAsync(due, client, cancellationToken))
                ? 0
                : _ticksWaited + 1;
        }

        // Urgent probes replace the rounds while a server responds only partly, and the watches may find out why.
        if (cluster.Members.Any(member => member is { IsLastCheckValid: false, IsLastCheckPartial: true }))
        {
            BeginWatches(cancellationToken);
        }

        var state = await cluster.ReadStateAsync(isToAct: false, cancellationToken);
        if (
            cluster.State.LastRecovery?.Epoch != state.LastRecovery?.Epoch
            || cluster.State.LastOperation?.Uid != state.LastOperation?.Uid
            || cluster.State.Demoted.Count != state.Demoted.Count
            || cluster.State.Term?.Election != state.Term?.Election
            || state.ActiveRecovery is { Kind: RecoveryKind.PlannedTakeover }
        )
        {
            await evaluation.RunAsync(client, cancellationToken);
        }
        stalled.Stop();
        await liveness.RunAsync(client, end, cancellationToken);
        background.Observe(stalled.RunAsync(cancellationToken));
    }

    private void BeginWatches(CancellationToken cancellationToken)
    {
        var topology = quiet.Topology;
        access.Begin(topology, cancellationToken);
        disks.Begin(topology, cancellationToken);
        setups.Begin(topology, cancellationToken);
        slots.Begin(topology, cancellationToken);
    }

    private async Task RunRoundAsync(
        IReadOnlyList<InstanceProbeState> due,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        // Whoever has asked for a probe waits for its result in the store.
        var maySkip = quiet.ArePossible && !writer.IsHeartbeatDue && !due.Any(instance => instance.IsWanted);
        await probes.ProbeAsync(due, cancellationToken);
        var isSkipped = maySkip && quiet.TrySkip(await cluster.ReadStateAsync(isToAct: false, cancellationToken));
        if (!isSkipped)
        {
            await evaluation.RunAsync(client, cancellationToken);
        }

        pseudoGtid.WriteIfDue(quiet.Topology, cancellationToken);
        BeginWatches(cancellationToken);
        if (!isSkipped && _reconciling.IsCompleted && !pause.IsPaused)
        {
            _reconciling = LogFailureAsync(() =>
                membership.RunAsync(cluster.Id, [.. cluster.Members], client, cancellationToken)
            );
        }
    }

    // A tick ends with its last ping, up to a poll before the next begins.
    private async Task WatchUntilNextTickAsync(DurableTaskClient client, CancellationToken cancellationToken)
    {
        if (await liveness.PrimaryDisconnectsAsync(cancellationToken))
        {
            await TryRunAloneAsync(() => liveness.RunAsync(client, time.GetSteadyNow(), cancellationToken));
        }
    }

    private async Task<bool> TryRunAloneAsync(Func<Task> work)
    {
        if (Interlocked.Exchange(ref _busy, 1) == 1)
        {
            return false;
        }
        try
        {
            await LogFailureAsync(work);
            return true;
        }
        finally
        {
            Interlocked.Exchange(ref _busy, 0);
        }
    }

    private async Task LogFailureAsync(Func<Task> work)
    {
        try
        {
            await work();
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            Log.WatchFailed(logger, exception, cluster.Id);
        }
    }
}
