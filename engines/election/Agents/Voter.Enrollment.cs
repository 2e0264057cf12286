namespace Ham4Db.Election.Agents;

// This part takes a running server over, and gives it back.
public sealed partial class Voter
{
    /// <inheritdoc/>
    public Task<Report?> EnrollAsync(TermRecord record, Ticket ticket) =>
        RespondAsync(async () =>
        {
            if (record.Charter.Number <= _state.Charter.Number || !IsFresh(ticket))
            {
                return false;
            }

            var look = await server.LookAsync(_state);
            var isNamed = record.Names(name, _state.Id);
            var keepsRole = isNamed && record.IsFirst();
            var role = record.Primary == name ? Duty.Lead : Duty.Follow;
            await SaveAsync(
                new()
                {
                    Id = _state.Id,
                    Charter = record.Charter,
                    IsEnrolled = true,
                    OwesSettings = true,
                    Promised = record.Term,
                    Records = [record],
                    Acted = isNamed ? record.Term : 0,
                    Duty = keepsRole ? role : Duty.Stop,
                    Seen = look.Log ?? default,
                    Retention = look.Retention,
                    Process = look.Process,
                    Route = record.Cascaded.Contains(name) && look.Route is { } route ? route : ReplicaRoute.Direct,
                }
            );
            _mustSeal = !keepsRole;
            _misfitTerm = null;
            _promisedAt = time.GetTimestamp();
            return true;
        });

    /// <inheritdoc/>
    public Task<Report?> WithdrawAsync(long charter) =>
        RespondAsync(async () =>
        {
            if (_state.Charter.Number < charter || (_state.IsEnrolled && _state.Charter.Number == charter))
            {
                await LeaveAsync(_state.Charter with { Number = charter });
            }

            return true;
        });

    /// <summary>Leaves a cluster that has removed this member. The server stays sealed, so that no commit counts on it.</summary>
    public Task ResignAsync() =>
        LockedAsync(async () =>
        {
            if (!_state.IsEnrolled || ActivityOf(await ObserveAsync()) == Activity.Open)
            {
                return false;
            }

            await SaveAsync(_state.Stopping() with { Route = _state.Route with { Receives = false } });
            _mustSeal = true;
            await ObserveAsync();
            await LeaveAsync(default);
            return true;
        });

    /// <summary>Ends the term of a primary whose clients are stuck. The server then shows its log again.</summary>
    public Task StepDownAsync() =>
        LockedAsync(async () =>
        {
            await SaveAsync(_state.Stopping());
            _mustSeal = true;
            return await ObserveAsync();
        });

    /// <summary>Runs work that replaces the server's data. The server counts as down meanwhile.</summary>
    /// <param name="replace">The work. It is told whether a rewind can find where the log has left the primary's.</param>
    /// <returns>False if the server leads, or a term that has not opened needs its log.</returns>
    public async Task<bool> TryReplaceDataAsync(Func<bool, Task> replace)
    {
        if (!await LockedAsync(BeginReplacementAsync))
        {
            return false;
        }

        try
        {
            await replace(_mayRewind);
            return true;
        }
        finally
        {
            await LockedAsync(() =>
            {
                (_isReplacing, _mustSeal, _misfitTerm) = (false, true, null);
                return Task.FromResult(true);
            });
        }
    }

    private static ReplicaRoute Relative(ReplicaRoute route, TermRecord record) =>
        route.Source == record.Rules.Find(record.Primary)!.Address() ? route with { Source = null } : route;

    private async Task<bool> BeginReplacementAsync()
    {
        _mayRewind = !_state.IsEnrolled;
        if (_state.IsEnrolled)
        {
            var look = await ObserveAsync();
            var record = _state.RecordOf(_state.Promised);
            var isNeeded =
                record is not null
                && (record.Primary == name || (record.Donor?.Name == name && _state.Settled < record.Term));
            if (IsLive(look) || (isNeeded && look.Log is not null))
            {
                return false;
            }

            _mayRewind = NeedsRebuild(look) && _overrun is { } overrun && look.Log == overrun;
            await SaveAsync(_state.Stopping() with { Route = ReplicaRoute.Direct });
            _mustSeal = true;
            await ObserveAsync();
        }

        _isReplacing = true;
        return true;
    }

    private Task LeaveAsync(Charter ended) =>
        SaveAsync(
            _state with
            {
                Charter = ended,
                IsEnrolled = false,
                OwesSettings = _state.OwesSettings || _state.IsEnrolled,
            }
        );

    private async Task PaySettingsAsync()
    {
        if (_state.OwesSettings)
        {
            await (_state.IsEnrolled ? server.EnrollAsync(_state) : server.WithdrawAsync(_state));
            await SaveAsync(_state with { OwesSettings = false });
        }
    }
}
