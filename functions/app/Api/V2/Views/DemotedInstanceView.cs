namespace Ham4Db.Functions.Api;

/// <summary>A primary that lost its role. Until it has rejoined it is made read-only whenever it is seen writable.</summary>
[SchemaName("DemotedInstance")]
internal sealed record DemotedInstanceView
{
    /// <summary>Its address.</summary>
    public required InstanceKey Key { get; init; }

    /// <summary>Its server id, by which MySQL's and MariaDB's servers are still told when their address has changed; may be empty.</summary>
    public string ServerId { get; init; } = "";

    /// <summary>The recovery that demoted it.</summary>
    public required string RecoveryUid { get; init; }

    /// <summary>When (UTC).</summary>
    public DateTimeOffset At { get; init; }

    /// <summary>What the new primary had when it was promoted; empty when unknown.</summary>
    public string PromotedAt { get; init; } = "";

    /// <summary>PostgreSQL: the successor had replayed the commit of no transaction from this ID on; null if unknown.</summary>
    public long? PromotedAtXid { get; init; }

    /// <summary>Transactions that it has and the new primary lacks; null while unknown, empty for none.</summary>
    public string? ErrantGtidSet { get; init; }

    /// <summary>The replica whose filters omitted rows that the new primary lacks and this server may have; null for none.</summary>
    public InstanceKey? FilteredBy { get; init; }

    /// <summary>Without GTIDs, in words what it has in its binary log and the new primary lacks; empty for nothing and while unknown.</summary>
    public string OwnLog { get; init; } = "";

    /// <summary>Why it has not rejoined; empty while nothing was tried.</summary>
    public string Problem { get; init; } = "";

    /// <summary>By its settings, it replicated every transaction before confirming it, so no client saw its unreplicated ones succeed. A session can override those settings.</summary>
    public bool WasLossless { get; init; }

    /// <summary>It was stopped to be set back, and that is gone on with though it does not answer.</summary>
    public bool IsBegun { get; init; }

    /// <summary>It is not rewound automatically. An operator must review what would be discarded, and request it.</summary>
    public bool AwaitsDecision { get; init; }

    /// <summary>The decision of a person to set it back whatever it alone has; empty for none.</summary>
    public string ApprovalUid { get; init; } = "";

    /// <summary>The approval holds even if the server's transactions cannot be saved.</summary>
    public bool IsApprovalForced { get; init; }

    /// <summary>It has transactions of its own and cannot rejoin without a person's decision.</summary>
    public bool IsInvalidated => !string.IsNullOrEmpty(ErrantGtidSet) || OwnLog.Length > 0;

    /// <summary>The server that was to replace it; null in rows of releases that did not record it.</summary>
    public InstanceKey? Successor { get; init; }

    /// <summary>The successor and the replicas that were moved to it; empty until the promotion has completed.</summary>
    public IReadOnlyList<InstanceKey> Moved { get; init; } = [];

    /// <summary>It could not be fenced when it was demoted, and no probe has seen it read-only since.</summary>
    public bool IsUnfenced { get; init; }

    /// <summary>An operator has removed it, so its agent counts toward no majority. It is still fenced if it returns.</summary>
    public bool IsForgotten { get; init; }

    /// <summary>The manager's clock at the demotion; null in rows of releases that did not record it.</summary>
    public ClockMark? Clock { get; init; }

    /// <summary>It was a candidate that lost its source in an aborted promotion.</summary>
    public bool IsStranded { get; init; }

    /// <summary>It lost its role in a protected cluster, without loss: what only it has was never acknowledged.</summary>
    public bool WasProtected { get; init; }

    /// <summary>It kept a replica, or commits were found on it that did not wait. It may then have acknowledged ones after all.</summary>
    public bool MayHaveCommitted { get; init; }

    /// <summary>An operator promoted a standby site in place of its own, and accepted the loss of what only it has.</summary>
    public bool LostItsSite { get; init; }

    /// <summary>The primary of its lost site, once that has returned with nothing of its own; otherwise null.</summary>
    public InstanceKey? IntactPrimary { get; init; }

    /// <summary>A protected cluster replaced it automatically, because it had returned with older data than its replicas.</summary>
    public bool WasStale { get; init; }

    /// <summary>A rebuild was started. Outside a protected cluster, no automatic one follows.</summary>
    public bool WasRebuildTried { get; init; }

    /// <summary>Its failover gave way to it, promoted no replica, and then found its data stale.</summary>
    public bool ReturnedStale { get; init; }

    /// <summary>When the process that failed had started, by the server's own clock; null if unknown.</summary>
    public DateTimeOffset? ProcessStartedAt { get; init; }

    public static DemotedInstanceView Of(DemotedInstance demoted) =>
        new()
        {
            Key = demoted.Key,
            ServerId = demoted.ServerId,
            RecoveryUid = demoted.RecoveryUid,
            At = demoted.At,
            PromotedAt = demoted.PromotedAt,
            PromotedAtXid = demoted.PromotedAtXid,
            ErrantGtidSet = demoted.ErrantGtidSet,
            FilteredBy = demoted.FilteredBy,
            OwnLog = demoted.OwnLog,
            Problem = demoted.Problem,
            WasLossless = demoted.WasLossless,
            IsBegun = demoted.IsBegun,
            AwaitsDecision = demoted.AwaitsDecision,
            ApprovalUid = demoted.ApprovalUid,
            IsApprovalForced = demoted.IsApprovalForced,
            Successor = demoted.Successor,
            Moved = demoted.Moved,
            IsUnfenced = demoted.IsUnfenced,
            IsForgotten = demoted.IsForgotten,
            Clock = demoted.Clock,
            IsStranded = demoted.IsStranded,
            WasProtected = demoted.WasProtected,
            MayHaveCommitted = demoted.MayHaveCommitted,
            LostItsSite = demoted.LostItsSite,
            IntactPrimary = demoted.IntactPrimary,
            WasStale = demoted.WasStale,
            WasRebuildTried = demoted.WasRebuildTried,
            ReturnedStale = demoted.ReturnedStale,
            ProcessStartedAt = demoted.ProcessStartedAt,
        };

    /// <summary>The record that a snapshot file describes.</summary>
    public DemotedInstance ToRecord() =>
        new()
        {
            Key = Key,
            ServerId = ServerId,
            RecoveryUid = RecoveryUid,
            At = At,
            PromotedAt = PromotedAt,
            PromotedAtXid = PromotedAtXid,
            ErrantGtidSet = ErrantGtidSet,
            FilteredBy = FilteredBy,
            OwnLog = OwnLog,
            Problem = Problem,
            WasLossless = WasLossless,
            IsBegun = IsBegun,
            AwaitsDecision = AwaitsDecision,
            ApprovalUid = ApprovalUid,
            IsApprovalForced = IsApprovalForced,
            Successor = Successor,
            Moved = Moved,
            IsUnfenced = IsUnfenced,
            IsForgotten = IsForgotten,
            Clock = Clock,
            IsStranded = IsStranded,
            WasProtected = WasProtected,
            MayHaveCommitted = MayHaveCommitted,
            LostItsSite = LostItsSite,
            IntactPrimary = IntactPrimary,
            WasStale = WasStale,
            WasRebuildTried = WasRebuildTried,
            ReturnedStale = ReturnedStale,
            ProcessStartedAt = ProcessStartedAt,
        };
}
