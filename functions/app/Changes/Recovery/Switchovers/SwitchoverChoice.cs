namespace Ham4Db.Functions.Changes;

/// <summary>What an operator has asked of a switchover.</summary>
/// <param name="Designated">The successor; null for none in particular.</param>
/// <param name="MayChoose">Without a designated successor, the best of several replicas is chosen.</param>
/// <param name="BudgetMilliseconds">How long writes may stop; null for the cluster's budget.</param>
/// <param name="Site">The standby site to which the primary moves; null keeps it at its own.</param>
public sealed record SwitchoverChoice(
    InstanceKey? Designated,
    bool MayChoose,
    int? BudgetMilliseconds,
    string? Site = null
)
{
    /// <summary>The members that a router has just failed to connect to. A dry run does not test that.</summary>
    public IReadOnlyList<InstanceKey> Unreached { get; init; } = [];

    /// <summary>The choice of a stored request.</summary>
    public static SwitchoverChoice Of(RecoveryRequest request) =>
        new(request.Designated, request.ChooseSuccessor, request.BudgetMilliseconds, request.Site);
}
