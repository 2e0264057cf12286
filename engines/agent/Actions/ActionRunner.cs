using Grpc.Core;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Elections;
using Ham4Db.Agent.Hosting;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Protocol;
using Ham4Db.Agent.Rebuilding;
using Ham4Db.Agent.Restarting;
using Action = Ham4Db.Agent.Protocol.Action;

namespace Ham4Db.Agent.Actions;

/// <summary>Does what is asked, one action at a time, and goes on when the caller does not wait.</summary>
internal sealed class ActionRunner(
    AgentOptions options,
    OperationDesk desk,
    LeaseTable leases,
    IDatabase database,
    RebuildActions rebuild,
    IdentityCheck identity,
    RestartGate restarts,
    PauseFile pause,
    VoterFile voter,
    VoterHost votes,
    ILogger logger,
    IHostApplicationLifetime lifetime,
    TimeProvider time
)
{
    private readonly Lock _lock = new();
    private (ActRequest Request, TaskCompletionSource Cancel)? _latest;

    /// <exception cref="RpcException">It is refused; nothing has been done.</exception>
    public async Task<Operation> ActAsync(ActRequest request, string caller, CancellationToken cancellationToken)
    {
        if ((RequestCheck.Check(request) ?? CheckState(request) ?? CheckEngine(request)) is { } refusal)
        {
            throw Refuse(request, caller, refusal);
        }
        var cancel = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var (known, taken) = await BeginAsync(request, cancel, cancellationToken);
        if (taken is not null)
        {
            throw Refuse(request, caller, taken);
        }
        if (known is not null && known.Status != OperationStatus.OperationRunning)
        {
            return known;
        }
        var work = known is null ? RunAsync(request, caller, cancel.Task) : UntilEndedAsync(request.OperationId);
        if (request.WaitMs > 0)
        {
            await Task.WhenAny(work, Task.Delay(TimeSpan.FromMilliseconds(request.WaitMs), time, cancellationToken));
        }
        return desk.Get(request.OperationId)!;
    }

    private async Task<(Operation? Known, Refusal? Refusal)> BeginAsync(
        ActRequest request,
        TaskCompletionSource cancel,
        CancellationToken cancellationToken
    )
    {
        while (true)
        {
            string awaited;
            lock (_lock)
            {
                var begun = desk.Begin(request);
                if (begun is (null, null))
                {
                    _latest = (request, cancel);
                }

                var isBusy = begun.Refusal?.Status == StatusCode.Aborted;
                if (!isBusy || _latest is not { } running || !Precedence.Waits(request, running.Request))
                {
                    return begun;
                }

                if (Precedence.Cancels(request, running.Request))
                {
                    running.Cancel.TrySetResult();
                }
                awaited = running.Request.OperationId;
            }

            await UntilEndedAsync(awaited).WaitAsync(cancellationToken);
        }
    }

    private static ActRequest WithoutRewind(ActRequest request) => new(request) { BuildMode = BuildMode.BuildFull };

    private static bool ChangesRole(Action action) =>
        action
            is Action.Fence
                or Action.Demote
                or Action.Hold
                or Action.Resume
                or Action.Failover
                or Action.Switchover
                or Action.SetRole;

    private static RpcException Rpc(Refusal refusal) => new(new Status(refusal.Status, refusal.Message));

    private RpcException Refuse(ActRequest request, string caller, Refusal refusal)
    {
        Log.Refused(logger, request.Action, request.OperationId, caller, refusal.Message);
        return Rpc(refusal);
    }

    private Refusal? CheckEngine(ActRequest request) =>
        RebuildActions.Handles(request) ? RebuildActions.Check(request)
        : database.CanFence && request.Action is Action.Fence or Action.Unfence ? null
        : database.Check(request);

    private Refusal? CheckState(ActRequest request)
    {
        // Its answer is on disk: the state has changed since.
        if (desk.Get(request.OperationId) is { Status: not OperationStatus.OperationInterrupted })
        {
            return null;
        }
        if (pause.IsActive)
        {
            return new(StatusCode.FailedPrecondition, PauseFile.Reason);
        }

        // A manager restarts openGauss with a role, which the agent then replaces by that of the elections.
        var isRestart = request.Action == Action.SetRole && options.Database.Engine == Engine.Opengauss;
        if (voter.IsEnrolled && ChangesRole(request.Action) && !isRestart)
        {
            return new(
                StatusCode.FailedPrecondition,
                "The agents of this cluster elect its primary, and only they change a server's role."
            );
        }

        if (request.LeaseId.Length > 0 && !leases.Lasts(request.LeaseId))
        {
            return new(StatusCode.FailedPrecondition, LeaseTable.RunOut);
        }
        var state = desk.State;
        if (
            state.HalfBuiltBy is { } id
            && request.Action is Action.Start or Action.Restart or Action.SetRole or Action.Resume
        )
        {
            return new(
                StatusCode.FailedPrecondition,
                $"Cannot start: build {id} did not finish, so the data directory is incomplete. Run the build again."
            );
        }
        // Without a role a folder starts as whatever it was.
        if (
            state.FenceReason is { } reason
            && (
                request.Action is Action.Failover or Action.Switchover or Action.Restart or Action.SetWritable
                || request is { Action: Action.Resume, Role: Role.Primary }
                || (
                    request.Action is Action.Start or Action.SetRole
                    && request.Role is not (Role.Standby or Role.CascadeStandby)
                )
            )
        )
        {
            return new(
                StatusCode.FailedPrecondition,
                $"The instance is fenced ({reason}). Start or rebuild it as a standby, or unfence it first."
            );
        }
        return null;
    }

    private async Task UntilEndedAsync(string id)
    {
        while (desk.Get(id) is { Status: OperationStatus.OperationRunning } operation)
        {
            await desk.NextChangeAsync(id, operation.Revision, lifetime.ApplicationStopping);
        }
    }

    private async Task RunAsync(ActRequest request, string caller, Task canceled)
    {
        Log.Begun(logger, request.Action, request.OperationId, caller, request.Reason);
        try
        {
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(lifetime.ApplicationStopping);
            var work = Task.Run(() => AdmitAndDoAsync(request, stop.Token), stop.Token);
            await Task.WhenAny(work, canceled);
            if (canceled.IsCompleted)
            {
                await stop.CancelAsync();
            }
            await work;
            desk.End(request.OperationId, OperationStatus.OperationSucceeded, "done");
            Log.Succeeded(logger, request.Action, request.OperationId);
        }
        catch (OperationCanceledException) when (canceled.IsCompleted)
        {
            const string Message = "A more urgent action canceled it.";
            desk.End(request.OperationId, OperationStatus.OperationFailed, Message);
            Log.Failed(logger, request.Action, request.OperationId, Message);
        }
        catch (OperationCanceledException)
        {
            // The agent ends; the next one finds it on disk as interrupted.
        }
        catch (IOException e) when (request.Action == Action.Install && !desk.CanRecord())
        {
            // The server may be stopped, and an undo needs the journal too. The manager repeats the request, as after a crash.
            desk.End(request.OperationId, OperationStatus.OperationInterrupted, e.Message);
            Log.Failed(logger, request.Action, request.OperationId, e.Message);
        }
        catch (Exception e) when (e is ActionFailedException or IOException or UnauthorizedAccessException)
        {
            desk.End(
                request.OperationId,
                OperationStatus.OperationFailed,
                e.Message,
                e is ActionFailedException { MayStillHappen: true }
            );
            Log.Failed(logger, request.Action, request.OperationId, e.Message);
        }
        catch (Exception e)
        {
            // An operation without an end would keep all others out.
            desk.End(request.OperationId, OperationStatus.OperationFailed, $"{e.GetType().Name}: {e.Message}");
            Log.Broken(logger, request.Action, request.OperationId, e);
        }
    }

    private bool IsResuming(ActRequest request) =>
        desk.State.HalfBuiltBy == request.OperationId || rebuild.HasBegunInstalling(request);

    // The identity is checked first, because the seal before a replacement may restart the server.
    private async Task AdmitAndDoAsync(ActRequest request, CancellationToken stopping)
    {
        await restarts.AdmitAsync(request, stopping);

        // Every action that replaces data passes here. One that resumes has passed before, and has changed the directory since.
        if (request.Action is Action.Build or Action.Copy or Action.Install && !IsResuming(request))
        {
            await identity.EnsureAsync(request.Rebuild?.Member, stopping);
        }

        await (
            request.Action is Action.Install or Action.Build
                ? votes.ReplaceDataAsync(mayRewind => DoAsync(mayRewind ? request : WithoutRewind(request), stopping))
                : DoAsync(request, stopping)
        );
    }

    private async Task DoAsync(ActRequest request, CancellationToken stopping)
    {
        var progress = new OperationProgress(desk, request.OperationId, logger);
        switch (request.Action)
        {
            case var _ when RebuildActions.Handles(request):
                await rebuild.RunAsync(request, progress, stopping);
                break;
            case Action.Resume:
                desk.Withdraw(request.Order);
                await database.ActAsync(request, progress, stopping);
                break;
            case Action.Fence when request.Role == Role.Standby && database.CanDemote:
                await database.ActAsync(request, progress, stopping);
                break;
            case Action.Fence:
                // Kept first: should the agent end now, the next one stops the database.
                desk.SetFence(request.Reason.Length > 0 ? request.Reason : $"operation {request.OperationId}");
                await database.StopHardAsync(stopping);
                break;
            case Action.Unfence:
                desk.SetFence(null);
                if (database.CanDemote)
                {
                    await database.ActAsync(request, progress, stopping);
                }
                break;
            default:
                await database.ActAsync(request, progress, stopping);
                if (request.Action == Action.Build)
                {
                    desk.SetFence(null);
                }
                break;
        }
    }
}
