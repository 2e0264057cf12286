namespace Ham4Db.Election.Agents;

// This part links the server to the primary, and keeps what operators have changed about that link.
public sealed partial class Voter
{
    // How long a term's commits may wait for the sake of a relay log or of an operator's route.
    private static readonly TimeSpan RoutePatience = TimeSpan.FromSeconds(5);

    // A command that has just set up a link still checks that it runs.
    private static readonly TimeSpan ForeignLinkPatience = TimeSpan.FromSeconds(1);

    private long? _foreignSince;
    private (long Term, long Since)? _awaited;
    private long? _misfitTerm;

    // The log of a misfit that has only passed the end of a term which the primary shares; null for any other.
    private Position? _overrun;
    private bool _mayRewind;
    private bool _isReplacing;
    private (Task Task, CancellationTokenSource Cancellation)? _rebuild;

    // A new link discards the relay log, which may hold one of the two copies of an acknowledged commit.
    private static bool HasRelayLog(ServerLook look) => look.Retention is not null && look.Backlog is not null;

    private bool NeedsRebuild(ServerLook look) =>
        _misfitTerm == _state.Promised && _state.Duty == Duty.None && look.Role != ServerRole.Down;

    // A restart starts replication on a plain server too.
    private async Task NoteRouteAsync(ServerLook look)
    {
        var route = _state.Route;
        if (_state.Duty == Duty.Follow && IsSameProcess(look) && look.Route is { } chosen)
        {
            // A first term's replicas may know their primary by any name.
            route =
                _state.RecordOf(_state.Acted) is { } record && !record.IsFirst()
                    ? Relative(chosen, record)
                    : chosen with
                    {
                        Source = route.Source,
                    };
        }
        else if (look.Process is not null && _state.Process is not null && !IsSameProcess(look))
        {
            route = new(route.Source);
        }

        if (route != _state.Route)
        {
            await SaveAsync(_state with { Route = route });
        }
    }

    // The seal undoes a start between two terms. The start must still cancel the stop before it, as at the end of a move.
    private async Task NoteStartAsync(ServerLook look)
    {
        if (look is not { Role: ServerRole.Following, Route: { } started })
        {
            return;
        }

        var route = _state.Route with
        {
            Receives = _state.Route.Receives || started.Receives,
            Applies = _state.Route.Applies || started.Applies,
        };
        if (route != _state.Route)
        {
            await SaveAsync(_state with { Route = route });
        }
    }

    private async Task<bool> MustRelinkAsync(TermRecord record, ServerLook look)
    {
        if (record.Rules.Find(name) is null)
        {
            // A later record may admit it again, so this must not look like the end of the charter.
            await LeaveAsync(default);
            return false;
        }

        // A source other than the primary can pass on what an earlier term never committed.
        _foreignSince = look is { HasForeignLink: true, Role: ServerRole.Following }
            ? _foreignSince ?? time.GetTimestamp()
            : null;
        return (look.Log is { } log && !record.Fits(log))
            || (_foreignSince is { } since && time.GetElapsedTime(since) >= ForeignLinkPatience);
    }

    private async Task<bool> JoinAsync(TermRecord record, VoterState asked, SourceLook source)
    {
        // The link stays until its primary responds. The seal then lengthens the log, so the source is asked again.
        if (asked.Duty == Duty.Follow)
        {
            _mustSeal |= _state.Duty == Duty.Follow && _state.Promised == asked.Promised;
            await (_mustSeal ? SaveAsync(_state.Stopping()) : Task.CompletedTask);
            await ObserveAsync();
            return false;
        }

        var look = await ObserveAsync();
        var isRemoved = record.Rules.Find(name) is null;
        if (
            !ReferenceEquals(_state, asked)
            || (look.Log is null && look.Role != ServerRole.Forked)
            || (isRemoved && !source.IsOpen)
        )
        {
            return false;
        }

        if (look.Log is not { } log || !record.Fits(log) || log > source.Log || !source.CanBeFollowed)
        {
            var sharesTerm = source.CanBeFollowed && record.History.Any(end => end.Term == look.Log?.Term);
            _overrun = sharesTerm ? look.Log : null;
            await (isRemoved ? LeaveAsync(default) : BeginRebuildAsync(record));
            return false;
        }

        _awaited = _awaited?.Term == record.Term ? _awaited : (record.Term, time.GetTimestamp());
        var route = Relative(_state.Route, record);
        var isAwaited = !source.IsOpen && record.Rules.AcknowledgersOf(record.Primary).Contains(name);
        var hasDetour = route.Source is not null || !route.Receives;
        var isPatient = time.GetElapsedTime(_awaited.Value.Since) < RoutePatience;
        if (isPatient && ((HasRelayLog(look) && !source.IsOpen) || (hasDetour && isAwaited)))
        {
            return false;
        }

        // This primary has every commit that was ever acknowledged, so no debt needs to reach beyond its log.
        route = isAwaited ? route with { Source = null, Receives = true } : route;
        await SaveAsync(
            Beginning(Duty.Follow, record.Term, look) with
            {
                Debt = Position.Min(_state.Debt, source.Log),
                Route = route,
            }
        );
        await server.FollowAsync(record, route);
        await SaveAsync(_state with { Process = look.Process });
        (_awaited, _misfitTerm) = (null, null);
        return true;
    }

    private Task BeginRebuildAsync(TermRecord record)
    {
        if (server.CanRebuild)
        {
            var cancellation = new CancellationTokenSource();
            _rebuild = (server.RebuildAsync(record, cancellation.Token), cancellation);
        }
        else
        {
            _misfitTerm = record.Term;
        }

        return Task.CompletedTask;
    }

    // A rebuild can take hours, so it runs without the lock. A new term cancels it, because its source may be replaced.
    private async Task<bool> IsRebuildingAsync()
    {
        if (_rebuild is not var (task, cancellation))
        {
            return false;
        }

        if (!task.IsCompleted && !_mustSeal)
        {
            return true;
        }

        _rebuild = null;
        _mustSeal = true;
        using (cancellation)
        {
#pragma warning disable MA0042 // CancelAsync would continue on another thread, which the simulator cannot order.
            cancellation.Cancel();
#pragma warning restore MA0042

            // The server's adapter reports a failure, and the next step starts another rebuild.
            await task.ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext
            );
        }

        return false;
    }
}
