using Ham4Db.Core.Model;

namespace Ham4Db.Core.Reconciliation;

/// <summary>One difference between the desired and the observed state of a cluster.</summary>
/// <param name="Instance">The member.</param>
/// <param name="Kind">What differs.</param>
/// <param name="Description">The difference as a sentence.</param>
/// <param name="Obstacle">Why it is not safe to repair now, as a sentence; empty if it is.</param>
public sealed record Difference(InstanceKey Instance, DifferenceKind Kind, string Description, string Obstacle = "")
{
    /// <summary>Whether nothing stands in the way of its repair.</summary>
    public bool IsSafe() => Obstacle.Length == 0;

    /// <summary>Whether its repair completes a change of the primary, which does not depend on automatic recovery.</summary>
    public bool IsRejoin() => Kind is DifferenceKind.LeftBehind or DifferenceKind.FormerPrimary;

    /// <summary>Whether its repair follows an operator's placement, which does not depend on automatic recovery either.</summary>
    public bool IsAboutPlacement() =>
        Kind is DifferenceKind.WrongAcknowledgers or DifferenceKind.WrongSource or DifferenceKind.LostLeader;
}
