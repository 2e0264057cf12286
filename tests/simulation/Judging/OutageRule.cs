using Ham4Db.Simulator.Faults;
using Ham4Db.Simulator.Managers;
using Ham4Db.Simulator.Scenarios;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Judging;

/// <summary>G4, G6, G7 and G9: writes stop only for a fault of the cluster itself, and return as soon as they safely can.</summary>
internal sealed class OutageRule(Truth truth)
{
    // The default budget of a switchover, and one second.
    private static readonly TimeSpan WriteStop = TimeSpan.FromSeconds(6);

    // Beyond the tolerance: the write lease, and the recovery itself. This finds what is stuck, not what is slow.
    private static readonly TimeSpan Recovery = TimeSpan.FromSeconds(20);

    // A failover that a fault has caused may still begin this long after the fault's end.
    private static readonly TimeSpan Aftermath = TimeSpan.FromSeconds(15);

    private TimeSpan? _possibleSince;

    /// <summary>The longest time for which writes stayed stopped although a manager reached a majority.</summary>
    public TimeSpan LongestDelay { get; private set; }

    public void OnTick()
    {
        var outage = truth.Now - truth.LastCommitAt;
        if (outage < Truth.Gap)
        {
            _possibleSince = null;
            return;
        }

        var strikes = truth.StrikesSince(truth.LastCommitAt - Aftermath).Where(strike => !IsAbsorbed(strike)).ToList();
        if (IsClusterUnharmed(strikes))
        {
            JudgeUnharmed(outage, strikes);
        }

        _possibleSince = CouldWrite() ? _possibleSince ?? truth.Now : null;
        var delay = truth.Now - (_possibleSince ?? truth.Now);
        LongestDelay = delay > LongestDelay ? delay : LongestDelay;
        if (delay > truth.Setup.Tolerance + Recovery)
        {
            truth.Report(
                ViolationKind.LongOutage,
                $"No commit succeeds, although a manager has reached a majority since {_possibleSince!.Value.TotalSeconds:0.0}."
            );
        }
    }

    // A server that stays down excuses no further outage once a protected cluster works without it.
    private bool IsAbsorbed(Strike strike) =>
        truth.Setup.IsProtected
        && strike is { Kind: FaultKind.KillServer or FaultKind.PowerFailure, EndedAt: null }
        && truth.LastCommitAt - strike.BeganAt > Aftermath;

    private bool IsClusterUnharmed(List<Strike> recent) =>
        !recent.Exists(strike => strike.HitsCluster)
        && truth.TakenOut.Count == 0
        && (truth.LastCommitAt - truth.WritingSince > Aftermath || !truth.Strikes.Exists(strike => strike.HitsCluster));

    private void JudgeUnharmed(TimeSpan outage, List<Strike> recent)
    {
        var isSwitchingOver = truth.Happened(
            FaultKind.Switchover,
            FaultKind.SwitchSite,
            FaultKind.RollingRestart,
            FaultKind.Rebuild
        );
        var own = recent.FindAll(strike => !strike.IsSwitchover);
        if (isSwitchingOver)
        {
            // Only the protected setup promises the budget while Ham4Db's own parts fail.
            if (outage > WriteStop && (own.Count == 0 || (truth.Setup.IsProtected && CanEndWriteStop(own))))
            {
                truth.Report(
                    ViolationKind.LongWriteStop,
                    $"A switchover has stopped writes for more than {WriteStop.TotalSeconds} s."
                );
            }
        }
        else if (own.Count == 0)
        {
            truth.Report(ViolationKind.NeedlessOutage, "Writes have stopped, although every fault ended long ago.");
        }
        else if (truth.Setup.IsProtected || !own.Exists(strike => strike.HitsAgent))
        {
            truth.Report(ViolationKind.OwnOutage, "Writes have stopped, although only parts of Ham4Db have failed.");
        }
    }

    // The budget holds while a manager or the primary's agent lives.
    private static bool CanEndWriteStop(List<Strike> own) =>
        !own.Exists(strike => strike.HitsAgent) || !own.Exists(strike => strike.HitsManagerOrStore);

    private bool CouldWrite() =>
        (truth.Setup.IsProtected || IsPlainFailure()) && truth.Site.Managers.Exists(CouldRestoreWrites);

    // Outside the protected setup, the manual promises a failover for one failure, if the policy allows a loss.
    private bool IsPlainFailure() =>
        truth.Setup is { RequiresNoLoss: false, ReopensPrimary: true, SkipsSync: false }
        && (truth.Setup.SourceOf.Count > 2 || truth.Setup.Waiting != Waiting.Forever)
        && !truth.Primary.IsOutOfSpace
        && truth.Strikes.Count(strike => !strike.HitsRouter) == 1
        && truth.Strikes[0] is { Server.Number: 1, Kind: not FaultKind.PowerFailureInRack };

    private bool CouldRestoreWrites(Manager manager)
    {
        var servers = truth.World.Servers.FindAll(server =>
            server.Host.IsAtSecondSite == truth.Primary.Host.IsAtSecondSite
        );
        var group = servers.FindAll(server =>
            IsUp(server) && truth.Reaches(manager, server) && !truth.TakenOut.Contains(server)
        );
        var isConnected = group.TrueForAll(one =>
            group.TrueForAll(other => truth.World.Network.Connects(one.Host, other.Host))
        );
        if (group.Count * 2 <= servers.Count || !isConnected || truth.Happened(FaultKind.RestoreServer))
        {
            return false;
        }

        // Without the primary, any replica may hold the only other copy of a commit, and a relay log is not durable.
        var acknowledgers = servers.FindAll(server => truth.Setup.MayAcknowledge(server.Number, truth.Primary.Number));
        return group.Contains(truth.Primary)
            ? acknowledgers.Exists(group.Contains)
            : (
                acknowledgers.TrueForAll(group.Contains)
                && acknowledgers.TrueForAll(server =>
                    server is WalServer || server.Process.StartedAt < truth.LastCommitAt
                )
            );

        static bool IsUp(Server server) =>
            (server.IsResponsive && !server.IsOutOfSpace)
            || server is { Phase: ServerPhase.Running, Process.IsOnlySignaled: true };
    }
}
