using Ham4Db.Core.Analysis;
using Ham4Db.Core.Ports;

namespace Ham4Db.Functions.Monitoring;

/// <summary>A source missed a ping. A new connection, and what its replicas see, decide whether it is dead.</summary>
public sealed class FailureConfirmation(
    MonitoredCluster cluster,
    FullProbes probes,
    HangCheck hang,
    ClusterEvaluation evaluation,
    EngineRegistry engines,
    TimeProvider time
)
{
    /// <summary>How long a ping is waited for.</summary>
    public static readonly TimeSpan PingTimeout = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan NoticeTime = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan OpeningTime = TimeSpan.FromSeconds(3);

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
        var replicas = cluster.Topology.ReplicasOf(source.Key).Select(r => cluster.Instances[r.Key]).ToList();
        var (again, asked) = (
            engines.For(source.Key).PingAsync(source.Key, PingTimeout, cancellationToken),
            time.GetSteadyNow()
        );
        await probes.ProbeAsync(replicas, cancellationToken);
        IReadOnlyList<ReceiverProgress> silent = [];
        if (
            !missed.IsAlive && await AreStillConnectedAsync(source, replicas, missed.Failure!, again, cancellationToken)
        )
        {
            silent = await hang.RunAsync(source, replicas, again, asked - PingTimeout, cancellationToken);
        }

        var answer = await again;
        if (answer.Failure is not { } failure)
        {
            return;
        }
        probes.Record(source, new ProbeOutcome(null, failure with { IsPartial = answer.IsAlive }));
        await evaluation.RunAfterFailureAsync(silent, client, cancellationToken);
        if (silent.Count == 0 || await IsRecoveryOpenedAsync(cancellationToken))
        {
            return;
        }

        // It is left to a person, who needs replicas that say themselves that their source is gone.
        await hang.ReconnectAsync(source, replicas, time.GetSteadyNow(), cancellationToken);
        await evaluation.RunAfterFailureAsync([], client, cancellationToken);
    }

    private async Task<bool> AreStillConnectedAsync(
        InstanceProbeState source,
        List<InstanceProbeState> replicas,
        ProbeFailure failure,
        Task<LivenessOutcome> again,
        CancellationToken cancellationToken
    )
    {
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
