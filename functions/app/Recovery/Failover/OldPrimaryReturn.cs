using Ham4Db.Core.Gtid;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Inventory;

namespace Ham4Db.Functions.Recovery.Failover;

/// <summary>
/// Notices an old primary that returns intact before its successor is promoted. It then keeps its role, because it can
/// accept writes immediately and has every transaction.
/// </summary>
public sealed class OldPrimaryReturn(EngineRegistry engines, TopologyReader reader, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    /// <summary>Completes when the old primary is back intact, and is canceled otherwise.</summary>
    public async Task WaitAsync(RecoveryStepInput input, CancellationToken cancellationToken)
    {
        var old = input.Plan!.OldPrimary;
        var started = time.GetTimestamp();
        while (true)
        {
            await Task.Delay(Interval, time, cancellationToken);
            var answer = await engines.For(old).PingAsync(old, FailoverTimeouts.Probe, cancellationToken);
            if (answer.IsWritable is null)
            {
                continue;
            }

            var state = await ExamineAsync(input, time.GetElapsedTime(started), cancellationToken);
            if (state == ReturnedState.Intact)
            {
                return;
            }
        }
    }

    /// <summary>Pings the old primary once.</summary>
    /// <param name="request">The recovery's request.</param>
    /// <param name="seenBy">The process that last found it dead, which need not wait long.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public async Task<LivenessOutcome> PingAsync(
        RecoveryRequest request,
        string seenBy,
        CancellationToken cancellationToken
    )
    {
        var old = request.Primary;
        var timeout = Evidence.Patience(seenBy, FailoverTimeouts.DeadPrimary);
        var answer = await engines.For(old).PingAsync(old, timeout, cancellationToken);

        // A server that refused connections and no longer does may be back, and a login takes longer than a ping.
        var mayBeBack = request.Outage is { IsProcessDown: true } && answer.Failure?.Kind == ProbeFailureKind.Timeout;
        return mayBeBack ? await engines.For(old).PingAsync(old, Evidence.Patient, cancellationToken) : answer;
    }

    /// <summary>Compares the old primary with its replicas.</summary>
    /// <param name="input">The failover.</param>
    /// <param name="waited">How long the caller has waited since the failover was decided.</param>
    /// <param name="cancellationToken">Stops the probes.</param>
    public async Task<ReturnedState> ExamineAsync(
        RecoveryStepInput input,
        TimeSpan waited,
        CancellationToken cancellationToken
    )
    {
        var topology = await reader.ProbeAsync(
            input.Ticket.ClusterId,
            FailoverTimeouts.Probe,
            dead: null,
            cancellationToken
        );
        var away = input.Request.Outage is { IsProcessDown: false } outage ? outage.Duration + waited : (TimeSpan?)null;
        if (topology.Members.GetValueOrDefault(input.Plan!.OldPrimary) is not { IsLastCheckValid: true } old)
        {
            return ReturnedState.Unknown;
        }

        if (OlderState.HasLostTransactions(topology, old, input.Request.PrimaryStartedAt))
        {
            return ReturnedState.Outdated;
        }

        // Without GTIDs, only a server that has not restarted is known to have lost nothing.
        var isComparable =
            old.Snapshot.GtidKind != GtidKind.None || TimeSpan.FromSeconds(old.Snapshot.UptimeSeconds) > away;
        return isComparable ? ReturnedState.Intact : ReturnedState.Unknown;
    }
}
