namespace Ham4Db.Functions.Publishing;

/// <summary>What a router's own configuration means for a change of primary. Each text is a clause without a period.</summary>
/// <param name="Problem">Why some of its clients would not follow a new primary; null for no reason.</param>
/// <param name="Warnings">What could do lesser harm.</param>
internal sealed record RouterSetup(string? Problem, IReadOnlyList<string> Warnings);
