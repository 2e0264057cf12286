using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Faults.Tests.Judging;
using Ham4Db.Faults.Tests.Network;

namespace Ham4Db.Faults.Tests.Faults;

/// <summary>A fault that happened.</summary>
/// <param name="Kind">Which.</param>
/// <param name="Host">The server, manager or store that it struck; empty for a partition.</param>
/// <param name="At">When it began.</param>
internal sealed record Strike(FaultKind Kind, string Host, TimeSpan At)
{
    /// <summary>When it was over; null while it is not.</summary>
    public TimeSpan? BackAt { get; set; }

    /// <summary>The links that it cut; null for none.</summary>
    public Cut? Cut { get; init; }

    /// <summary>Just before, the product's plan said that losing this server would lose nothing.</summary>
    public bool PromisedNoLoss { get; init; }

    public Span Span => new(At, BackAt ?? Span.Never);

    /// <summary>The process ended without notice.</summary>
    public bool IsCrash => Kind is FaultKind.Kill or FaultKind.ManagerKill or FaultKind.StoreLoss || IsSetback;

    /// <summary>The server may come back with an older state.</summary>
    public bool IsSetback => Kind is FaultKind.PowerCut or FaultKind.OldCopy;

    /// <summary>The host does not serve while it lasts.</summary>
    public bool StopsHost => IsCrash || Kind is FaultKind.Hang or FaultKind.Pause or FaultKind.Restart;

    /// <summary>The host serves, but badly.</summary>
    public bool ImpairsHost => Kind is FaultKind.Slow or FaultKind.NoConnections or FaultKind.FullDisk;

    /// <summary>It stops or impairs a host, or cuts one of its links.</summary>
    public bool Affects(string host) =>
        (Host == host && (StopsHost || ImpairsHost))
        || (Cut is not null && Cut.Inside.Concat(Cut.Outside).Contains(host));
}
