namespace Ham4Db.Cli.Client;

/// <summary>The errant transactions of an instance.</summary>
internal sealed record ErrantReportModel
{
    /// <summary>The instance.</summary>
    public required InstanceAddress Instance { get; init; }

    /// <summary>The transactions; empty for none, null when it is not known.</summary>
    public string? GtidSet { get; init; }

    /// <summary>It lost its role and cannot rejoin because of them.</summary>
    public bool IsInvalidated { get; init; }

    /// <summary>Binary logs that hold any.</summary>
    public IReadOnlyList<string> Files { get; init; } = [];

    /// <summary>What they do.</summary>
    public IReadOnlyList<BinlogTransactionModel> Transactions { get; init; } = [];

    /// <summary>What is not shown, and why.</summary>
    public string? Note { get; init; }

    /// <summary>The safe way out.</summary>
    public string? Recommendation { get; init; }

    /// <summary>What can be done.</summary>
    public IReadOnlyList<WayOutModel> WaysOut { get; init; } = [];
}

/// <summary>A transaction in a binary log.</summary>
internal sealed record BinlogTransactionModel(
    string Gtid,
    string File,
    long Position,
    IReadOnlyList<BinlogChangeModel> Changes
);

/// <summary>One change of a transaction in a binary log.</summary>
internal sealed record BinlogChangeModel(string Kind, string Table, string Statement, int Events);

/// <summary>What can be done about errant transactions, as a dry run.</summary>
internal sealed record WayOutModel
{
    /// <summary>What would be asked for.</summary>
    public required WayOutRequestModel Request { get; init; }

    /// <summary>What would be done.</summary>
    public IReadOnlyList<PlanStepModel> Steps { get; init; } = [];

    /// <summary>What is worth knowing before.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>Why it cannot be done.</summary>
    public IReadOnlyList<string> Refusals { get; init; } = [];
}

/// <summary>The operation of a way out.</summary>
internal sealed record WayOutRequestModel(string Kind);
