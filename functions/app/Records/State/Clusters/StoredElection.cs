using System.Text.Json;
using Ham4Db.Election;

namespace Ham4Db.Functions.Records;

/// <summary>What the store knows of a cluster's elections. It follows the agents, and decides nothing about the primary.</summary>
/// <param name="First">The record with which they began, as JSON. Any manager can enroll the agents with it.</param>
/// <param name="Number">The latest of the agents' terms that a manager has seen led.</param>
public sealed record StoredElection(string First, long Number) : StoredRecord
{
    /// <summary>The elections that begin with a record.</summary>
    public static StoredElection Of(TermRecord first) =>
        new(JsonSerializer.Serialize(first, ElectionJson.Default.TermRecord), first.Term);

    /// <summary>Whether the agents have led a term of their own, so that a majority of them has taken its server over.</summary>
    public bool HasBegun() => Number > ReadFirst().Term;

    /// <summary>Reads <see cref="First"/>.</summary>
    public TermRecord ReadFirst() => JsonSerializer.Deserialize(First, ElectionJson.Default.TermRecord)!;
}

/// <summary>A term that the agents have elected.</summary>
/// <param name="Primary">Its primary.</param>
/// <param name="Number">The agents' number for it.</param>
/// <param name="MayLoseCommits">Whether that primary may lack acknowledged commits.</param>
public sealed record ElectedTerm(InstanceKey Primary, long Number, bool MayLoseCommits);

/// <summary>Begins or ends a cluster's elections.</summary>
/// <param name="Epoch">The epoch under which the cluster was observed.</param>
/// <param name="Election">The elections that begin; null to end them.</param>
public sealed record SetElections(long Epoch, StoredElection? Election);
