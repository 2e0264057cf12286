namespace Ham4Db.Cli.Client;

/// <summary>What a recovery would do.</summary>
internal sealed record PlanModel
{
    public required string Kind { get; init; }

    public required InstanceAddress OldPrimary { get; init; }

    public InstanceAddress? Candidate { get; init; }

    public IReadOnlyList<VerdictModel> Verdicts { get; init; } = [];

    public LossModel Loss { get; init; } = new("", "", "");

    public IReadOnlyList<BlockerModel> Blockers { get; init; } = [];

    public IReadOnlyList<PlanStepModel> Steps { get; init; } = [];

    public IReadOnlyList<VerdictModel> LostReplicas { get; init; } = [];

    public IReadOnlyList<InstanceRiskModel> Risks { get; init; } = [];

    public CommitForecastModel? Commits { get; init; }

    public IReadOnlyList<string> Omissions { get; init; } = [];

    public SwitchoverModel? Switchover { get; init; }

    public bool IsExecutable { get; init; }
}

/// <summary>The budget and the preflight of a switchover.</summary>
internal sealed record SwitchoverModel(int BudgetMilliseconds, IReadOnlyList<CheckLineModel> Preflight);

/// <summary>Whether the commits of a new primary would be acknowledged.</summary>
internal sealed record CommitForecastModel(string Outcome, string Description);

/// <summary>A step of a plan.</summary>
internal sealed record PlanStepModel(int Stage, InstanceAddress Target, string Description);

/// <summary>What forbids a plan.</summary>
internal sealed record BlockerModel(string Code, string Reason);

/// <summary>Why an instance was chosen, or not.</summary>
internal sealed record VerdictModel(InstanceAddress Instance, bool IsChosen, bool IsEligible, string Reason);

/// <summary>What a plan would lose.</summary>
internal sealed record LossModel(string Durability, string MissingGtidSet, string Description, string? Verdict = null);

/// <summary>Such a setting of an instance.</summary>
internal sealed record InstanceRiskModel(InstanceAddress Instance, RiskModel Setting);
