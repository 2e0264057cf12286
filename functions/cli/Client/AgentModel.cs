namespace Ham4Db.Cli.Client;

/// <summary>A registered agent; only what is shown.</summary>
internal sealed record AgentModel
{
    public required string Id { get; init; }

    public string State { get; init; } = "";

    public InstanceAddress? Instance { get; init; }

    /// <summary>Null if its server is not monitored.</summary>
    public string? ClusterId { get; init; }

    public double SelfFencingSeconds { get; init; }

    public IReadOnlyList<string> Warnings { get; init; } = [];
}
