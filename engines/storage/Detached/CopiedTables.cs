namespace Ham4Db.Storage;

/// <summary>What a process keeps of a shared store for the time in which that cannot be reached.</summary>
/// <param name="All">Tables that are copied whole, with everybody's changes.</param>
/// <param name="Own">Tables of which only what this process writes is kept.</param>
/// <param name="Unmerged">Tables that mean nothing to others: what is written there meanwhile is dropped when the store is back.</param>
/// <param name="Order">A number in rows that only rises: of two rows that were changed in the same place, the one with the greater number wins there.</param>
public sealed record CopiedTables(
    IReadOnlyList<string> All,
    IReadOnlyList<string> Own,
    IReadOnlyList<string> Unmerged,
    string Order
)
{
    /// <summary>Puts in order what no longer fits together in a merged row: gets the table and the row.</summary>
    public Func<string, MergedRow, string> Settle { get; init; } = (_, row) => row.Merged;

    /// <summary>Tables that cannot be used without the shared store, because a missing row would be taken for a fact.</summary>
    public IReadOnlyList<string> SharedOnly { get; init; } = [];
}
