using Ham4Db.Core.Gtid;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>
/// Notices an old primary that returns intact before its successor is promoted. It then keeps its role, because it can
/// accept writes immediately and has every transaction.
/// </summary>
public sealed class OldPrimaryReturn(
    EngineRegistry engines,
    AgentDirectory agents,
    TopologyReader reader,
    RecoveryTimeline timeline,
    TimeProvider time,
    ThisProcess process
)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    /// <summary>Completes when the old primary is back intact, and is canceled otherwise.</summary>
    public async Task WaitAsync(RecoveryStepInput input, CancellationToken cancellationToken)
    {
        var old = input.Plan!.OldPrimary;
        while (true)
        {
            await Task.Delay(Interval, time, cancellationToken);
            var answer = await engines.For(old).PingAsync(old, FailoverTimeouts.Probe, cancellationToken);
            if (answer.IsWritable is null)
            {
                continue;
            }

            var state = await ExamineAsync(input, cancellationToken);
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
        await agents.LoadForAsync([old]);
        var timeout = ProbeTimeouts.Patience(process, seenBy, FailoverTimeouts.DeadPrimary);
        var answer = await engines.For(old).PingAsync(old, timeout, cancellationToken);

        // A login takes longer than a ping, so a short timeout proves nothing about a server that may be back.
        var mayBeBack =
            answer.Failure?.Kind == ProbeFailureKind.Timeout
            && timeout < ProbeTimeouts.Patient
            && (request.Outage is { IsProcessDown: true } || await HasRespondedAsync(request, cancellationToken));
        return mayBeBack ? await engines.For(old).PingAsync(old, ProbeTimeouts.Patient, cancellationToken) : answer;
    }

    /// <summary>Compares the old primary with its replicas.</summary>
    public async Task<ReturnedState> ExamineAsync(RecoveryStepInput input, CancellationToken cancellationToken)
    {
        var topology = await reader.ProbeAsync(
            input.Ticket.ClusterId,
            FailoverTimeouts.Probe,
            dead: null,
            cancellationToken
        );
        if (topology.Members.GetValueOrDefault(input.Plan!.OldPrimary) is not { IsLastCheckValid: true } old)
        {
            return ReturnedState.Unknown;
        }

        if (OlderState.HasLostTransactions(topology, old, input.Request.Process))
        {
            return ReturnedState.Outdated;
        }

        // A MariaDB primary always has GTIDs, but a replica that does not use them reports only what it has applied.
        var read = topology
            .ReplicasOf(old.Key)
            .Select(replica => replica.Snapshot.Replication)
            .Where(status => status is { UsesGtid: false, UsesWal: false })
            .Select(status => status!.Read)
            .ToList();
        if (read.Count == 0)
        {
            return ReturnedState.Intact;
        }

        var missing = await BinlogComparison.FindMissingAsync(engines.For(old.Key), old.Key, read, cancellationToken);
        return missing switch
        {
            null => ReturnedState.Unknown,
            [] => ReturnedState.Intact,
            _ => ReturnedState.Outdated,
        };
    }

    /// <summary>Why a plan that ruled out a loss no longer does; null if its estimate stands.</summary>
    public async Task<string?> FindDoubtAsync(RecoveryStepInput input, CancellationToken cancellationToken)
    {
        var plan = input.Plan!;
        var returned = await timeline.BegunAsync(input.Ticket, RecoveryTimeline.ReturnedWritable, cancellationToken);
        return returned.Contains(plan.OldPrimary) && plan.Loss.Verdict == LossVerdict.None
            ? $"{plan.OldPrimary} was writable again during the failover: acknowledged transactions may be lost."
            : null;
    }

    /// <summary>Whether the monitor's latest probe of the old primary succeeded.</summary>
    private async Task<bool> HasRespondedAsync(RecoveryRequest request, CancellationToken cancellationToken)
    {
        var topology = await reader.ReadAsync(request.ClusterId, cancellationToken);
        return topology.Members.GetValueOrDefault(request.Primary) is { IsLastCheckValid: true };
    }
}
