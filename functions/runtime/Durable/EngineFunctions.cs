using DurableTask.Core;
using DurableTask.Core.Entities;
using DurableTask.Core.Entities.OperationFormat;
using DurableTask.Core.Exceptions;
using DurableTask.Core.History;
using Ham4Db.Runtime.Hosting;
using Ham4Db.Runtime.Persistence;
using Microsoft.DurableTask.Worker.Shims;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using CoreEntity = DurableTask.Core.Entities.TaskEntity;

namespace Ham4Db.Runtime.Durable;

/// <summary>Gives the functions of the app to DurableTask.Core. One that does not exist fails, since the engine would ask for it every ten seconds for ever.</summary>
internal sealed class EngineFunctions(
    FunctionCatalog catalog,
    FunctionInvoker invoker,
    IServiceProvider services,
    ILoggerFactory loggers,
    CancellationToken abandoned
)
    : INameVersionObjectManager<TaskOrchestration>,
        INameVersionObjectManager<TaskActivity>,
        INameVersionObjectManager<CoreEntity>
{
    private const string WarmUp = "-warm-up";

    private static bool isWarm;

    private readonly FunctionInvoker invoker = invoker;
    private readonly IServiceProvider services = services;
    private readonly CancellationToken abandoned = abandoned;
    private readonly ILogger logger = loggers.CreateLogger<EngineFunctions>();
    private readonly DurableTaskShimFactory shims = new(new() { EnableEntitySupport = true }, loggers);

    TaskOrchestration INameVersionObjectManager<TaskOrchestration>.GetObject(string name, string? version) =>
        shims.CreateOrchestration(name, new Orchestrator(this, catalog.Orchestrators.GetValueOrDefault(name)));

    TaskActivity INameVersionObjectManager<TaskActivity>.GetObject(string name, string? version) =>
        shims.CreateActivity(name, new Activity(this, catalog.Activities.GetValueOrDefault(name)));

    CoreEntity INameVersionObjectManager<CoreEntity>.GetObject(string name, string? version) =>
        new Entity(this, catalog.Entities.GetValueOrDefault(name));

    public void Add(ObjectCreator<TaskOrchestration> creator) => throw new NotSupportedException();

    public void Add(ObjectCreator<TaskActivity> creator) => throw new NotSupportedException();

    public void Add(ObjectCreator<CoreEntity> creator) => throw new NotSupportedException();

    /// <summary>Goes once through everything that an orchestration uses, so that the first recovery does not wait for the just-in-time compiler.</summary>
    public static async Task WarmUpAsync(DurableStore store, CompletionSignals completions)
    {
        // What is compiled is so for every host of this process.
        if (Interlocked.Exchange(ref isWarm, true))
        {
            return;
        }
        var start = new ExecutionStartedEvent(-1, "{}")
        {
            Name = WarmUp,
            Version = string.Empty,
            OrchestrationInstance = new() { InstanceId = WarmUp, ExecutionId = Guid.NewGuid().ToString("N") },
        };
        var ended = completions.Next(WarmUp);
        await store.CommitAsync(work =>
        {
            if (InstanceTable.TryStart(work, start) is null)
            {
                work.Send(new() { OrchestrationInstance = start.OrchestrationInstance, Event = start });
            }
        });
        await ended;
        await store.CommitAsync(work => InstanceTable.Purge(work.Sql, WarmUp));
    }

    private static InvalidOperationException Missing(string kind, string name) =>
        new($"There is no {kind} named '{name}'.");

    private sealed class Orchestrator(EngineFunctions host, FunctionDescriptor? function) : ITaskOrchestrator
    {
        public Type InputType => typeof(object);

        public Type OutputType => typeof(object);

        public Task<object?> RunAsync(TaskOrchestrationContext context, object? input) =>
            context.Name == WarmUp ? WarmUpAsync(context)
            : function is null ? throw Missing("orchestrator", context.Name)
            : host.invoker.InvokeAsync(function, _ => new OrchestratorContext(context), CancellationToken.None);
    }

    private static async Task<object?> WarmUpAsync(TaskOrchestrationContext context)
    {
        // As often as the compiler wants to see a method before it optimises it.
        for (var i = 0; i < 20; i++)
        {
            await context.CallActivityAsync<string>(
                WarmUp,
                new { Text = "x", Number = 1 },
                TaskOptions.FromRetryPolicy(new RetryPolicy(2, TimeSpan.FromSeconds(1)))
            );
            await context.Entities.CallEntityAsync<string>(new EntityInstanceId(WarmUp, "x"), "x", new { Text = "x" });
        }
        return null;
    }

    private sealed class Activity(EngineFunctions host, FunctionDescriptor? function) : ITaskActivity
    {
        public Type InputType => function?.TriggerType ?? typeof(object);

        public Type OutputType => typeof(object);

        public async Task<object?> RunAsync(TaskActivityContext context, object? input)
        {
            if (context.Name == WarmUp)
            {
                return "x";
            }
            if (function is null)
            {
                throw Missing("activity", context.Name);
            }
            try
            {
                return await host.invoker.InvokeAsync(function, _ => input, host.abandoned);
            }
            catch (Exception e) when (host.abandoned.IsCancellationRequested)
            {
                // It did not fail, it was not waited for: the engine gives it back, and it runs again at the next start.
                throw new SessionAbortedException("The host stops.", e);
            }
            catch (Exception e)
            {
                RuntimeLog.ActivityFailed(host.logger, context.Name, context.InstanceId, e);
                throw;
            }
        }
    }

    /// <summary>TaskEntityDispatcher can be made by the Functions worker alone, so that an entity function is not called: the class that declares it is the entity.</summary>
    private sealed class Entity(EngineFunctions host, FunctionDescriptor? function) : CoreEntity
    {
        public override async Task<EntityBatchResult> ExecuteOperationBatchAsync(EntityBatchRequest operations)
        {
            var id = EntityId.FromString(operations.InstanceId!);
            await using var scope = host.services.CreateAsyncScope();
            return await host
                .shims.CreateEntity(id.Name, Make(scope.ServiceProvider), id)
                .ExecuteOperationBatchAsync(operations);
        }

        /// <summary>One that cannot be made fails what it is asked: the engine would try again and again.</summary>
        private ITaskEntity Make(IServiceProvider scope)
        {
            if (function is null)
            {
                return new Nobody(null);
            }
            try
            {
                return (ITaskEntity)
                    ActivatorUtilities.GetServiceOrCreateInstance(scope, function.Method.DeclaringType!);
            }
            catch (Exception e)
            {
                return new Nobody(e);
            }
        }
    }

    private sealed class Nobody(Exception? reason) : ITaskEntity
    {
        public ValueTask<object?> RunAsync(TaskEntityOperation operation) =>
            operation.Context.Id.Name == WarmUp
                ? new("x")
                : throw (reason ?? Missing("entity", operation.Context.Id.Name));
    }
}
