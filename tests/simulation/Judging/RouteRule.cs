using Ham4Db.Simulator.Faults;
using Ham4Db.Simulator.Scenarios;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Judging;

/// <summary>G5: a server that the router cannot use is not promoted while an equal one can be used.</summary>
internal sealed class RouteRule(Truth truth)
{
    /// <summary>A new primary has no rows of its own until its first commit, so only that moment can match.</summary>
    public void OnChange()
    {
        // Further faults, a preference and a placement can each make the servers unequal.
        if (
            truth.Strikes is not [{ IsRouterGap: true, EndedAt: null } gap, var cause]
            || !ReplacesPrimary(cause)
            || truth.Primary != gap.Server
            || truth.Setup is { HasPreferredServer: true } or { IsPlaced: true }
        )
        {
            return;
        }

        var equal = truth.World.Servers.Find(other => IsEqual(other, gap.Server));
        if (equal is not null)
        {
            truth.Report(
                ViolationKind.WrongRoute,
                $"{gap.Server} was promoted, although the router cannot use it and {equal} has the same rows."
            );
        }
    }

    private static bool ReplacesPrimary(Strike strike) =>
        strike is { Kind: FaultKind.Switchover } or { Kind: FaultKind.KillServer, Server.Number: 1 };

    private bool IsEqual(Server other, Server promoted) =>
        other != promoted
        && truth.Setup.SourceOf[other.Number - 1] == 0
        && !promoted.StoredRows.Except(other.StoredRows).Any();
}
