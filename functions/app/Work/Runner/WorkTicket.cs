namespace Ham4Db.Functions.Work;

/// <summary>The input of an orchestration that drives long work.</summary>
/// <param name="Key">
/// The row of the work. It is null in an orchestration of an older release, which then ends and is resumed as an orphan.
/// </param>
/// <param name="Runner">The orchestration. It ends when the row names another.</param>
public sealed record WorkTicket(string? Key, string Runner);
