namespace Ham4Db.Storage;

/// <summary>A row that was changed in two places, as JSON. A version is null where the row did not exist.</summary>
/// <param name="Before">What both places began with.</param>
/// <param name="Ours">The local version.</param>
/// <param name="Theirs">The version in the shared store.</param>
/// <param name="Merged">The result of merging them member by member.</param>
public sealed record MergedRow(string? Before, string? Ours, string? Theirs, string Merged);
