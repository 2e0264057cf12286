using Ham4Db.Simulator.Scenarios;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Judging;

/// <summary>G3: a primary that has not crashed is replaced only after it has been unavailable for the tolerance.</summary>
internal sealed class PatienceRule(Truth truth)
{
    // A manager counts silence from the last response, which can be this much earlier than the fault.
    private static readonly TimeSpan SilenceError = TimeSpan.FromSeconds(1);

    private Server? _primary;
    private TimeSpan _reignedSince;
    private TimeSpan _unavailable;
    private TimeSpan _lookedAt;
    private bool _wasUnavailable;
    private bool _hasOpened;

    public void OnChange()
    {
        _unavailable += _wasUnavailable ? truth.Now - _lookedAt : TimeSpan.Zero;
        _lookedAt = truth.Now;
        var primary = truth.Primary;

        // A primary that wakes in an earlier term than its successor's has no acknowledger, and takes nothing back.
        primary = primary.LedTerm < _primary?.LedTerm ? _primary : primary;
        if (primary != _primary)
        {
            Judge(primary);
            _primary = primary;
            _reignedSince = truth.Now;
            _unavailable = TimeSpan.Zero;
            _hasOpened = false;
        }

        // An elected PostgreSQL candidate is promoted before it may commit. Until then, no client depends on it.
        _hasOpened |= primary is not PostgreSqlServer { StartsInert: true, StandbyNames: PostgreSqlServer.Nobody };
        _wasUnavailable =
            !primary.IsResponsive
            || primary.IsOutOfSpace
            || IsClosedWithoutAgent(primary)
            || truth.Site.Managers.Exists(manager => IsCutOff(manager.Host, primary));
    }

    // A member of an elected cluster starts read-only, and only its agent can change that.
    private bool IsClosedWithoutAgent(Server primary) =>
        truth.Setup.IsProtected
        && !primary.AcceptsWrites
        && truth.AgentOf(primary) is not { Listening.IsRunning: true };

    private bool IsCutOff(Host manager, Server primary) =>
        !truth.World.Network.Connects(manager, primary.Host) || manager.IsUnreliable || primary.Host.IsUnreliable;

    private void Judge(Server successor)
    {
        var isOrdered = truth.WasOrdered(
            FaultKind.Switchover,
            FaultKind.RollingRestart,
            FaultKind.ForceFailover,
            FaultKind.SwitchSite,
            FaultKind.LoseSite,
            FaultKind.Drill
        );
        if (_primary is null || !_hasOpened || isOrdered || HasCrashed(_primary) || IsDocumentedLimit())
        {
            return;
        }

        if (_unavailable < truth.Setup.Tolerance - SilenceError)
        {
            truth.Report(
                ViolationKind.NeedlessFailover,
                $"{successor} replaced {_primary}, which had not crashed and was unavailable for only {_unavailable.TotalSeconds:0.0} s."
            );
        }
    }

    // Only a fault counts. A fence also kills the server, but not before the decision.
    private bool HasCrashed(Server primary) =>
        truth
            .StrikesSince(_reignedSince)
            .Any(strike =>
                strike.Kind is FaultKind.PowerFailureEverywhere or FaultKind.PowerFailureInRack or FaultKind.LoseZone
                || (
                    strike.Server == primary
                    && strike.Kind is FaultKind.KillServer or FaultKind.RestoreServer or FaultKind.PowerFailure
                )
                || (strike.Server == primary && strike.Kind == FaultKind.ServerDiskFull && primary is WalServer)
            );

    // A manager that has not seen the announcement of a shutdown takes it for a crash.
    private bool IsDocumentedLimit() =>
        !truth.Setup.IsProtected
        && truth.Happened(FaultKind.RestartServer)
        && (_reignedSince > TimeSpan.FromSeconds(1) || truth.Strikes.Count > 1);
}
