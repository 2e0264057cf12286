namespace Ham4Db.Core.Planning;

/// <summary>The settings that the <see cref="PromotionGate"/> applies to one cluster.</summary>
public sealed record GatePolicy
{
    // One network event explains several silent primaries better than several failures do, and such events pass.
    private const int FleetToleranceFactor = 3;

    /// <summary>A majority must confirm a failure. Otherwise one replica suffices, and no manager can veto.</summary>
    public bool RequiresMajority { get; init; } = true;

    /// <summary>How long a primary may be silent or restarting.</summary>
    public TimeSpan Tolerance { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>If more primaries are silent together, an operator decides; 0 for no limit.</summary>
    public int MaxSimultaneousFailovers { get; init; }

    /// <summary>What a failover may lose.</summary>
    public DataLossPolicy DataLoss { get; init; } = DataLossPolicy.Prefer;

    /// <summary>Under <c>require</c>, a dead primary is replaced even if its commits did not wait for replicas.</summary>
    public bool AcceptsAsynchronousLoss { get; init; }

    /// <summary>This manager cannot reach the shared store, so it does not know what other managers decide.</summary>
    public bool IsWithoutStore { get; init; }

    /// <summary>How long an outage must last before the primary may be replaced.</summary>
    public TimeSpan ToleranceFor(PrimaryOutage outage)
    {
        if (outage.IsKilled)
        {
            return TimeSpan.Zero;
        }

        return outage.SilentPrimaries > 1 || outage.WasShared ? Tolerance * FleetToleranceFactor : Tolerance;
    }
}
