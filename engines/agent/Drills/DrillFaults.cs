using Grpc.Core;
using Ham4Db.Agent.Actions;
using Ham4Db.Agent.Fencing;
using Ham4Db.Agent.Hosting;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.Drills;

/// <summary>Applies the fault of a drill to the primary, and undoes it without a manager.</summary>
internal sealed class DrillFaults(
    IdentityCheck identity,
    ServerProcess process,
    WriteLease lease,
    OperationDesk desk,
    TermFile term,
    ActionRunner runner,
    StateStore store,
    IHostApplicationLifetime lifetime,
    TimeProvider time,
    ILogger logger
) : IHostedService
{
    private const uint LongestFaultMilliseconds = 600_000;
    private const int LongestId = 64;

    // A manager's rejoin consists of several actions, and a start must not come between two of them.
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(3);

    private readonly Lock _lock = new();
    private StoredDrill _latest = store.LoadDrill();
    private Task _undoing = Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        _undoing = _latest.IsUndone
            ? Task.CompletedTask
            : UndoAsync(_latest, term.ReadEpoch(), lifetime.ApplicationStopping);
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.WhenAny(_undoing);

    public async Task StrikeAsync(DrillRequest request, CancellationToken cancellationToken)
    {
        if (
            request
                is not {
                    DrillId.Length: > 0 and <= LongestId,
                    DurationMs: > 0 and <= LongestFaultMilliseconds,
                    Member.HasStartedAtUnixUs: true
                }
            || !request.DrillId.All(char.IsAsciiLetterOrDigit)
        )
        {
            throw new RpcException(
                new(
                    StatusCode.InvalidArgument,
                    "A drill needs an ID of letters and digits, the start time of the server, and a duration of at most 10 minutes."
                )
            );
        }

        var meant = process.Identify();
        var problem = await identity.FindProblemAsync(request.Member, cancellationToken);
        lock (_lock)
        {
            if (request.DrillId == _latest.Id)
            {
                return;
            }

            if ((problem ?? WhyNot(request, meant)) is { } reason)
            {
                throw new RpcException(new(StatusCode.FailedPrecondition, $"{reason} Nothing was changed."));
            }

            Strike(request, meant);
        }
    }

    private string? WhyNot(DrillRequest request, string meant)
    {
        if (!_latest.IsUndone || desk.RunningId.Length > 0 || request.Epoch < desk.State.Epoch)
        {
            return "Another drill, recovery or operation is working on this server.";
        }

        // A request that arrives after a switchover must not hit a replica.
        var isPrimary = lease is { IsRequired: true, IsGranted: true, Holds: true, State.IsSuspended: false };
        return isPrimary && process.Identify() == meant && process.MaySignal(process.Read().Process.Pid)
            ? null
            : "The server is not a primary that holds the write lease.";
    }

    private void Strike(DrillRequest request, string meant)
    {
        var drill = new StoredDrill(request.DrillId, meant, request.DurationMs, IsUndone: false);
        store.SaveDrill(drill);
        _latest = drill;
        var pid = process.Read().Process.Pid;
        if (request.Isolate)
        {
            process.Suspend(pid);
        }
        else
        {
            process.Kill(pid);
        }

        Log.DrillBegun(logger, drill.Id, request.Isolate ? "suspended" : "killed");
        _undoing = UndoAsync(drill, request.Epoch, lifetime.ApplicationStopping);
    }

    private async Task UndoAsync(StoredDrill drill, ulong epoch, CancellationToken stopping)
    {
        var started = time.GetTimestamp();
        var isUndone = false;
        var wasDisputed = false;
        while (!isUndone)
        {
            var ended = desk.Ended;
            await Task.Delay(Pause, time, stopping);

            // Managers that grant the lease again have given up their failover. A short one shows only in the epoch.
            // With a replica missing, they may not even begin one.
            var lacksWitness = lease.Confirmations < lease.State.Witnesses.Count;
            var isGivenUp = (wasDisputed || lacksWitness) && lease.IsUndisputed;
            wasDisputed |= !lease.IsUndisputed || term.ReadEpoch() > epoch;
            var isDue = isGivenUp || time.GetElapsedTime(started).TotalMilliseconds >= drill.DurationMilliseconds;
            var isIdle = desk.RunningId.Length == 0 && desk.Ended == ended;
            isUndone = await TryUndoAsync(drill, isDue && isIdle, stopping);
        }
    }

    private async Task<bool> TryUndoAsync(StoredDrill drill, bool mayAct, CancellationToken stopping)
    {
        try
        {
            var server = process.Read().Process;
            var isRunning = server.Alive && (server.State != "T" || process.Identify() != drill.Process);
            if (
                !isRunning && !(mayAct && (server.Alive ? TryResume(server.Pid) : await TryStartAsync(drill, stopping)))
            )
            {
                return false;
            }

            var undone = drill with { IsUndone = true };
            store.SaveDrill(undone);
            _latest = undone;
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Log.DrillNotUndone(logger, drill.Id, e.Message);
            return false;
        }
    }

    // Without the lease, the server may have a successor, and LeaseGuard decides whether it runs again.
    private bool TryResume(int pid)
    {
        if (!lease.Holds || lease.IsReplaced || lease.State.IsSuspended)
        {
            return false;
        }

        process.Resume(pid);
        return true;
    }

    // A server of a protected cluster cannot acknowledge a commit after a start, whatever has happened meanwhile.
    private async Task<bool> TryStartAsync(StoredDrill drill, CancellationToken stopping)
    {
        var start = new ActRequest
        {
            OperationId = $"{drill.Id}-undo",
            Action = Protocol.Action.Start,
            Epoch = desk.State.Epoch,
            Reason = $"the end of drill {drill.Id}",
            WaitMs = RequestCheck.LongestWaitMs,
        };
        try
        {
            return (await runner.ActAsync(start, caller: "", stopping)).Status != OperationStatus.OperationRunning;
        }
        catch (RpcException e)
        {
            // Any other refusal means that a manager has fenced the server or is rebuilding it, and will start it.
            Log.DrillNotUndone(logger, drill.Id, e.Status.Detail);
            return e.StatusCode != StatusCode.Aborted;
        }
    }
}
