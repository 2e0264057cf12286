using Ham4Db.Core.Analysis;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Monitoring;

/// <summary>A source missed a ping. A new connection, and what its replicas see, decide whether it is dead.</summary>
public sealed class FailureConfirmation(
    MonitoredCluster cluster,
    FullProbes probes,
    HangCheck hang,
    OutageEvidence outages,
    ClusterEvaluation evaluation,
    EngineRegistry engines,
    OwnDelay delay,
    TimeProvider time
)
{
    /// <summary>How long a ping is waited for.</summary>
    public static readonly TimeSpan PingTimeout = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan NoticeTime = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan PingPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan OpeningTime = TimeSpan.FromSeconds(3);

    // A source must not be shown as healthy all through a hang check or a tolerance that lasts longer than this.
    private static readonly TimeSpan LongCheck = TimeSpan.FromSeconds(2);

    /// <summary>Finds out, and has the cluster evaluated by that.</summary>
    public async Task RunAsync(
        InstanceProbeState source,
        LivenessOutcome missed,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        // Its recovery looks for itself.
        if (
            !source.Member.IsLastCheckValid
            && (await cluster.ReadStateAsync(isToAct: true, cancellationToken)).ActiveRecovery?.Failed == source.Key
        )
        {
            return;
        }
        await cluster.ReloadAsync(cancellationToken);
        var replicas = cluster.Topology.LocalReplicasOf(source.Key).Select(r => cluster.Instances[r.Key]).ToList();
        var again = PingAsync(source, source.Member.Allow(PingTimeout), cancellationToken);
        await probes.ProbeAsync(replicas, cancellationToken);
        source.Outage?.NoteReceived(replicas.Select(r => r.Member), time.GetSteadyNow());
        var areConnected =
            !missed.IsAlive
            && await AreStillConnectedAsync(source, replicas, missed.Failure!, again, cancellationToken);

        // Until shortly before the tolerance ends, the regular pings and probes go on and report the outage.
        IReadOnlyList<ReceiverProgress> silent = [];
        var toleranceEnd = outages.ToleranceEnd(source);
        var remaining = toleranceEnd - time.GetSteadyNow();
        var isCheckedLong = remaining > LongCheck && remaining <= FailoverTimeouts.HangCheckLead;
        if (
            isCheckedLong
            && (areConnected || source.Outage is { IsProcessDown: false } or { IsRestarting: true })
            && source.Member.IsLastCheckValid
            && await again is { IsAlive: false, Failure: { } silence }
        )
        {
            probes.RecordFailure(source, silence, ranUnseen: false);
            await evaluation.RunAfterFailureAsync([], client, cancellationToken);
        }

        if (remaining <= FailoverTimeouts.HangCheckLead && !missed.IsAlive)
        {
            if (areConnected)
            {
                using var checkEnded = new CancellationTokenSource();
                again = PingUntilAsync(source, again, toleranceEnd, checkEnded.Token, cancellationToken);
                silent = await hang.RunAsync(source, replicas, again, toleranceEnd, cancellationToken);
                await checkEnded.CancelAsync();
            }
            else if (remaining > TimeSpan.Zero && source.Outage is { IsProcessDown: false } or { IsRestarting: true })
            {
                again = PingUntilAsync(source, again, toleranceEnd, CancellationToken.None, cancellationToken);
                if (missed.Failure is { Kind: ProbeFailureKind.Timeout })
                {
                    await hang.RestartTimedOutAsync(replicas, cancellationToken);
                }
            }
        }

        if (areConnected)
        {
            source.Outage?.NoteReplicasConnected(time.GetSteadyNow());
            source.Outage?.NoteReceived(replicas.Select(r => r.Member), time.GetSteadyNow());
        }

        var answer = await again;

        if (answer.Failure is not { } failure || await IsKeptDownAsync(source, failure, cancellationToken))
        {
            return;
        }

        await outages.AskAgentAsync(source, replicas, cancellationToken);

        var ranUnseen = outages.Describe(source) is { RanUnseen: true } || source.Restart.IsPossible;
        probes.RecordFailure(source, failure with { IsPartial = answer.IsAlive }, ranUnseen);
        await evaluation.RunAfterFailureAsync(silent, client, cancellationToken);
        if (silent.Count == 0 || await IsRecoveryOpenedAsync(cancellationToken))
        {
            return;
        }

        // It is left to a person, who needs replicas that say themselves that their source is gone.
        await hang.ReconnectAsync(source, replicas, time.GetSteadyNow(), cancellationToken);
        await evaluation.RunAfterFailureAsync([], client, cancellationToken);
    }

    // A fenced server fails every ping, and each recorded failure would postpone the probe that shows its fence.
    private async Task<bool> IsKeptDownAsync(
        InstanceProbeState source,
        ProbeFailure failure,
        CancellationToken cancellationToken
    )
    {
        if (engines.For(source.Key).FenceStops && failure.IsRefusedByServer() && !failure.IsDown)
        {
            await probes.ProbeAsync([source], cancellationToken);
        }

        return source.Member.IsKeptDown();
    }

    private async Task<LivenessOutcome> PingAsync(
        InstanceProbeState source,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var asked = time.GetSteadyNow();
        var answer = await engines.For(source.Key).PingAsync(source.Key, delay.Allow(timeout), cancellationToken);
        source.NotePing(answer, asked);
        return answer;
    }

    /// <summary>Pings until the source answers, stops refusing or starts to, or the time is over.</summary>
    private async Task<LivenessOutcome> PingUntilAsync(
        InstanceProbeState source,
        Task<LivenessOutcome> first,
        DateTimeOffset end,
        CancellationToken stop,
        CancellationToken cancellationToken
    )
    {
        var answer = await first;
        var wasDown = source.Outage?.IsProcessDown;
        while (!answer.IsAlive && !stop.IsCancellationRequested && source.Outage?.IsProcessDown == wasDown)
        {
            var remaining = end - time.GetSteadyNow();
            if (remaining <= TimeSpan.Zero)
            {
                break;
            }

            // Timers count whole milliseconds, and a refused ping returns immediately.
            var slice = remaining < PingTimeout ? remaining + TimeSpan.FromMilliseconds(1) : PingTimeout;
            var pause = Task.Delay(slice < PingPause ? slice : PingPause, time, cancellationToken);
            answer = await PingAsync(source, slice, cancellationToken);
            await pause;
        }

        return answer;
    }

    private async Task<bool> AreStillConnectedAsync(
        InstanceProbeState source,
        List<InstanceProbeState> replicas,
        ProbeFailure failure,
        Task<LivenessOutcome> again,
        CancellationToken cancellationToken
    )
    {
        if (replicas.Count == 0)
        {
            return false;
        }

        // Where the connection broke an instant ago the replicas are about to notice.
        var end = time.GetSteadyNow() + (failure.Kind is ProbeFailureKind.Timeout ? TimeSpan.Zero : NoticeTime);
        for (
            var pause = FirstPause;
            again is not { IsCompletedSuccessfully: true, Result.IsAlive: true }
                && IsUnreachable(evaluation.FindIfFailed(source.Key));
            pause *= 2
        )
        {
            if (time.GetSteadyNow() >= end)
            {
                return true;
            }
            await Task.Delay(pause, time, cancellationToken);
            await probes.ProbeAsync(replicas, cancellationToken);
        }

        return false;
    }

    private async Task<bool> IsRecoveryOpenedAsync(CancellationToken cancellationToken)
    {
        var (epoch, end) = (cluster.State.Epoch, time.GetSteadyNow() + OpeningTime);
        for (
            var pause = FirstPause;
            await cluster.ReadStateAsync(isToAct: true, cancellationToken) is { ActiveRecovery: null } state
                && state.Epoch == epoch;
            pause *= 1.5
        )
        {
            if (time.GetSteadyNow() >= end)
            {
                return false;
            }
            await Task.Delay(pause, time, cancellationToken);
        }

        return true;
    }

    private static bool IsUnreachable(AnalysisCode? code) =>
        code
            is AnalysisCode.UnreachablePrimary
                or AnalysisCode.UnreachablePrimaryWithLaggingReplicas
                or AnalysisCode.UnreachableIntermediatePrimary
                or AnalysisCode.UnreachableIntermediatePrimaryWithLaggingReplicas;
}
