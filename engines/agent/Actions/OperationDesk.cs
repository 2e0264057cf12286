using System.Security.Cryptography;
using System.Text.Json;
using Google.Protobuf;
using Grpc.Core;
using Ham4Db.Agent.Commands;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.Actions;

/// <summary>
/// Every operation of this agent, running and past, with the epoch, the fence and the state of the data folder:
/// in memory and, before anything depends on it, on disk. Only urgent actions go on without the disk.
/// </summary>
internal sealed class OperationDesk
{
    /// <summary>The reason with which earlier releases fenced a restored primary. Their stored state has this text.</summary>
    public const string RestoredReason = "its data was restored from a backup";

    private readonly Lock _lock = new();
    private readonly StateStore _store;
    private readonly TimeProvider _time;
    private readonly Dictionary<string, TaskCompletionSource> _changes = new(StringComparer.Ordinal);
    private readonly Dictionary<string, StoredOperation> _unsavedEnds = new(StringComparer.Ordinal);
    private StoredState _state;
    private Operation? _running;
    private string _runningRequest = "";
    private bool _isStateUnsaved;

    /// <summary>Ends what a former agent left running, and marks it as interrupted.</summary>
    public OperationDesk(StateStore store, TimeProvider time)
    {
        _store = store;
        _time = time;
        _state = store.LoadState();
        foreach (var stored in store.LoadOperations())
        {
            var operation = Operation.Parser.ParseJson(stored.Operation);
            if (operation.Status != OperationStatus.OperationRunning)
            {
                continue;
            }
            if (stored.WorkerPid > 0)
            {
                ProcessTable.Kill(stored.WorkerPid, stored.WorkerStart);
            }
            operation.Status = OperationStatus.OperationInterrupted;
            operation.Message = $"Interrupted because the agent stopped. Last step: {operation.Message}";
            operation.EndedAtUnixMs = Now;
            operation.Revision++;
            SaveEnd(
                operation.OperationId,
                stored with
                {
                    Operation = JsonFormatter.Default.Format(operation),
                    WorkerPid = 0,
                }
            );
        }

        Trim();
        Rehearse();
    }

    public StoredState State
    {
        get
        {
            lock (_lock)
            {
                return _state;
            }
        }
    }

    /// <summary>Of the operation under way; empty for none.</summary>
    public string RunningId
    {
        get
        {
            lock (_lock)
            {
                return _running?.OperationId ?? "";
            }
        }
    }

    /// <summary>Id of the failover or switchover under way; empty for none.</summary>
    public string PromotionId
    {
        get
        {
            lock (_lock)
            {
                return _running is { Action: Protocol.Action.Failover or Protocol.Action.Switchover }
                    ? _running.OperationId
                    : "";
            }
        }
    }

    /// <summary>How many operations have ended since the agent started.</summary>
    public int Ended { get; private set; }

    /// <summary>How many operations have begun that may change which source a standby connects to.</summary>
    public int Redirections { get; private set; }

    private long Now => _time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Forgets the oldest operations. A manager retries a start indefinitely, so failed starts go first.</summary>
    public void Trim() =>
        _store.Trim(
            expendable: _store
                .LoadOperations()
                .Select(stored => Operation.Parser.ParseJson(stored.Operation))
                .Where(operation =>
                    operation is { Action: Protocol.Action.Start, Status: OperationStatus.OperationFailed }
                )
                .Select(operation => operation.OperationId)
        );

    /// <summary>Takes a request, if it may be begun now.</summary>
    /// <returns>Whether the caller must do it now, or what became of it already.</returns>
    public (Operation? Known, Refusal? Refusal) Begin(ActRequest request)
    {
        try
        {
            return Admit(request);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return (
                null,
                new(StatusCode.FailedPrecondition, $"The agent cannot write its state directory: {e.Message}")
            );
        }
    }

    private (Operation? Known, Refusal? Refusal) Admit(ActRequest request)
    {
        lock (_lock)
        {
            var digest = Digest(request);
            var found = Find(request.OperationId);
            if (found is { } known)
            {
                if (known.Request != digest)
                {
                    return (
                        null,
                        new(
                            StatusCode.AlreadyExists,
                            $"'operation_id' {request.OperationId} was already used for another request. Use a new id."
                        )
                    );
                }
                // Told again, not done again, whatever the epoch is now.
                if (known.Operation.Status != OperationStatus.OperationInterrupted)
                {
                    return (known.Operation, null);
                }
            }

            if (request.Epoch < _state.Epoch)
            {
                return (
                    null,
                    new(
                        StatusCode.FailedPrecondition,
                        $"'epoch' is {request.Epoch}, older than {_state.Epoch}: a newer recovery or operation has taken over."
                    )
                );
            }
            if (
                request.Action is Protocol.Action.Demote or Protocol.Action.Hold
                && request.Order == _state.WithdrawnOrder
            )
            {
                return (null, new(StatusCode.FailedPrecondition, $"The demotion of order {request.Order} was undone."));
            }
            if (_running is not null)
            {
                return (
                    null,
                    new(
                        StatusCode.Aborted,
                        $"Operation {_running.OperationId} ({_running.Action}) is still running. Retry when it has finished."
                    )
                );
            }
            if (request.Epoch > _state.Epoch)
            {
                Save(_state with { Epoch = request.Epoch }, IsUrgent(request.Action));
            }
            var operation = new Operation
            {
                OperationId = request.OperationId,
                Action = request.Action,
                Status = OperationStatus.OperationRunning,
                Message = "begun",
                StartedAtUnixMs = Now,
                Epoch = request.Epoch,
                Revision = (found?.Operation.Revision ?? 0) + 1,
            };

            // If the write fails, the operation never runs, so it must not block the others.
            Save(operation, digest, workerPid: 0);
            _running = operation;
            _runningRequest = digest;
            Redirections += KeepsSource(request) ? 0 : 1;
            return (null, null);
        }
    }

    public void Say(string id, string message, int? percent)
    {
        lock (_lock)
        {
            if (_running?.OperationId != id)
            {
                return;
            }
            _running.Message = message;
            if (percent is { } value)
            {
                _running.Percent = value;
            }
            Change();
        }
    }

    /// <summary>The process that works for it now; on disk, so that another agent can end it.</summary>
    public void Works(string id, int pid)
    {
        lock (_lock)
        {
            if (_running?.OperationId == id)
            {
                Save(_running, _runningRequest, pid);
            }
        }
    }

    public void Warn(string id, string message)
    {
        lock (_lock)
        {
            if (_running?.OperationId == id)
            {
                _running.Warnings.Add(message);
                Change();
            }
        }
    }

    public void SetExport(string id, ExportResult export)
    {
        lock (_lock)
        {
            if (_running?.OperationId == id)
            {
                _running.Export = export;
            }
        }
    }

    public void SetWalEnd(string id, WalEnd end)
    {
        lock (_lock)
        {
            if (_running?.OperationId == id)
            {
                _running.WalEnd = end;
            }
        }
    }

    /// <summary>Refuses any further demotion for an order.</summary>
    public void Withdraw(string order)
    {
        lock (_lock)
        {
            Save(_state with { WithdrawnOrder = order }, isUrgent: true);
        }
    }

    public void SetHalfBuilt(string? id)
    {
        lock (_lock)
        {
            if (_state.HalfBuiltBy != id)
            {
                Save(_state with { HalfBuiltBy = id }, isUrgent: false);
            }
        }
    }

    /// <summary>Fences (with a reason) or takes the fence away (null).</summary>
    public void SetFence(string? reason)
    {
        lock (_lock)
        {
            // The fence of a failover must not hide that the data was restored.
            var hidesRestore = reason is not null && _state.FenceReason == RestoredReason;
            if (_state.FenceReason != reason && !hidesRestore)
            {
                Save(_state with { FenceReason = reason }, isUrgent: true);
            }
        }
    }

    public bool CanRecord() => _store.TryWrite();

    /// <summary>Writes the state again if a full disk has kept it in memory only.</summary>
    public void Flush()
    {
        lock (_lock)
        {
            if (_isStateUnsaved)
            {
                Save(_state, isUrgent: true);
            }
        }
    }

    public void End(string id, OperationStatus status, string message, bool mayStillHappen = false)
    {
        lock (_lock)
        {
            if (_running?.OperationId != id)
            {
                return;
            }
            _running.Status = status;
            _running.MayStillHappen = mayStillHappen;
            _running.Message = message;
            _running.EndedAtUnixMs = Now;
            Change();
            SaveEnd(id, new(JsonFormatter.Default.Format(_running), _runningRequest, 0, 0));
            _running = null;
            Ended++;
        }
    }

    /// <returns>A copy; null for an id that is not known.</returns>
    public Operation? Get(string id)
    {
        lock (_lock)
        {
            return Find(id)?.Operation.Clone();
        }
    }

    /// <summary>Completes at the next change of the operation under way.</summary>
    public Task NextChangeAsync(string id, uint afterRevision, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            if (_running?.OperationId != id || _running.Revision > afterRevision)
            {
                return Task.CompletedTask;
            }
            if (!_changes.TryGetValue(id, out var change))
            {
                _changes[id] = change = new(TaskCreationOptions.RunContinuationsAsynchronously);
            }
            return change.Task.WaitAsync(cancellationToken);
        }
    }

    // An agent's first action is most often a failover, which should not wait for serializers to be made.
    private static void Rehearse()
    {
        var request = new ActRequest { OperationId = "rehearsal", Action = Protocol.Action.Failover };
        var text = JsonFormatter.Default.Format(
            new Operation
            {
                Action = request.Action,
                Status = OperationStatus.OperationRunning,
                Epoch = 1,
                StartedAtUnixMs = 1,
                Revision = 1,
            }
        );
        var stored = JsonSerializer.Serialize(
            new StoredOperation(text, Digest(request), 0, 0),
            StoredJson.Default.StoredOperation
        );
        _ = Operation.Parser.ParseJson(
            JsonSerializer.Deserialize(stored, StoredJson.Default.StoredOperation)!.Operation
        );
        _ = JsonSerializer.Serialize(new StoredState(0, null, null), StoredJson.Default.StoredState);
        _ = RequestCheck.Check(request);
    }

    private (Operation Operation, string Request)? Find(string id)
    {
        if (_running?.OperationId == id)
        {
            return (_running.Clone(), _runningRequest);
        }
        return (_unsavedEnds.GetValueOrDefault(id) ?? _store.LoadOperation(id)) is { } stored
            ? (Operation.Parser.ParseJson(stored.Operation), stored.Request)
            : null;
    }

    // An operation also ends on a full disk. The next agent finds it as interrupted, so it can be repeated.
    private void SaveEnd(string id, StoredOperation ended)
    {
        try
        {
            _store.SaveOperation(id, ended);
            _unsavedEnds.Remove(id);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            _unsavedEnds[id] = ended;
        }
    }

    private void Change()
    {
        _running!.Revision++;
        if (_changes.Remove(_running.OperationId, out var change))
        {
            change.SetResult();
        }
    }

    // These end an outage, bring a member back or free space. If even the reserve fails, a restarted agent has forgotten
    // their epoch, but also the lock that the requests of a recovery need.
    private static bool IsUrgent(Protocol.Action action) =>
        action
            is Protocol.Action.Fence
                or Protocol.Action.Unfence
                or Protocol.Action.Resume
                or Protocol.Action.Failover
                or Protocol.Action.SetConnectionMode
                or Protocol.Action.SetWritable
                or Protocol.Action.Start
                or Protocol.Action.Discard;

    private static bool KeepsSource(ActRequest request) =>
        request
            is { Action: Protocol.Action.Start }
                or { Action: Protocol.Action.SetConnectionMode, ConnectionMode: ConnectionMode.ConnectionPolling };

    private static bool TryWrite(System.Action write, bool isUrgent)
    {
        try
        {
            write();
            return true;
        }
        catch (Exception e) when (isUrgent && e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private void Save(StoredState state, bool isUrgent)
    {
        _isStateUnsaved = !TryWrite(() => _store.SaveState(state), isUrgent);
        _state = state;
    }

    private void Save(Operation operation, string request, int workerPid)
    {
        var workerStart = workerPid > 0 ? ProcessTable.Find(workerPid)?.StartTicks ?? 0 : 0;
        var stored = new StoredOperation(JsonFormatter.Default.Format(operation), request, workerPid, workerStart);
        TryWrite(() => _store.SaveOperation(operation.OperationId, stored), IsUrgent(operation.Action));
    }

    // How long the caller waits and in whose name is no part of what is asked.
    private static string Digest(ActRequest request)
    {
        var asked = request.Clone();
        asked.Rebuild = null;
        (asked.WaitMs, asked.Reason, asked.Epoch, asked.LeaseId) = (0, "", 0, "");
        return Convert.ToHexStringLower(SHA256.HashData(asked.ToByteArray()));
    }
}
