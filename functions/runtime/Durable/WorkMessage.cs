using DurableTask.Core;
using DurableTask.Core.Common;
using DurableTask.Core.History;

namespace Ham4Db.Runtime.Durable;

/// <summary>A message of the engine, as it is stored.</summary>
internal sealed record WorkMessage(
    long Id,
    string InstanceId,
    string? ExecutionId,
    WorkKind Kind,
    DateTime? Due,
    HistoryEvent Event
)
{
    public TaskMessage Message =>
        new()
        {
            SequenceNumber = Id,
            Event = Event,
            OrchestrationInstance = new() { InstanceId = InstanceId, ExecutionId = ExecutionId },
        };

    public static WorkMessage From(long id, TaskMessage message, WorkKind? kind)
    {
        var (target, due) = (
            message.OrchestrationInstance,
            Entities.IsDelayedEntityMessage(message, out var signal) ? signal : (DateTime?)null
        );
        return new(
            id,
            target.InstanceId,
            target.ExecutionId,
            kind ?? (Entities.IsEntityInstance(target.InstanceId) ? WorkKind.Entity : WorkKind.Orchestration),
            message.Event switch
            {
                TimerFiredEvent timer => timer.FireAt,
                ExecutionStartedEvent start => start.ScheduledStartTime,
                _ => due,
            },
            message.Event
        );
    }
}
