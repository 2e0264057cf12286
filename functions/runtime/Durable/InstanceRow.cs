using DurableTask.Core;

namespace Ham4Db.Runtime.Durable;

/// <summary>What is known of an orchestration.</summary>
internal sealed record InstanceRow(
    string Id,
    string Name,
    OrchestrationStatus Status,
    DateTime CreatedAt,
    DateTime UpdatedAt,
    string? Input,
    string? Output,
    string? CustomStatus,
    FailureDetails? Failure
)
{
    public bool HasEnded => InstanceTable.HasEnded(Status);
}
