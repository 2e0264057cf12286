using System.Text.Json;
using DurableTask.Core;
using DurableTask.Core.Command;
using DurableTask.Core.Middleware;
using Ham4Db.Runtime.Persistence;
using Microsoft.Extensions.Logging;

namespace Ham4Db.Runtime.Durable;

/// <summary>The engine's context as functions see it: it reads the input as the type that is asked for, as the Functions worker does.</summary>
internal sealed class OrchestratorContext(TaskOrchestrationContext inner) : TaskOrchestrationContext
{
    // The engine runs a turn on one thread.
    [ThreadStatic]
    private static OrchestrationRuntimeState? state;

    public override TaskName Name => inner.Name;

    public override string InstanceId => inner.InstanceId;

    public override ParentOrchestrationInstance? Parent { get; } =
        state?.ParentInstance is { } parent ? new(parent.Name, parent.OrchestrationInstance.InstanceId) : null;

    public override DateTime CurrentUtcDateTime => inner.CurrentUtcDateTime;

    public override bool IsReplaying => inner.IsReplaying;

    public override TaskOrchestrationEntityFeature Entities => inner.Entities;

    protected override ILoggerFactory LoggerFactory => inner.ReplaySafeLoggerFactory;

    /// <summary>Around each turn: the engine would repeat one that throws for ever, as one does that gets an event of another shape.</summary>
    public static async Task GuardAsync(DispatchMiddlewareContext turn, Func<Task> next)
    {
        state = turn.GetProperty<OrchestrationRuntimeState>();
        var lastId = state.Events.Count;
        try
        {
            await next();
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            var failed = new OrchestrationCompleteOrchestratorAction
            {
                Id = lastId,
                OrchestrationStatus = OrchestrationStatus.Failed,
                FailureDetails = new(e),
            };
            turn.SetProperty(new OrchestratorExecutionResult { Actions = [failed] });
        }
    }

    public override T? GetInput<T>()
        where T : default =>
        inner.GetInput<object>() is JsonElement json ? json.Deserialize<T>(DurableJson.Options) : default;

    public override Task<T> CallActivityAsync<T>(TaskName name, object? input = null, TaskOptions? options = null) =>
        inner.CallActivityAsync<T>(name, input, options);

    public override Task<T> CallSubOrchestratorAsync<T>(
        TaskName orchestratorName,
        object? input = null,
        TaskOptions? options = null
    ) => inner.CallSubOrchestratorAsync<T>(orchestratorName, input, options);

    public override Task CreateTimer(DateTime fireAt, CancellationToken cancellationToken) =>
        inner.CreateTimer(fireAt, cancellationToken);

    public override Task<T> WaitForExternalEvent<T>(string eventName, CancellationToken cancellationToken = default) =>
        inner.WaitForExternalEvent<T>(eventName, cancellationToken);

    public override void SendEvent(string instanceId, string eventName, object payload) =>
        inner.SendEvent(instanceId, eventName, payload);

    public override void SetCustomStatus(object? customStatus) => inner.SetCustomStatus(customStatus);

    public override void ContinueAsNew(object? newInput = null, bool preserveUnprocessedEvents = true) =>
        inner.ContinueAsNew(newInput, preserveUnprocessedEvents);

    public override Guid NewGuid() => inner.NewGuid();
}
