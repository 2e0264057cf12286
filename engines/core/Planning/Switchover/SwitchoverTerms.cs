using Ham4Db.Core.Health;
using Ham4Db.Core.Model;

namespace Ham4Db.Core.Planning;

/// <summary>How a switchover stops writes, and what its preflight found on the running servers.</summary>
/// <param name="BudgetMilliseconds">How long writes may stop before the switchover is undone.</param>
public sealed record SwitchoverTerms(int BudgetMilliseconds) : StoredRecord
{
    /// <summary>The old primary's agent shuts it down before the promotion.</summary>
    public bool ShutsDown { get; init; }

    /// <summary>The data loss policy is <c>require</c>, so the write stop watches longer for privileged writers.</summary>
    public bool IsStrict { get; init; }

    /// <summary>The results of the preflight. Each failure is also a blocker of the plan.</summary>
    public IReadOnlyList<CheckLine> Preflight { get; init; } = [];

    /// <summary>Standbys restore WAL from an archive.</summary>
    public bool UsesArchive { get; init; }
}
