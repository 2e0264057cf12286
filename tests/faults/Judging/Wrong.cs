namespace Ham4Db.Faults.Tests.Judging;

/// <summary>A violation of a guarantee.</summary>
/// <param name="Kind">Of which kind.</param>
/// <param name="Text">A sentence.</param>
internal sealed record Wrong(WrongKind Kind, string Text)
{
    public Guarantee Guarantee =>
        Kind switch
        {
            WrongKind.TwoPrimaries or WrongKind.MinorityPromotion or WrongKind.UnreportedFence => Guarantee.G1,
            WrongKind.LostRows or WrongKind.SilentLoss or WrongKind.UncorrectedLoss or WrongKind.FalseForecast =>
                Guarantee.G2,
            WrongKind.NeedlessFailover or WrongKind.SlowFailover => Guarantee.G3,
            WrongKind.StaleDecision => Guarantee.G4,
            WrongKind.NoCommitAfterPromotion or WrongKind.FalseSuccess => Guarantee.G5,
            WrongKind.OverBudget or WrongKind.NeedlessRefusal => Guarantee.G6,
            WrongKind.LongOutage or WrongKind.SilentDifference or WrongKind.SilentDrift or WrongKind.NotRepaired =>
                Guarantee.G7,
            WrongKind.FalseHealth or WrongKind.WrongPrimary or WrongKind.SilentAbsence or WrongKind.NotFound =>
                Guarantee.G8,
            _ => Guarantee.Lab,
        };

    public override string ToString() => $"{Guarantee} {Kind}: {Text}";
}

/// <summary>The guarantees that the judge checks.</summary>
internal enum Guarantee
{
    /// <summary>One writer.</summary>
    G1,

    /// <summary>No silent loss.</summary>
    G2,

    /// <summary>Patience.</summary>
    G3,

    /// <summary>Facts beat memory.</summary>
    G4,

    /// <summary>Success means a commit.</summary>
    G5,

    /// <summary>A switchover does no harm.</summary>
    G6,

    /// <summary>Convergence.</summary>
    G7,

    /// <summary>Truthful health.</summary>
    G8,

    /// <summary>No guarantee: the lab itself failed.</summary>
    Lab,
}

/// <summary>Kinds of violations.</summary>
internal enum WrongKind
{
    /// <summary>Two servers accepted writes although a manager could have fenced one, or the policy forbids it.</summary>
    TwoPrimaries,

    /// <summary>A replica was promoted without a majority of witnesses.</summary>
    MinorityPromotion,

    /// <summary>An old primary could not be fenced, and the product did not say so.</summary>
    UnreportedFence,

    /// <summary>Acknowledged rows are missing although the settings promise them.</summary>
    LostRows,

    /// <summary>Acknowledged rows are missing, and no recovery reports a loss.</summary>
    SilentLoss,

    /// <summary>The old primary is back with the missing rows, and the loss is still reported as only possible.</summary>
    UncorrectedLoss,

    /// <summary>The plan had said that nothing acknowledged would be lost.</summary>
    FalseForecast,

    /// <summary>A primary was replaced before its tolerance had passed, or after it was back.</summary>
    NeedlessFailover,

    /// <summary>A killed primary was not replaced, and no true reason was given.</summary>
    SlowFailover,

    /// <summary>A working primary was fenced or replaced because of an old decision or the wall clock.</summary>
    StaleDecision,

    /// <summary>A replica was promoted, and clients still could not commit.</summary>
    NoCommitAfterPromotion,

    /// <summary>A recovery succeeded, and its successor never acknowledged a commit although nothing else went wrong.</summary>
    FalseSuccess,

    /// <summary>A switchover stopped writes for longer than its budget.</summary>
    OverBudget,

    /// <summary>A switchover did not happen, although nothing was in its way.</summary>
    NeedlessRefusal,

    /// <summary>A replica has lost a setting, and the verdict does not name it.</summary>
    SilentDrift,

    /// <summary>Nobody could commit for too long, and no true reason was given.</summary>
    LongOutage,

    /// <summary>A server has other rows than the primary, and nobody is told.</summary>
    SilentDifference,

    /// <summary>After the last fault, a protected cluster lacks writes, a member or its protection.</summary>
    NotRepaired,

    /// <summary>The cluster was shown as healthy while no client could commit.</summary>
    FalseHealth,

    /// <summary>The product names another primary than the one that accepts writes.</summary>
    WrongPrimary,

    /// <summary>A server is gone, and nobody is told.</summary>
    SilentAbsence,

    /// <summary>The product did not find all servers.</summary>
    NotFound,

    /// <summary>The lab itself failed: the round says nothing about the product.</summary>
    Lab,
}
