using DurableTask.Core;
using DurableTask.Core.Exceptions;
using DurableTask.Core.History;
using Ham4Db.Runtime.Hosting;
using Ham4Db.Runtime.Persistence;
using Microsoft.DurableTask.Client.Entities;
using Microsoft.DurableTask.Converters;
using PurgeResult = Microsoft.DurableTask.Client.PurgeResult;

namespace Ham4Db.Runtime.Durable;

/// <summary>The client of this process's own store.</summary>
internal sealed class EmbeddedClient(RuntimeEngine engine, FunctionCatalog catalog, TimeProvider clock, Random random)
    : DurableTaskClient("embedded")
{
    private const int Batch = 200;

    private static readonly JsonDataConverter Json = JsonDataConverter.Default;

    public override DurableEntityClient Entities { get; } = new EmbeddedEntityClient(engine, random);

    public override async Task<string> ScheduleNewOrchestrationInstanceAsync(
        TaskName orchestratorName,
        object? input = null,
        StartOrchestrationOptions? options = null,
        CancellationToken cancellation = default
    )
    {
        cancellation.ThrowIfCancellationRequested();
        if (orchestratorName.Name is null || !catalog.Orchestrators.TryGetValue(orchestratorName, out var function))
        {
            throw new ArgumentException(
                $"There is no orchestrator named '{orchestratorName}'.",
                nameof(orchestratorName)
            );
        }
        var id = options?.InstanceId ?? NewId();
        if (id.Length == 0 || id[0] == '@')
        {
            throw new ArgumentException(
                $"'{id}' is not the id of an orchestration: it is empty or begins with '@'.",
                nameof(options)
            );
        }
        var start = new ExecutionStartedEvent(-1, Json.Serialize(input))
        {
            Name = function.CalledAs,
            Version = string.Empty,
            ScheduledStartTime = options?.StartAt?.UtcDateTime,
            OrchestrationInstance = new() { InstanceId = id, ExecutionId = NewId() },
        };
        await engine.Store.CommitAsync(work =>
        {
            if (InstanceTable.TryStart(work, start) is { } existing)
            {
                throw new OrchestrationAlreadyExistsException(
                    $"An orchestration with id '{id}' is {existing} already."
                );
            }
            work.Send(new() { OrchestrationInstance = start.OrchestrationInstance, Event = start });
        });
        return id;
    }

    public override Task RaiseEventAsync(
        string instanceId,
        string eventName,
        object? eventPayload = null,
        CancellationToken cancellation = default
    ) =>
        SendAsync(
            instanceId,
            new EventRaisedEvent(-1, Json.Serialize(eventPayload)) { Name = eventName },
            cancellation
        );

    public override Task SuspendInstanceAsync(
        string instanceId,
        string? reason = null,
        CancellationToken cancellation = default
    ) => SendAsync(instanceId, new ExecutionSuspendedEvent(-1, reason), cancellation);

    public override Task ResumeInstanceAsync(
        string instanceId,
        string? reason = null,
        CancellationToken cancellation = default
    ) => SendAsync(instanceId, new ExecutionResumedEvent(-1, reason), cancellation);

    public override async Task TerminateInstanceAsync(
        string instanceId,
        TerminateInstanceOptions? options = null,
        CancellationToken cancellation = default
    )
    {
        cancellation.ThrowIfCancellationRequested();
        await engine.Store.CommitAsync(work =>
        {
            if (Existing(work.Sql, instanceId).HasEnded)
            {
                return;
            }
            List<string> targets = [instanceId];
            for (var i = 0; options?.Recursive == true && i < targets.Count; i++)
            {
                targets.AddRange(InstanceTable.RunningChildren(work.Sql, targets[i]));
            }
            foreach (var target in targets)
            {
                work.Send(Message(target, new ExecutionTerminatedEvent(-1, Json.Serialize(options?.Output))));
            }
        });
    }

    public override Task<OrchestrationMetadata?> GetInstancesAsync(
        string instanceId,
        bool getInputsAndOutputs = false,
        CancellationToken cancellation = default
    )
    {
        cancellation.ThrowIfCancellationRequested();
        return Task.FromResult(
            engine.Store.Read(sql => InstanceTable.Find(sql, instanceId)) is { } row
                ? Metadata(row, getInputsAndOutputs)
                : null
        );
    }

    public override async Task<OrchestrationMetadata> WaitForInstanceCompletionAsync(
        string instanceId,
        bool getInputsAndOutputs = false,
        CancellationToken cancellation = default
    )
    {
        while (true)
        {
            var ended = engine.Completions.Next(instanceId);
            if (engine.Store.Read(sql => Existing(sql, instanceId)) is { HasEnded: true } row)
            {
                return Metadata(row, getInputsAndOutputs);
            }
            await ended.WaitAsync(cancellation);
        }
    }

    public override async Task<OrchestrationMetadata> WaitForInstanceStartAsync(
        string instanceId,
        bool getInputsAndOutputs = false,
        CancellationToken cancellation = default
    )
    {
        while (engine.Store.Read(sql => Existing(sql, instanceId)).Status == OrchestrationStatus.Pending)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(50), clock, cancellation);
        }
        return (await GetInstancesAsync(instanceId, getInputsAndOutputs, cancellation))!;
    }

    public override AsyncPageable<OrchestrationMetadata> GetAllInstancesAsync(OrchestrationQuery? filter = null) =>
        Pageable.Create(
            (continuation, size, cancellation) =>
            {
                cancellation.ThrowIfCancellationRequested();
                var limit = size ?? filter?.PageSize ?? OrchestrationQuery.DefaultPageSize;
                var rows = engine.Store.Read(sql =>
                    InstanceTable.List(
                        sql,
                        continuation ?? filter?.ContinuationToken ?? string.Empty,
                        filter?.InstanceIdPrefix ?? string.Empty,
                        Time(filter?.CreatedFrom, DateTime.MinValue),
                        Time(filter?.CreatedTo, DateTime.MaxValue),
                        filter?.Statuses?.Select(s => (OrchestrationStatus)(int)s),
                        limit
                    )
                );
                return Task.FromResult(
                    new Page<OrchestrationMetadata>(
                        [.. rows.Select(r => Metadata(r, filter?.FetchInputsAndOutputs ?? false))],
                        rows.Count == limit ? rows[^1].Id : null
                    )
                );
            }
        );

    public override async Task<PurgeResult> PurgeInstanceAsync(
        string instanceId,
        PurgeInstanceOptions? options = null,
        CancellationToken cancellation = default
    )
    {
        cancellation.ThrowIfCancellationRequested();
        var purged = 0;
        await engine.Store.CommitAsync(work => purged = InstanceTable.Purge(work.Sql, instanceId));
        return new(purged);
    }

    public override async Task<PurgeResult> PurgeAllInstancesAsync(
        PurgeInstancesFilter filter,
        PurgeInstanceOptions? options = null,
        CancellationToken cancellation = default
    )
    {
        ArgumentNullException.ThrowIfNull(filter);
        var purged = 0;
        for (var (found, after) = (Batch, string.Empty); found == Batch; )
        {
            cancellation.ThrowIfCancellationRequested();
            await engine.Store.CommitAsync(work =>
            {
                var rows = InstanceTable.List(
                    work.Sql,
                    after,
                    string.Empty,
                    Time(filter.CreatedFrom, DateTime.MinValue),
                    Time(filter.CreatedTo, DateTime.MaxValue),
                    filter.Statuses?.Select(s => (OrchestrationStatus)(int)s),
                    Batch
                );
                purged += rows.Sum(row => InstanceTable.Purge(work.Sql, row.Id));
                (found, after) = (rows.Count, rows.Count == 0 ? after : rows[^1].Id);
            });
        }

        return new(purged);
    }

    public override ValueTask DisposeAsync() => ValueTask.CompletedTask;

    internal static TaskMessage Message(string instanceId, HistoryEvent message) =>
        new()
        {
            OrchestrationInstance = new() { InstanceId = instanceId },
            Event = message,
        };

    private static DateTime Time(DateTimeOffset? given, DateTime otherwise) => given?.UtcDateTime ?? otherwise;

    private static InstanceRow Existing(SqlSession sql, string instanceId) =>
        InstanceTable.Find(sql, instanceId)
        ?? throw new ArgumentException($"There is no orchestration with id '{instanceId}'.", nameof(instanceId));

    private static OrchestrationMetadata Metadata(InstanceRow row, bool withPayloads) =>
        new(row.Name, row.Id)
        {
            RuntimeStatus = (OrchestrationRuntimeStatus)(int)row.Status,
            CreatedAt = new(row.CreatedAt),
            LastUpdatedAt = new(row.UpdatedAt),
            DataConverter = withPayloads ? Json : null,
            SerializedInput = withPayloads ? row.Input : null,
            SerializedOutput = withPayloads ? row.Output : null,
            SerializedCustomStatus = withPayloads ? row.CustomStatus : null,
            FailureDetails = row.Failure is null ? null : Details(row.Failure),
        };

    private static TaskFailureDetails Details(FailureDetails f) =>
        new(
            f.ErrorType,
            f.ErrorMessage,
            f.StackTrace,
            f.InnerFailure is null ? null : Details(f.InnerFailure),
            f.Properties
        );

    private async Task SendAsync(string instanceId, HistoryEvent message, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        await engine.Store.CommitAsync(work =>
        {
            if (Existing(work.Sql, instanceId) is { HasEnded: true } ended)
            {
                throw new InvalidOperationException(
                    $"The orchestration '{instanceId}' is {ended.Status} and takes no more events."
                );
            }
            work.Send(Message(instanceId, message));
        });
    }

    private string NewId() => random.GetHexString(32, lowercase: true);
}
