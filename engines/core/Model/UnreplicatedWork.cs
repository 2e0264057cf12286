namespace Ham4Db.Core.Model;

/// <summary>What a primary has that does not move to its successor.</summary>
/// <param name="UnloggedTables">The qualified names of its nonempty unlogged tables.</param>
/// <param name="UnexaminedDatabases">The databases whose tables could not be listed.</param>
/// <param name="HasBaseBackup">A base backup is running.</param>
public sealed record UnreplicatedWork(
    IReadOnlyList<string> UnloggedTables,
    IReadOnlyList<string> UnexaminedDatabases,
    bool HasBaseBackup
);
