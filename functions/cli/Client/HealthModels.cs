namespace Ham4Db.Cli.Client;

/// <summary>The service's verdict on a cluster.</summary>
internal sealed record HealthModel(string State, IReadOnlyList<HealthReasonModel> Reasons)
{
    public const string Healthy = "healthy";

    /// <summary>What is shown for a service that is older than the verdict.</summary>
    public static HealthModel Unknown { get; } =
        new("unknown", [new("This version of the manager does not report health.", "ham4db analysis")]);

    /// <summary>Higher is worse.</summary>
    public int Severity =>
        State switch
        {
            Healthy => 0,
            "atRisk" => 1,
            "down" => 3,
            _ => 2,
        };
}

/// <summary>One reason why a cluster is not healthy.</summary>
internal sealed record HealthReasonModel(string Description, string Command);

/// <summary>The readiness check of a cluster.</summary>
internal sealed record CheckModel(
    string Alias,
    string Status,
    IReadOnlyList<CheckLineModel> Lines,
    ProtectionModel? Protection
);

/// <summary>One result of a readiness check.</summary>
internal sealed record CheckLineModel(string Topic, string Status, string Description, string Fix);
