namespace Ham4Db.Functions.Publishing;

/// <summary>Whether traffic may be sent to an instance.</summary>
/// <param name="Instance">The instance; null if there is none.</param>
/// <param name="Problem">Why not; empty if it may.</param>
internal sealed record RoleCheck(InstanceKey? Instance, string Problem)
{
    /// <summary>The answer is a best guess for callers that need one. A router keeps its state instead.</summary>
    public bool IsGuess { get; init; }

    /// <summary>Not even a guess is safe, because another manager may have decided otherwise.</summary>
    public bool IsCutOff { get; init; }

    /// <summary>The answer for a router; null for "unchanged".</summary>
    public bool? Verdict => IsGuess ? null : Instance is not null;

    public static RoleCheck Yes(InstanceKey instance) => new(instance, "");

    public static RoleCheck No(string problem) => new(null, problem);
}
