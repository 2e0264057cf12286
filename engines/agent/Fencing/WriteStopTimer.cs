using Grpc.Core;
using Ham4Db.Agent.Actions;
using Ham4Db.Agent.Hosting;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.Fencing;

/// <summary>Reopens a primary whose switchover has neither been undone nor reached its promotion in time.</summary>
/// <remarks>
/// A manager promotes only after it has canceled the timer, and an expired timer cannot be canceled, so never both
/// happen. A ticket is a reading of this agent's clock, which exposes late and repeated requests.
/// </remarks>
internal sealed class WriteStopTimer(
    IDatabase database,
    ServerProcess process,
    WriteLease lease,
    OperationDesk desk,
    TermFile term,
    ActionRunner runner,
    IHostApplicationLifetime lifetime,
    TimeProvider time,
    ILogger logger
)
{
    private const uint LongestLimitMilliseconds = 3_600_000;

    // The managers allow for this much delay of a start, and again of an expiry.
    private static readonly TimeSpan Lateness = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly long _createdAt = time.GetTimestamp();
    private long _latestTicket = long.MinValue;
    private WriteStopRequest? _running;
    private long _runningSince;
    private string _server = "";
    private string _expiredOrder = "";
    private bool _isReopening;

    /// <exception cref="RpcException">The request is refused.</exception>
    public WriteStopTicket Apply(WriteStopRequest request)
    {
        if (request.Step == WriteStopStep.WriteStopTicket)
        {
            return new() { Ticket = time.GetTimestamp() };
        }

        lock (_lock)
        {
            if (Check(request) is var (code, message))
            {
                throw new RpcException(new Status(code, message));
            }

            if (request.Step == WriteStopStep.WriteStopCancel)
            {
                _running = null;
            }
            else if (request.Ticket > _latestTicket)
            {
                // An extension keeps the process of the first start, or it would hide a restart.
                _server = _running?.Order == request.Order ? _server : process.Identify();
                _running = request;
                _runningSince = time.GetTimestamp();
                _ = ExpireAsync(request, _server, lifetime.ApplicationStopping);
            }

            _latestTicket = request.Ticket;
            return new() { Ticket = request.Ticket };
        }
    }

    /// <summary>Refuses a shutdown that has waited in a hung agent, because a manager may have reopened the server.</summary>
    public void EnsureTimely(ActRequest request)
    {
        var isNewShutdown = request.Action == Protocol.Action.Demote && desk.Get(request.OperationId) is null;
        lock (_lock)
        {
            if (
                isNewShutdown
                && _running is { } timer
                && timer.Order == request.Order
                && time.GetElapsedTime(_runningSince).TotalMilliseconds > timer.LimitMs
            )
            {
                throw new RpcException(
                    new(StatusCode.FailedPrecondition, "The request is late, or the agent has restarted.")
                );
            }
        }
    }

    private Refusal? Check(WriteStopRequest request)
    {
        var isStart = request.Step == WriteStopStep.WriteStopStart;
        var hasLimit = request.LimitMs is > 0 and <= LongestLimitMilliseconds;
        if (!Enum.IsDefined(request.Step) || !RequestCheck.IsId(request.Order) || (isStart && !hasLimit))
        {
            return new(
                StatusCode.InvalidArgument,
                "A write stop needs a known step, an order and a limit of at most an hour."
            );
        }

        if (request.Order == _expiredOrder || _isReopening)
        {
            return new(
                StatusCode.FailedPrecondition,
                "The write stop has lasted too long, and the agent has ended it."
            );
        }

        // A previous process of this agent may have reopened the server.
        var isOwn = request.Ticket >= Math.Max(_createdAt, _latestTicket) && request.Ticket <= time.GetTimestamp();
        return isOwn && !(isStart && time.GetElapsedTime(request.Ticket) > Lateness)
            ? null
            : new(StatusCode.FailedPrecondition, "The request is late, or the agent has restarted.");
    }

    private async Task ExpireAsync(WriteStopRequest request, string server, CancellationToken stopping)
    {
        var started = time.GetTimestamp();
        var limit = TimeSpan.FromMilliseconds(request.LimitMs);
        await Task.Delay(limit, time, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_lock)
        {
            var isTimely = time.GetElapsedTime(started) < limit + Lateness;
            if (!ReferenceEquals(_running, request) || !isTimely || stopping.IsCancellationRequested)
            {
                return;
            }

            _expiredOrder = request.Order;
            _isReopening = true;
        }

        try
        {
            await ReopenAsync(request, server, stopping);
            Log.WriteStopEnded(logger, request.Order);
        }
        catch (Exception exception)
        {
            // Nothing awaits this task, and a manager undoes the switchover in any case.
            Log.WriteStopNotEnded(logger, request.Order, exception.Message);
        }
        finally
        {
            _isReopening = false;
        }
    }

    private async Task ReopenAsync(WriteStopRequest request, string server, CancellationToken stopping)
    {
        if (lease.IsReplaced || Math.Max(desk.State.Epoch, term.ReadEpoch()) > request.Epoch)
        {
            throw new ActionFailedException("A newer recovery or operation has taken over.");
        }

        if (database.CanDemote)
        {
            await ResumeAsync(request, stopping);
        }
        else if (process.Identify() != server)
        {
            throw new ActionFailedException("The server has restarted, so its commits may not wait for a replica.");
        }

        await database.AllowWritesAsync(stopping);
    }

    private async Task ResumeAsync(WriteStopRequest request, CancellationToken stopping)
    {
        var resume = new ActRequest
        {
            OperationId = $"write-stop-{request.Ticket:x}",
            Action = Protocol.Action.Resume,
            Role = Role.Primary,
            Order = request.Order,
            Epoch = request.Epoch,
            Reason = $"the end of the write stop of {request.Order}",
            WaitMs = RequestCheck.LongestWaitMs,
        };
        var operation = await runner.ActAsync(resume, caller: "", stopping);
        if (operation.Status != OperationStatus.OperationSucceeded)
        {
            throw new ActionFailedException(operation.Message);
        }
    }
}
