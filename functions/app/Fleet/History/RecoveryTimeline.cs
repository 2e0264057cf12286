using System.Collections.Concurrent;
using Ham4Db.Core.Operations;
using Ham4Db.Core.Ports;
using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>Records the steps of a recovery with start, end and result.</summary>
public sealed class RecoveryTimeline(FleetStore store, ServiceMetrics metrics, TimeProvider time)
{
    /// <summary>The step that makes an old primary read-only.</summary>
    public const string Fence = "fence-old-primary";

    /// <summary>The step that records that a fence, which was not confirmed at the time, is confirmed now.</summary>
    public const string ConfirmFence = "confirm-fence";

    /// <summary>The step that records that an old primary, which counted as fenced, was seen writable.</summary>
    public const string ReturnedWritable = "returned-writable";

    /// <summary>The step that stops a replica receiving from the old primary.</summary>
    public const string StopReceiver = "stop-receiver";

    /// <summary>The step that keeps a replica from acknowledging the commits of a silent candidate.</summary>
    public const string CutOff = "cut-off-candidate";

    /// <summary>The step that takes the role from a healthy primary.</summary>
    public const string Demote = "demote-old-primary";

    /// <summary>The step that makes the candidate the primary.</summary>
    public const string Promote = "promote";

    /// <summary>The step that points a replica at another source.</summary>
    public const string Repoint = "repoint";

    /// <summary>The step that points a replica, which missed a change of the primary, at the new one.</summary>
    public const string RejoinReplica = "rejoin-replica";

    /// <summary>The step that makes a former primary a replica.</summary>
    public const string RejoinOldPrimary = "rejoin-old-primary";

    /// <summary>The step in which a candidate fetches from a sibling what it lacks.</summary>
    public const string CatchUp = "catch-up";

    /// <summary>The step in which a candidate applies what it has received.</summary>
    public const string WaitForApply = "wait-for-apply";

    /// <summary>The step that starts a replica again after its recovery was aborted.</summary>
    public const string Restart = "restart-replication";

    /// <summary>The step that makes the old primary of an aborted failover writable again.</summary>
    public const string Unfence = "unfence-old-primary";

    /// <summary>The step that makes the old primary of an aborted switchover writable again.</summary>
    public const string UndoDemotion = "undo-demotion";

    private static readonly TimeSpan BriefWait = TimeSpan.FromMilliseconds(200);

    private readonly ConcurrentDictionary<string, bool> _hurried = new(StringComparer.Ordinal);

    /// <summary>
    /// Lets the steps of a switchover run even if the store does not take their records. Its promotion must be on
    /// record, because any later manager concludes from that what may have followed.
    /// </summary>
    public void BeginHurry(EpochTicket ticket) => _hurried[ticket.Uid] = true;

    /// <summary>Makes steps wait for their records again.</summary>
    public void EndHurry(EpochTicket ticket) => _hurried.TryRemove(ticket.Uid, out _);

    /// <summary>The targets of the steps of a kind that a recovery has begun, also in a process that has died.</summary>
    public async Task<IReadOnlySet<InstanceKey>> BegunAsync(
        EpochTicket ticket,
        string step,
        CancellationToken cancellationToken
    ) =>
        (await store.Steps.ListAsync(ticket.Uid, cancellationToken))
            .Where(s => s.Step == step && s.Target is not null)
            .Select(s => s.Target!.Value)
            .ToHashSet();

    /// <summary>Records where the candidate of a recovery without GTIDs stands.</summary>
    public Task RecordPlaceAsync(EpochTicket ticket, PositionEquivalence place, CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        var message =
            $"{place.Second} has executed the log of {place.First} up to {place.FirstPosition} and is at {place.SecondPosition} in its own binary log.";
        return store.Steps.SaveAsync(
            new RecoveryStepRecord(ticket.Uid, "fix-position", place.Second, message, now, now, Error: "")
            {
                Place = place,
            },
            cancellationToken
        );
    }

    /// <summary>Records a step that has ended, and whose error stops nothing.</summary>
    public Task RecordAsync(
        EpochTicket ticket,
        string step,
        InstanceKey target,
        string message,
        string error,
        DateTimeOffset? startedAt = null
    )
    {
        var now = time.GetUtcNow();
        return store.Steps.SaveAsync(
            new RecoveryStepRecord(ticket.Uid, step, target, message, startedAt ?? now, now, error),
            CancellationToken.None
        );
    }

    /// <summary>Runs a step and records it; what it throws is recorded and thrown on.</summary>
    public async Task StepAsync(
        EpochTicket ticket,
        string step,
        InstanceKey? target,
        string message,
        Func<Task> run,
        CancellationToken cancellationToken
    )
    {
        var record = new RecoveryStepRecord(
            ticket.Uid,
            step,
            target,
            message,
            time.GetUtcNow(),
            EndedAt: null,
            Error: ""
        );
        // A stalled store ignores the token, and a write stop must end at its deadline.
        var beginning = store.Steps.SaveAsync(record, cancellationToken);
        await (_hurried.ContainsKey(ticket.Uid) ? WaitBrieflyAsync(beginning) : beginning.WaitAsync(cancellationToken));
        try
        {
            await run();
            record = record with { EndedAt = time.GetUtcNow() };
        }
        catch (Exception exception)
        {
            record = record with
            {
                EndedAt = time.GetUtcNow(),
                Error = exception.Message,
                MayHaveHappened =
                    exception
                        is not RecoveryStoppedException
                            and not InstanceOperationException { MayStillHappen: false },
            };
            throw;
        }
        finally
        {
            metrics.Stepped(step, record.HasSucceeded(), (record.EndedAt ?? record.StartedAt) - record.StartedAt);
            await (
                _hurried.ContainsKey(ticket.Uid)
                    ? WaitBrieflyAsync(SaveAfterAsync(beginning, record))
                    : SaveEndAsync(record, cancellationToken)
            );
        }
    }

    private async Task WaitBrieflyAsync(Task saving)
    {
        try
        {
            await saving.WaitAsync(BriefWait, time);
        }
        catch (Exception exception) when (exception is TimeoutException or StoreUnavailableException)
        {
            // The step goes on. The end of the recovery closes a record that was left open.
        }
    }

    private async Task SaveAfterAsync(Task beginning, RecoveryStepRecord record)
    {
        await beginning.ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext
        );
        await store.Steps.SaveAsync(record, CancellationToken.None);
    }

    private async Task SaveEndAsync(RecoveryStepRecord record, CancellationToken cancellationToken)
    {
        try
        {
            await store.Steps.SaveAsync(record, CancellationToken.None).WaitAsync(cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The write goes on, and the caller learns of the cancellation from its next step.
        }
    }
}
