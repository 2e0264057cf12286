using DurableTask.Core.Entities;
using Ham4Db.Runtime.Hosting;
using Microsoft.DurableTask.Client.Entities;
using Microsoft.DurableTask.Converters;

namespace Ham4Db.Runtime.Durable;

/// <summary>Signals and reads entities of this process.</summary>
internal sealed class EmbeddedEntityClient(RuntimeEngine engine, Random random) : DurableEntityClient("embedded")
{
    public override Task SignalEntityAsync(
        EntityInstanceId id,
        string operationName,
        object? input = null,
        SignalEntityOptions? options = null,
        CancellationToken cancellation = default
    )
    {
        cancellation.ThrowIfCancellationRequested();
        var at = options?.SignalTime?.UtcDateTime;
        var signal = ClientEntityHelpers.EmitOperationSignal(
            new() { InstanceId = id.ToString() },
            new Guid(random.GetHexString(32)),
            operationName,
            JsonDataConverter.Default.Serialize(input),
            at is { } time ? (time, time) : null
        );
        return engine.Store.CommitAsync(work => work.Send(signal.AsTaskMessage()));
    }

    public override Task<EntityMetadata<T>?> GetEntityAsync<T>(
        EntityInstanceId id,
        bool includeState = true,
        CancellationToken cancellation = default
    )
    {
        cancellation.ThrowIfCancellationRequested();
        if (engine.Store.Read(sql => InstanceTable.FindEntity(sql, id.ToString())) is not { } row)
        {
            return Task.FromResult<EntityMetadata<T>?>(null);
        }
        var (status, state) = (
            ClientEntityHelpers.GetEntityStatus(row.Status),
            includeState ? ClientEntityHelpers.GetEntityState(row.SchedulerState) : null
        );
        var (lockedBy, backlog) = (status?.LockedBy, status?.BacklogQueueSize ?? 0);
        return Task.FromResult<EntityMetadata<T>?>(
            state is null
                ? new(id)
                {
                    LastModifiedTime = new(row.UpdatedAt),
                    LockedBy = lockedBy,
                    BacklogQueueSize = backlog,
                }
                : new(id, JsonDataConverter.Default.Deserialize<T>(state))
                {
                    LastModifiedTime = new(row.UpdatedAt),
                    LockedBy = lockedBy,
                    BacklogQueueSize = backlog,
                }
        );
    }

    public override Task<EntityMetadata?> GetEntityAsync(
        EntityInstanceId id,
        bool includeState = true,
        CancellationToken cancellation = default
    ) => throw NotOffered();

    public override AsyncPageable<EntityMetadata> GetAllEntitiesAsync(EntityQuery? filter = null) => throw NotOffered();

    public override AsyncPageable<EntityMetadata<T>> GetAllEntitiesAsync<T>(EntityQuery? filter = null) =>
        throw NotOffered();

    public override Task<CleanEntityStorageResult> CleanEntityStorageAsync(
        CleanEntityStorageRequest? request = null,
        bool continueUntilComplete = true,
        CancellationToken cancellation = default
    ) => throw NotOffered();

    private static NotSupportedException NotOffered() => new("The embedded host does not offer this.");
}
