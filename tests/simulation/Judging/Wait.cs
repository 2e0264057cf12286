using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Judging;

/// <summary>The only reasons for which a manager may leave writes stopped.</summary>
internal enum WaitReason
{
    /// <summary>It reaches no connected majority of the active site.</summary>
    NoMajority,

    /// <summary>It reaches neither the last primary nor all of its possible acknowledgers with intact logs.</summary>
    LastCopy,

    /// <summary>It reaches no primary and acknowledger that may work together.</summary>
    NoAcknowledger,

    /// <summary>A silent site can commit alone, and the active site was down or a promotion was sent.</summary>
    SilentSite,

    /// <summary>Faults, not Ham4Db, destroyed an acknowledged row.</summary>
    RowsDestroyed,
}

/// <param name="Awaited">The servers that it lacks for that reason, and that its status has to name.</param>
internal sealed record Wait(WaitReason Reason, IReadOnlyList<Server> Awaited);
