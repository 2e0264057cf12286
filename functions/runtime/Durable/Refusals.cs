using DurableTask.Core;
using DurableTask.Core.Exceptions;
using DurableTask.Core.History;

namespace Ham4Db.Runtime.Durable;

/// <summary>What a parent hears of a child that the engine says nothing about.</summary>
internal static class Refusals
{
    /// <summary>The engine does not look for others of the same id.</summary>
    public static TaskMessage Of(ExecutionStartedEvent child, OrchestrationStatus existing) =>
        Failed(
            child.ParentInstance.OrchestrationInstance,
            child.ParentInstance.TaskScheduleId,
            typeof(OrchestrationAlreadyExistsException).FullName!,
            $"An orchestration with id '{child.OrchestrationInstance.InstanceId}' is {existing} already."
        );

    /// <summary>The engine gives no reason for a child that was terminated.</summary>
    public static TaskMessage Explained(TaskMessage message, string child) =>
        message.Event is SubOrchestrationInstanceFailedEvent { FailureDetails: null } failed
            ? Failed(
                message.OrchestrationInstance,
                failed.TaskScheduledId,
                "Terminated",
                $"The orchestration '{child}' was terminated: {failed.Reason}"
            )
            : message;

    private static TaskMessage Failed(OrchestrationInstance parent, int step, string type, string text) =>
        new()
        {
            OrchestrationInstance = parent,
            Event = new SubOrchestrationInstanceFailedEvent(
                -1,
                step,
                text,
                null,
                new(type, text, null, null, isNonRetriable: true)
            ),
        };
}
