using DurableTask.Core;
using DurableTask.Core.Entities;
using Microsoft.DurableTask;
using Microsoft.DurableTask.Client.Entities;
using Microsoft.DurableTask.Converters;
using Microsoft.DurableTask.Entities;

namespace Ham4Db.ScaleOut.Tests.Hosting;

/// <summary>Signals entities through the task hub's queues.</summary>
internal sealed class EntityClientAdapter(IOrchestrationServiceClient hub) : DurableEntityClient("hub")
{
    public override Task SignalEntityAsync(
        EntityInstanceId id,
        string operationName,
        object? input = null,
        SignalEntityOptions? options = null,
        CancellationToken cancellation = default
    )
    {
        var signal = ClientEntityHelpers.EmitOperationSignal(
            new() { InstanceId = id.ToString() },
            Guid.NewGuid(),
            operationName,
            JsonDataConverter.Default.Serialize(input),
            null
        );
        return hub.SendTaskOrchestrationMessageAsync(signal.AsTaskMessage());
    }

    public override Task<EntityMetadata?> GetEntityAsync(
        EntityInstanceId id,
        bool includeState = true,
        CancellationToken cancellation = default
    ) => throw new NotSupportedException();

    public override Task<EntityMetadata<T>?> GetEntityAsync<T>(
        EntityInstanceId id,
        bool includeState = true,
        CancellationToken cancellation = default
    ) => throw new NotSupportedException();

    public override AsyncPageable<EntityMetadata> GetAllEntitiesAsync(EntityQuery? filter = null) =>
        throw new NotSupportedException();

    public override AsyncPageable<EntityMetadata<T>> GetAllEntitiesAsync<T>(EntityQuery? filter = null) =>
        throw new NotSupportedException();

    public override Task<CleanEntityStorageResult> CleanEntityStorageAsync(
        CleanEntityStorageRequest? request = null,
        bool continueUntilComplete = true,
        CancellationToken cancellation = default
    ) => throw new NotSupportedException();
}
