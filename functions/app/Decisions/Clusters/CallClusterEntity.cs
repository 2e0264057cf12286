using System.Text.Json;
using Ham4Db.Functions.Fleet;
using Ham4Db.Storage;

namespace Ham4Db.Functions.Decisions;

/// <summary>Asks a cluster's entity and returns its answer: a client can only signal an entity, and a person wants to know whether it was done.</summary>
public static class CallClusterEntity
{
    // Durable Task writes inputs with the names as they are.
    private static readonly JsonSerializerOptions Json = new() { IncludeFields = true };

    // A decision takes milliseconds. On a disk that has just become full it takes until there is room.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    /// <summary>Calls the operation.</summary>
    /// <returns>Its result as JSON; null when it has none.</returns>
    [Function(DurableNames.Decide)]
    public static Task<JsonElement?> RunAsync([OrchestrationTrigger] TaskOrchestrationContext context)
    {
        var call = context.GetInput<EntityCall>()!;
        return context.Entities.CallEntityAsync<JsonElement?>(
            new DurableKey(call.ClusterId, call.Generation).Entity,
            call.Operation,
            call.Input
        );
    }

    /// <summary>Has a cluster's entity run an operation and waits until it has.</summary>
    /// <typeparam name="T">Type of the result; a nullable one where the operation has none.</typeparam>
    /// <param name="store">Names the current entity.</param>
    /// <param name="client">The durable client.</param>
    /// <param name="clusterId">The cluster.</param>
    /// <param name="operation">An operation of <see cref="ClusterEntity"/>.</param>
    /// <param name="input">Its input.</param>
    /// <param name="cancellationToken">Ends the wait; the operation may still run.</param>
    /// <exception cref="InvalidOperationException">The operation failed; the message says why.</exception>
    /// <exception cref="StoreUnavailableException">It is not known yet whether the call took effect.</exception>
    public static async Task<T?> CallAsync<T>(
        FleetStore store,
        DurableTaskClient client,
        string clusterId,
        string operation,
        object input,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await RunAsync<T>(store, client, clusterId, operation, input, cancellationToken)
                .WaitAsync(Patience, store.Time, cancellationToken);
        }
        catch (TimeoutException exception)
        {
            throw new StoreUnavailableException(
                $"{operation} of cluster {clusterId} was not saved within {Patience.TotalSeconds:F0} s; the log says why. It may still complete: check before you retry.",
                exception
            );
        }
    }

    private static async Task<T?> RunAsync<T>(
        FleetStore store,
        DurableTaskClient client,
        string clusterId,
        string operation,
        object input,
        CancellationToken cancellationToken
    )
    {
        var state = await store.States.GetAsync(clusterId, cancellationToken);
        var call = new EntityCall(
            clusterId,
            operation,
            JsonSerializer.SerializeToElement(input, Json),
            state.Generation
        );
        var id = await client.ScheduleNewOrchestrationInstanceAsync(
            DurableNames.Decide,
            call,
            cancellation: cancellationToken
        );
        var ended = await DurableWait.ForEndAsync(client, id, store.Time, cancellationToken);
        if (ended.RuntimeStatus != OrchestrationRuntimeStatus.Completed)
        {
            throw new InvalidOperationException(
                $"{operation} of cluster {clusterId} failed: {ended.FailureDetails?.ErrorMessage ?? ended.RuntimeStatus.ToString()}"
            );
        }
        return ended.ReadOutputAs<JsonElement?>() is { } output ? output.Deserialize<T>(Json) : default;
    }
}

/// <summary>Input of <see cref="CallClusterEntity"/>.</summary>
/// <param name="ClusterId">The cluster.</param>
/// <param name="Operation">An operation of <see cref="ClusterEntity"/>.</param>
/// <param name="Input">The operation's input as JSON.</param>
/// <param name="Generation">The cluster's generation.</param>
public sealed record EntityCall(string ClusterId, string Operation, JsonElement Input, int Generation = 0);
