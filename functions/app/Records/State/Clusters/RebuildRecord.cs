using System.Text.Json.Serialization;
using Ham4Db.Core.Rebuilding;

namespace Ham4Db.Functions.Records;

/// <summary>A rebuild. Any manager can continue it from this record.</summary>
public sealed record RebuildRecord : StoredRecord
{
    /// <summary>Unique ID.</summary>
    public required string Uid { get; init; }

    /// <summary>What was requested, with the donor that was chosen.</summary>
    public required RebuildRequest Request { get; init; }

    /// <summary>The primary when it was planned.</summary>
    public required InstanceKey Primary { get; init; }

    /// <summary>The epoch of the latest promotion at that time.</summary>
    public long PromotionEpoch { get; init; }

    /// <summary>Who requested it.</summary>
    public string Actor { get; init; } = "";

    /// <summary>When it was requested (UTC).</summary>
    public DateTimeOffset StartedAt { get; init; }

    /// <summary>Counts the changes of this record.</summary>
    public int Revision { get; init; }

    /// <summary>The current step.</summary>
    public RebuildPhase Phase { get; init; }

    /// <summary>The failed attempts at the current step.</summary>
    public int Failures { get; init; }

    /// <summary>How many times in a row the donor was not available for the copy.</summary>
    public int DonorFailures { get; init; }

    /// <summary>What the current step is doing or waiting for.</summary>
    public string Progress { get; init; } = "";

    /// <summary>From 0 to 100; null if unknown.</summary>
    public int? Percent { get; init; }

    /// <summary>The replication delay to restore.</summary>
    public long DelaySeconds { get; init; }

    /// <summary>It is an openGauss cascade standby, and stays one.</summary>
    public bool IsCascade { get; init; }

    /// <summary>The position that the server has to reach; null until it replicates.</summary>
    public string? Goal { get; init; }

    /// <summary>The last of a MariaDB server's own transactions that its copy lacks; empty for none.</summary>
    public string OwnToFetch { get; init; } = "";

    /// <summary>Everything that only this server had is known to be exported.</summary>
    public bool IsSaved { get; init; }

    /// <summary>How many transactions the export has; 0 also if they were not counted.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long SavedTransactions { get; init; }

    /// <summary>The agent may have been told to replace the data.</summary>
    public bool MayBeInstalled { get; init; }

    /// <summary>Who canceled it; null if nobody did.</summary>
    public string? CanceledBy { get; init; }

    /// <summary>Where the export and the old data are, and other remarks.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>Why it failed; empty if it has not.</summary>
    public string Error { get; init; } = "";

    /// <summary>Whether the agent rewinds the server in place, so that no donor is copied first.</summary>
    public bool Rewinds() =>
        Request
            is {
                Mode: RebuildMode.Rebuild,
                Donor: null,
                FromBackup: false,
                Instance.Engine: DatabaseEngine.PostgreSql
            };

    /// <summary>Whether a step has failed, or the rebuild was canceled.</summary>
    public bool HasFailed() => Error.Length > 0;

    /// <summary>The record at the start of another step.</summary>
    public RebuildRecord Enter(RebuildPhase phase) =>
        this with
        {
            Phase = phase,
            Failures = 0,
            Progress = "",
            Percent = null,
        };

    /// <summary>The record after its last productive step.</summary>
    public RebuildRecord Finish(string error = "") =>
        Enter(Request.Copies() ? RebuildPhase.Cleanup : RebuildPhase.Ended) with
        {
            Error = error,
        };

    /// <summary>The record with further remarks.</summary>
    public RebuildRecord Note(params IEnumerable<string> notes) => this with { Notes = [.. Notes.Union(notes)] };
}
