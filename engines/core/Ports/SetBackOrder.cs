namespace Ham4Db.Core.Ports;

/// <summary>On whose behalf an instance is set back.</summary>
/// <param name="Uid">The recovery that took its role, or a person's decision; what is begun under one is done once.</param>
/// <param name="Epoch">Fencing token: an older one is refused.</param>
/// <param name="Reason">For the log on the instance's host.</param>
public sealed record SetBackOrder(string Uid, long Epoch, string Reason)
{
    /// <summary>A person has said that what the instance alone has may be discarded.</summary>
    public bool IsApproved { get; init; }

    /// <summary>Every commit of the instance waited for a standby, so no client has seen those succeed that only it has.</summary>
    public bool CommitsWaited { get; init; }

    /// <summary>The instance was found to have transactions of its own, which may be discarded.</summary>
    public bool DiscardsOwn { get; init; }

    /// <summary>An earlier rejoin left a standby that cannot catch up.</summary>
    public bool NeedsFullCopy { get; init; }

    /// <summary>It started with less than its successor has of their common log: only a whole copy makes it a standby.</summary>
    public bool StartedBehind { get; init; }

    /// <summary>The server whose data is rewound or replaced; null where the order changes no data.</summary>
    public ExpectedServer? Server { get; init; }
}
