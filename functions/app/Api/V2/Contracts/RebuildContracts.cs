using Ham4Db.Core.Rebuilding;

namespace Ham4Db.Functions.Api;

/// <summary>A request to rebuild or add a replica.</summary>
/// <param name="Instance">The server, as host:port.</param>
/// <param name="Mode">What is done with it. The default is rebuild.</param>
/// <param name="Donor">The server to copy. The default is a healthy replica, or else the primary.</param>
/// <param name="Confirm">Whether existing data may be replaced.</param>
/// <param name="FromBackup">Whether the agent restores a backup instead of copying a server.</param>
internal sealed record RebuildBody(
    string? Instance,
    RebuildMode? Mode,
    string? Donor,
    bool? Confirm,
    bool? FromBackup = null
);

/// <summary>The answer to a request for a rebuild.</summary>
/// <param name="Plan">What is done, or why nothing can be.</param>
/// <param name="Rebuild">The rebuild that was started; null for a dry run.</param>
internal sealed record RebuildAnswer(RebuildPlan Plan, RebuildRecordView? Rebuild);

/// <summary>The acknowledgment of an export and of the data that its rebuild has kept.</summary>
/// <param name="KeepDays">For how many more days the agent keeps them; <c>AuditPurgeDays</c> if omitted.</param>
internal sealed record ExportAcknowledgmentBody(int? KeepDays = null);
