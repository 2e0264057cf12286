using System.Text.Json.Serialization;
using Ham4Db.Core.Planning;

namespace Ham4Db.Functions.Records;

/// <summary>How a recovery ended.</summary>
public sealed record RecoveryOutcome
{
    /// <summary>Id of the recovery; empty when it was not opened.</summary>
    public string Uid { get; init; } = "";

    /// <summary>It was opened; otherwise <see cref="Errors"/> says why not.</summary>
    public bool WasAttempted { get; init; }

    /// <summary>The instance that took over; null when none has.</summary>
    public InstanceKey? Successor { get; init; }

    /// <summary>The plan that was executed or that says why nothing was.</summary>
    public RecoveryPlan? Plan { get; init; }

    /// <summary>Replicas that were left behind.</summary>
    public IReadOnlyList<InstanceKey> LostReplicas { get; init; } = [];

    /// <summary>What went wrong, a sentence each.</summary>
    public IReadOnlyList<string> Errors { get; init; } = [];

    /// <summary>No new primary is confirmed, but another instance may accept writes, so the old one must not get its role back automatically.</summary>
    public bool StaysDemoted { get; init; }

    /// <summary>It was neither completed nor undone, and can be resumed.</summary>
    public bool IsInDoubt { get; init; }

    /// <summary>Candidates that have lost their source and were not promoted. They rejoin like former primaries.</summary>
    public IReadOnlyList<InstanceKey> Stranded { get; init; } = [];

    /// <summary>No replica was promoted, but the old primary has returned with stale data.</summary>
    public bool ReturnedStale { get; init; }

    /// <summary>PostgreSQL: the successor had replayed the commit of no transaction from this ID on; null if unknown.</summary>
    public long? PromotedAtXid { get; init; }

    /// <summary>The term that the agents have elected; null if they have elected none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ElectedTerm? Elected { get; init; }

    /// <summary>Whether it did what it was for.</summary>
    public bool IsSuccessful => Successor is not null;

    /// <summary>The outcome with one more thing that went wrong.</summary>
    public RecoveryOutcome With(string error) => this with { Errors = [.. Errors, error] };
}
