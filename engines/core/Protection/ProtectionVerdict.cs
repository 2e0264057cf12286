namespace Ham4Db.Core.Protection;

/// <summary>The one function that decides whether a cluster is protected. The CLI, web UI, API and metrics only display it. Pure.</summary>
public static class ProtectionVerdict
{
    private static readonly ProtectionLack NotObserved = new(
        LackCode.NotObserved,
        "A recovery is running, or no manager has inspected the cluster recently.",
        "Wait for the next probe or for the end of a recovery. If this persists, see the service's log.",
        []
    );

    /// <summary>The verdict on a cluster that lacks nothing, until its term says so.</summary>
    public static ClusterProtection NotInTerm { get; } =
        new(
            IsProtected: false,
            [
                new(
                    LackCode.NotObserved,
                    "The managers have not recorded the protection yet.",
                    "Wait for the next probe.",
                    []
                ),
            ]
        );

    /// <summary>The verdict on a paused cluster.</summary>
    public static ClusterProtection Paused { get; } =
        new(
            IsProtected: false,
            [new(LackCode.Paused, "The cluster is paused.", "Run 'ham4db resume' when your work is done.", [])]
        );

    /// <summary>The verdict on a cluster that meets every other condition.</summary>
    /// <param name="obstacle">Why its agents cannot begin their elections.</param>
    public static ClusterProtection WithoutElections(string obstacle) =>
        new(
            IsProtected: false,
            [
                new(
                    LackCode.NoElections,
                    $"The agents do not elect the primary. {obstacle}",
                    "Upgrade every manager and agent, and correct what is named here. Elections then begin automatically.",
                    []
                ),
            ]
        );

    /// <summary>Judges a cluster.</summary>
    public static ClusterProtection Judge(ProtectionFacts facts)
    {
        if (facts.Setups is null)
        {
            return new(IsProtected: false, [NotObserved]);
        }

        var lacks = ServerLacks
            .Of(facts)
            .Concat(AgentLacks.Of(facts))
            .Concat(CommitLacks.Of(facts))
            .Concat(StartLacks.Of(facts))
            .Concat(FailoverLacks.Of(facts))
            .GroupBy(lack => (lack.Code, lack.Description, lack.Remedy))
            .Select(same => same.First() with { Servers = [.. same.SelectMany(lack => lack.Servers)] })
            .ToList();
        return new(IsProtected: lacks.Count == 0, lacks);
    }
}
