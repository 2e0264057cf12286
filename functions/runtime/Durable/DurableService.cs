using System.Collections.Concurrent;
using System.Globalization;
using System.Threading.Channels;
using DurableTask.Core;
using DurableTask.Core.Common;
using DurableTask.Core.Entities;
using DurableTask.Core.History;
using Ham4Db.Runtime.Hosting;
using Ham4Db.Runtime.Persistence;
using Microsoft.Extensions.Logging;

namespace Ham4Db.Runtime.Durable;

/// <summary>
/// The place where DurableTask.Core keeps its work. One process owns the store, so that there are no leases: what is to be done is in memory, and what has been
/// done is one unit of work, which deletes what it took and adds what it sends.
/// </summary>
internal sealed class DurableService(DurableStore store, ILogger<DurableService> logger)
    : IEntityOrchestrationService,
        IDisposable
{
    private readonly ConcurrentDictionary<string, Mailbox> mailboxes = new(StringComparer.Ordinal);
    private readonly Channel<Mailbox> orchestrations = Channel.CreateUnbounded<Mailbox>();
    private readonly Channel<Mailbox> entities = Channel.CreateUnbounded<Mailbox>();
    private readonly Channel<WorkMessage> activities = Channel.CreateUnbounded<WorkMessage>();
    private readonly CancellationTokenSource closing = new();
    private readonly TaskCompletionSource idle = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int unfinished = 1;

    public int TaskOrchestrationDispatcherCount => 1;

    public int MaxConcurrentTaskOrchestrationWorkItems => 32;

    public int TaskActivityDispatcherCount => 1;

    public int MaxConcurrentTaskActivityWorkItems => 256;

    public BehaviorOnContinueAsNew EventBehaviourForContinueAsNew => BehaviorOnContinueAsNew.Carryover;

    public EntityBackendQueries? EntityBackendQueries => null;

    public EntityBackendProperties EntityBackendProperties { get; } =
        new()
        {
            // Messages come once and in their order; what an operation does is stored before the next one runs.
            EntityMessageReorderWindow = TimeSpan.Zero,
            MaxEntityOperationBatchSize = 1,
            MaxConcurrentTaskEntityWorkItems = 64,
            MaximumSignalDelayTime = TimeSpan.MaxValue,
            SupportsImplicitEntityDeletion = true,
            UseSeparateQueueForEntityWorkItems = true,
        };

    public void Deliver(WorkMessage message)
    {
        if (message.Kind == WorkKind.Activity)
        {
            activities.Writer.TryWrite(message);
            return;
        }

        while (true)
        {
            var mailbox = mailboxes.GetOrAdd(message.InstanceId, static (id, kind) => new(id, kind), message.Kind);
            lock (mailbox)
            {
                // Removed in between: it is not looked at any more.
                if (mailboxes.GetValueOrDefault(message.InstanceId) != mailbox)
                {
                    continue;
                }
                mailbox.Waiting.Add(message);
                if (mailbox.IsBusy)
                {
                    return;
                }
                mailbox.IsBusy = true;
            }

            Ready(mailbox).TryWrite(mailbox);
            return;
        }
    }

    /// <summary>Hands out nothing more; ends when what runs has ended.</summary>
    public Task CloseAsync()
    {
        closing.Cancel();
        Finished();
        return idle.Task;
    }

    public void Dispose() => closing.Dispose();

    public Task<TaskOrchestrationWorkItem> LockNextOrchestrationWorkItemAsync(
        TimeSpan receiveTimeout,
        CancellationToken cancellationToken
    ) => FetchAsync(stop => NextAsync(orchestrations.Reader, stop), cancellationToken);

    public Task<TaskOrchestrationWorkItem> LockNextEntityWorkItemAsync(
        TimeSpan receiveTimeout,
        CancellationToken cancellationToken
    ) => FetchAsync(stop => NextAsync(entities.Reader, stop), cancellationToken);

    public async Task CompleteTaskOrchestrationWorkItemAsync(
        TaskOrchestrationWorkItem workItem,
        OrchestrationRuntimeState newOrchestrationRuntimeState,
        IList<TaskMessage> outboundMessages,
        IList<TaskMessage> orchestratorMessages,
        IList<TaskMessage> timerMessages,
        TaskMessage continuedAsNewMessage,
        OrchestrationState? orchestrationState
    )
    {
        var (turn, state) = ((Turn)workItem, newOrchestrationRuntimeState);
        var mailbox = turn.Mailbox;
        await store.CommitAsync(work =>
        {
            InstanceTable.Settle(work.Sql, turn.Taken);
            if (orchestrationState is null)
            {
                return;
            }
            if (mailbox.Kind == WorkKind.Entity)
            {
                InstanceTable.SaveEntity(work, mailbox.Id, state);
            }
            else
            {
                InstanceTable.SaveTurn(work, mailbox, state, orchestrationState);
            }
            foreach (var message in outboundMessages)
            {
                work.Send(message, WorkKind.Activity);
            }
            foreach (var message in timerMessages)
            {
                work.Send(message);
            }
            foreach (var message in orchestratorMessages)
            {
                work.Send(
                    message.Event is ExecutionStartedEvent child && InstanceTable.TryStart(work, child) is { } existing
                        ? Refusals.Of(child, existing)
                        : Refusals.Explained(message, mailbox.Id)
                );
            }
        });

        // Only the one turn that runs sees this.
        if (orchestrationState is null)
        {
            return;
        }
        if (orchestrationState is { OrchestrationStatus: OrchestrationStatus.Failed, FailureDetails: { } failure })
        {
            RuntimeLog.OrchestrationFailed(logger, state.Name, mailbox.Id, failure.ErrorMessage);
        }
        mailbox.Turns = mailbox.ExecutionId == state.OrchestrationInstance!.ExecutionId ? mailbox.Turns + 1 : 1;
        mailbox.ExecutionId = state.OrchestrationInstance.ExecutionId;
        mailbox.History = InstanceTable.HasEnded(orchestrationState.OrchestrationStatus) ? null : [.. state.Events];
    }

    public Task ReleaseTaskOrchestrationWorkItemAsync(TaskOrchestrationWorkItem workItem)
    {
        Release(((Turn)workItem).Mailbox);
        Finished();
        return Task.CompletedTask;
    }

    /// <summary>The engine releases it next.</summary>
    public Task AbandonTaskOrchestrationWorkItemAsync(TaskOrchestrationWorkItem workItem)
    {
        var turn = (Turn)workItem;
        lock (turn.Mailbox)
        {
            turn.Mailbox.Waiting.InsertRange(0, turn.Taken);
        }
        return Task.CompletedTask;
    }

    public Task<TaskActivityWorkItem> LockNextTaskActivityWorkItem(
        TimeSpan receiveTimeout,
        CancellationToken cancellationToken
    ) =>
        FetchAsync(
            async stop =>
            {
                var next = await activities.Reader.ReadAsync(stop);
                Interlocked.Increment(ref unfinished);
                return (TaskActivityWorkItem)
                    new ActivityWork
                    {
                        Id = next.Id.ToString(CultureInfo.InvariantCulture),
                        TaskMessage = next.Message,
                        LockedUntilUtc = DateTime.MaxValue,
                        Taken = next,
                    };
            },
            cancellationToken
        );

    public async Task CompleteTaskActivityWorkItemAsync(TaskActivityWorkItem workItem, TaskMessage responseMessage)
    {
        await store.CommitAsync(work =>
        {
            InstanceTable.Settle(work.Sql, [((ActivityWork)workItem).Taken]);
            work.Send(responseMessage);
        });
        Finished();
    }

    public Task AbandonTaskActivityWorkItemAsync(TaskActivityWorkItem workItem)
    {
        activities.Writer.TryWrite(((ActivityWork)workItem).Taken);
        Finished();
        return Task.CompletedTask;
    }

    public bool IsMaxMessageCountExceeded(int currentMessageCount, OrchestrationRuntimeState runtimeState) => false;

    public int GetDelayInSecondsAfterOnFetchException(Exception exception) => 0;

    public int GetDelayInSecondsAfterOnProcessException(Exception exception) =>
        exception is OperationCanceledException ? 0 : 1;

    public Task RenewTaskOrchestrationWorkItemLockAsync(TaskOrchestrationWorkItem workItem) => Task.CompletedTask;

    public Task<TaskActivityWorkItem> RenewTaskActivityWorkItemLockAsync(TaskActivityWorkItem workItem) =>
        Task.FromResult(workItem);

    public Task StartAsync() => Task.CompletedTask;

    public Task StopAsync() => Task.CompletedTask;

    public Task StopAsync(bool isForced) => Task.CompletedTask;

    public Task CreateAsync() => Task.CompletedTask;

    public Task CreateAsync(bool recreateInstanceStore) => Task.CompletedTask;

    public Task CreateIfNotExistsAsync() => Task.CompletedTask;

    public Task DeleteAsync() => throw new NotSupportedException();

    public Task DeleteAsync(bool deleteInstanceStore) => throw new NotSupportedException();

    public Task<TaskOrchestrationWorkItem> LockNextTaskOrchestrationWorkItemAsync(
        TimeSpan receiveTimeout,
        CancellationToken cancellationToken
    ) => throw new NotSupportedException("Orchestrations and entities have queues of their own.");

    private ChannelWriter<Mailbox> Ready(Mailbox mailbox) =>
        (mailbox.Kind == WorkKind.Entity ? entities : orchestrations).Writer;

    private void Finished()
    {
        if (Interlocked.Decrement(ref unfinished) == 0)
        {
            idle.TrySetResult();
        }
    }

    /// <summary>Gives nothing once this closes, and not before the engine stops: it would ask again at once.</summary>
    private async Task<T> FetchAsync<T>(Func<CancellationToken, Task<T>> next, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, closing.Token);
        try
        {
            return await next(stop.Token);
        }
        catch (OperationCanceledException)
        {
            await new TaskCompletionSource()
                .Task.WaitAsync(cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return default!;
        }
    }

    private async Task<TaskOrchestrationWorkItem> NextAsync(
        ChannelReader<Mailbox> ready,
        CancellationToken cancellationToken
    )
    {
        while (true)
        {
            var mailbox = await ready.ReadAsync(cancellationToken);
            if (await TakeAsync(mailbox) is not { Count: > 0 } taken)
            {
                Release(mailbox);
                continue;
            }

            var messages = taken.ConvertAll(m => m.Message);
            if (mailbox.History!.Count == 0)
            {
                Entities.AutoStart(mailbox.Id, messages);
            }
            Interlocked.Increment(ref unfinished);
            return new Turn
            {
                InstanceId = mailbox.Id,
                Mailbox = mailbox,
                Taken = taken,
                NewMessages = messages,
                OrchestrationRuntimeState = new(mailbox.History),
                LockedUntilUtc = DateTime.MaxValue,
            };
        }
    }

    /// <summary>Takes what the engine can use. It would drop a whole batch that begins with a message of an earlier run, or with one that comes before the start.</summary>
    private async Task<List<WorkMessage>> TakeAsync(Mailbox mailbox)
    {
        List<WorkMessage> taken;
        lock (mailbox)
        {
            (taken, mailbox.Waiting) = (mailbox.Waiting, []);
        }
        if (mailbox.History is null)
        {
            store.Read(sql => InstanceTable.Load(sql, mailbox));
        }
        var stale = taken.FindAll(m =>
            mailbox.History is null || (m.ExecutionId is not null && m.ExecutionId != mailbox.ExecutionId)
        );
        if (stale.Count > 0)
        {
            taken.RemoveAll(stale.Contains);
            await store.CommitAsync(work => InstanceTable.Settle(work.Sql, stale));
        }

        if (taken.Count == 0 || mailbox.Kind == WorkKind.Entity || mailbox.History!.Count > 0)
        {
            return taken;
        }
        if (taken.Find(m => m.Event is ExecutionStartedEvent) is { } start)
        {
            return [start, .. taken.Where(m => m != start)];
        }
        if (taken.Find(m => m.Event is ExecutionTerminatedEvent)?.Event is ExecutionTerminatedEvent terminated)
        {
            await store.CommitAsync(work => InstanceTable.EndBeforeStart(work, mailbox.Id, terminated.Input));
            mailbox.History = null;
            return [];
        }

        lock (mailbox)
        {
            mailbox.Waiting.InsertRange(0, taken);
        }
        return [];
    }

    private void Release(Mailbox mailbox)
    {
        lock (mailbox)
        {
            // Before the start there is nothing to do but wait for it.
            var waits =
                mailbox is { Kind: WorkKind.Orchestration, History.Count: 0 }
                && !mailbox.Waiting.Exists(m => m.Event is ExecutionStartedEvent or ExecutionTerminatedEvent);
            mailbox.IsBusy = mailbox.Waiting.Count > 0 && !waits;
            if (mailbox.IsBusy)
            {
                Ready(mailbox).TryWrite(mailbox);
            }
            else if (mailbox.Waiting.Count == 0 && (mailbox.History is null || mailbox.Kind == WorkKind.Entity))
            {
                mailboxes.TryRemove(mailbox.Id, out _);
            }
        }
    }
}
