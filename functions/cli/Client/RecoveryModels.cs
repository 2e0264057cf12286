namespace Ham4Db.Cli.Client;

/// <summary>A recovery; only what is shown.</summary>
internal sealed record RecoveryModel
{
    public required string Uid { get; init; }

    public string ClusterName { get; init; } = "";

    public string ClusterAlias { get; init; } = "";

    public string Kind { get; init; } = "";

    public string Code { get; init; } = "";

    public required InstanceAddress Failed { get; init; }

    public InstanceAddress? Successor { get; init; }

    public string Actor { get; init; } = "";

    public DateTimeOffset? NoticedAt { get; init; }

    public DateTimeOffset StartedAt { get; init; }

    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>Measured from detection, as in the web UI; null while the recovery runs.</summary>
    public TimeSpan? Duration => EndedAt - (NoticedAt ?? StartedAt);

    public string Status { get; init; } = "";

    /// <summary>Like the status, or <c>degraded</c>. An older service does not send it.</summary>
    public string Result
    {
        get => field ?? Status;
        init;
    }

    public IReadOnlyList<InstanceAddress> LostReplicas { get; init; } = [];

    public IReadOnlyList<string> Errors { get; init; } = [];

    public PlanModel? Plan { get; init; }

    public AcknowledgementModel? Acknowledgement { get; init; }
}

/// <summary>A recovery and what was done in it.</summary>
internal sealed record RecoveryDetailModel(
    RecoveryModel Recovery,
    double? DurationMilliseconds,
    IReadOnlyList<RecoveryStepModel> Steps
);

/// <summary>A step of a recovery.</summary>
internal sealed record RecoveryStepModel
{
    public required string Step { get; init; }

    public InstanceAddress? Target { get; init; }

    public string Message { get; init; } = "";

    public DateTimeOffset StartedAt { get; init; }

    public DateTimeOffset? EndedAt { get; init; }

    public double OffsetMilliseconds { get; init; }

    public double? DurationMilliseconds { get; init; }

    public string Error { get; init; } = "";
}

/// <summary>Who acknowledged a recovery.</summary>
internal sealed record AcknowledgementModel(string By, string Comment, DateTimeOffset At);

/// <summary>A former primary that is set back.</summary>
/// <param name="Instance">Its address.</param>
/// <param name="Source">Whom it would follow; null while there is no primary.</param>
/// <param name="Discarded">What it has and its successor lacks; null while unknown, empty for nothing.</param>
/// <param name="Problem">Why it has not rejoined by itself; empty while nothing was tried.</param>
/// <param name="IsAccepted">It is done as soon as it can be.</param>
internal sealed record RejoinModel(
    InstanceAddress Instance,
    InstanceAddress? Source,
    string? Discarded,
    string Problem,
    bool IsAccepted
);

/// <summary>A demoted server that was accepted as the primary.</summary>
/// <param name="Instance">The server.</param>
/// <param name="Demoted">The servers that were demoted in its place.</param>
/// <param name="IsReadOnly">The server is still read-only.</param>
internal sealed record AcceptedPrimaryModel(
    InstanceAddress Instance,
    IReadOnlyList<InstanceAddress> Demoted,
    bool IsReadOnly
);
