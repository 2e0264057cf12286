using Ham4Db.Simulator.Faults;
using Ham4Db.Simulator.Scenarios;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Judging;

/// <summary>G4, G6, G7 and G9: writes stop only for a fault of the cluster itself, and return unless waiting is right.</summary>
internal sealed class OutageRule(Truth truth, WaitingRule waiting)
{
    // The default budget of a switchover, and one second.
    private static readonly TimeSpan WriteStop = TimeSpan.FromSeconds(6);

    // Beyond the tolerance: the write lease, and the recovery itself. This finds what is stuck, not what is slow.
    private static readonly TimeSpan Recovery = TimeSpan.FromSeconds(20);

    private readonly Hearing _hearing = new(truth);
    private TimeSpan _tickedAt;
    private TimeSpan _delay;
    private TimeSpan? _waitedAt;
    private TimeSpan? _aloneAt;
    private TimeSpan? _changedAt;
    private TimeSpan? _suspendedAt;
    private bool _wasSuspended;

    /// <summary>The longest time for which writes stayed stopped although waiting was not right.</summary>
    public TimeSpan LongestDelay { get; private set; }

    public void OnServerChanged(Host actor, Server server) =>
        _changedAt = actor == server.Host ? _changedAt : truth.Now;

    /// <summary>Notes when the agent suspends a working primary on its own, although it is not alone.</summary>
    public void OnChange()
    {
        var primary = truth.Primary;
        var isSuspended = primary.Process is { IsDead: false, IsOnlySignaled: true };
        var isUnprovoked =
            isSuspended
            && !_wasSuspended
            && truth.Now - truth.LastCommitAt < 2 * Application.Interval
            && !truth.WasOrdered(FaultKind.Drill)
            && !(_changedAt > truth.Now - Truth.Aftermath)
            && !(_aloneAt > truth.Now - Truth.Gap)
            && (_hearing.HearsManager(primary) || _hearing.HearsAgent(primary));
        _suspendedAt = isUnprovoked ? truth.Now : _suspendedAt;
        _suspendedAt = isSuspended ? _suspendedAt : null;
        _wasSuspended = isSuspended;
    }

    public void OnTick()
    {
        var outage = truth.Now - truth.LastServedAt;
        var elapsed = truth.Now - _tickedAt;
        _tickedAt = truth.Now;
        _aloneAt = _hearing.IsAlone(truth.Primary) ? truth.Now : _aloneAt;
        if (outage <= elapsed)
        {
            _delay = outage;
            return;
        }

        var isWaitingRight = waiting.IsWaitingRight;
        _waitedAt = isWaitingRight && !ShouldAgentKeepWriting() ? truth.Now : _waitedAt;
        _delay = isWaitingRight || !IsReturnPromised() ? TimeSpan.Zero : _delay + (IsCatchingUp() ? default : elapsed);
        if (outage >= Truth.Gap)
        {
            JudgeCause(outage);
            JudgeDelay();
        }
    }

    private void JudgeDelay()
    {
        LongestDelay = _delay > LongestDelay ? _delay : LongestDelay;
        if (_delay > truth.Setup.Tolerance + Recovery)
        {
            var where = truth.IsWriting ? " through the router" : "";
            truth.Report(
                ViolationKind.LongOutage,
                $"No commit succeeds{where}, although there has been no reason to wait for {_delay.TotalSeconds:0} s."
            );
        }
    }

    private void JudgeCause(TimeSpan outage)
    {
        if (truth.Setup.IsProtected && truth.Now - _suspendedAt > Truth.Gap)
        {
            truth.Report(
                ViolationKind.OwnOutage,
                $"The agent has suspended {truth.Primary}, which was working, although it hears a manager or an agent."
            );
        }

        var recent = truth.StrikesSince(truth.LastServedAt - Truth.Aftermath).Where(one => !IsAbsorbed(one)).ToList();
        if (!IsClusterUnharmed(recent))
        {
            return;
        }

        // After a right wait, the limit of every other outage applies.
        var hasWaited = _waitedAt > truth.LastServedAt;
        var own = recent.FindAll(strike => !strike.IsSwitchover);
        if (truth.WasOrdered(FaultKind.Switchover, FaultKind.SwitchSite, FaultKind.RollingRestart, FaultKind.Rebuild))
        {
            // Only the protected setup promises the budget while Ham4Db's own parts fail.
            if (outage > WriteStop && !hasWaited && (own.Count == 0 || truth.Setup.IsProtected))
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
        else if (!MayOwnFaultsStop(own, hasWaited))
        {
            truth.Report(ViolationKind.OwnOutage, "Writes have stopped, although only parts of Ham4Db have failed.");
        }
    }

    // No manager is needed to keep a primary working, but only a manager can correct a router.
    private bool MayOwnFaultsStop(List<Strike> own, bool hasWaited)
    {
        if (truth.LastCommitAt > truth.LastServedAt)
        {
            return hasWaited;
        }

        return truth.Setup.IsProtected
            ? _aloneAt > truth.LastCommitAt - Application.Interval
            : own.Exists(strike => strike.HitsAgent);
    }

    // The agent of a working primary that hears another agent ends a write stop without any manager.
    private bool ShouldAgentKeepWriting() =>
        truth.LastCommitAt <= truth.LastServedAt
        && !truth.World.Servers.Exists(truth.WasSentPromotion)
        // A promise cannot be taken back, so only a manager can complete the election.
        && !(truth.Setup.IsProtected && truth.Primary.LedTerm is null)
        && _hearing.HearsAgent(truth.Primary)
        && !_hearing.HearsManager(truth.Primary);

    private bool IsCatchingUp() =>
        truth.World.Servers.Exists(server =>
            server.CopiesUntil > truth.Now || (server.IsResponsive && server.IsApplyingBacklog)
        );

    // A server that stays down excuses no further outage once a protected cluster works without it.
    private bool IsAbsorbed(Strike strike) =>
        truth.Setup.IsProtected
        && strike is { Kind: FaultKind.KillServer or FaultKind.PowerFailure, EndedAt: null }
        && truth.LastServedAt - strike.BeganAt > Truth.Aftermath;

    // A router that restarts has lost its writer, so that fault stops writes just as a server's does.
    private bool IsClusterUnharmed(List<Strike> recent) =>
        !recent.Exists(strike => strike.HitsCluster)
        && !(truth.LastCommitAt > truth.LastServedAt && recent.Exists(strike => strike.HitsRouter))
        && (truth.Setup.IsProtected || truth.TakenOut.Count == 0)
        && (
            truth.LastServedAt - truth.WritingSince > Truth.Aftermath
            || !truth.Strikes.Exists(strike => strike.HitsCluster)
        );

    // Outside the protected setup, the manual promises a failover for one failure, if the policy allows a loss.
    private bool IsReturnPromised() =>
        truth.Setup.IsProtected
        || (
            truth.Setup is { RequiresNoLoss: false, ReopensPrimary: true, SkipsSync: false }
            && (truth.Setup.SourceOf.Count > 2 || truth.Setup.Waiting != Waiting.Forever)
            && !truth.Primary.IsOutOfSpace
            && truth.Strikes.Count(strike => !strike.HitsRouter) == 1
            && truth.Strikes[0]
                is { Server.Number: 1, Kind: not (FaultKind.PowerFailureInRack or FaultKind.RestoreServer) }
        );
}
