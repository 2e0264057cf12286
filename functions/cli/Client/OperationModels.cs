namespace Ham4Db.Cli.Client;

/// <summary>An operation; only what is shown.</summary>
internal sealed record OperationModel
{
    public required string Uid { get; init; }

    public required OperationRequestModel Request { get; init; }

    public string ClusterName { get; init; } = "";

    public string ClusterAlias { get; init; } = "";

    public string Actor { get; init; } = "";

    public DateTimeOffset StartedAt { get; init; }

    public string Status { get; init; } = "";

    public OperationPlanModel? Plan { get; init; }

    public IReadOnlyList<InstanceAddress> Done { get; init; } = [];

    public IReadOnlyList<string> Errors { get; init; } = [];
}

/// <summary>An operation and what was done in it.</summary>
internal sealed record OperationDetailModel(
    OperationModel Operation,
    double? DurationMilliseconds,
    IReadOnlyList<RecoveryStepModel> Steps
);

/// <summary>What an operation would do.</summary>
internal sealed record OperationPlanModel
{
    public IReadOnlyList<PlanStepModel> Steps { get; init; } = [];

    public IReadOnlyList<string> Warnings { get; init; } = [];

    public IReadOnlyList<string> Refusals { get; init; } = [];

    public IReadOnlyList<VerdictModel> LeftOut { get; init; } = [];
}

/// <summary>What was asked for.</summary>
internal sealed record OperationRequestModel(string Kind, InstanceAddress Instance, InstanceAddress? Target);
