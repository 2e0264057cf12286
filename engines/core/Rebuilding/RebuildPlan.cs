using Ham4Db.Core.Model;

namespace Ham4Db.Core.Rebuilding;

/// <summary>What a rebuild would do.</summary>
/// <param name="Instance">The server.</param>
public sealed record RebuildPlan(InstanceKey Instance)
{
    /// <summary>The server that is copied; null for none.</summary>
    public InstanceKey? Donor { get; init; }

    /// <summary>The steps.</summary>
    public IReadOnlyList<string> Steps { get; init; } = [];

    /// <summary>Why it cannot be done; empty if it can.</summary>
    public IReadOnlyList<string> Refusals { get; init; } = [];

    /// <summary>The server holds data that would be replaced.</summary>
    public bool NeedsConfirmation { get; init; }

    /// <summary>Shell commands that do the same without agents; empty if the agents can do it.</summary>
    public IReadOnlyList<string> Commands { get; init; } = [];
}
