namespace Ham4Db.Election.Agents;

// This part works toward the record of the promised term, without any manager.
public sealed partial class Voter
{
    // A backup that is younger than this can be restored without being noticed.
    private static readonly TimeSpan SeenInterval = TimeSpan.FromSeconds(1);

    // PostgreSQL's standbys try again every 5 s.
    private static readonly TimeSpan RelinkPatience = TimeSpan.FromSeconds(8);

    private long _ledAt = time.GetTimestamp();
    private long _seenAt = time.GetTimestamp();
    private long? _startedTerm;
    private long? _fetchingTerm;
    private Position? _applied;

    /// <summary>Takes one step. The agent calls it in a loop, and repeats it after an exception.</summary>
    /// <returns>Whether the server is about to take up a duty, so that the next step should follow soon.</returns>
    public async Task<bool> WorkAsync()
    {
        // The primary may be dead, and the promise that replaces it must not wait for this connection.
        if (await LockedAsync(AdvanceAsync) is var (record, asked) && await server.AskSourceAsync(record) is { } source)
        {
            await LockedAsync(() => JoinAsync(record, asked, source));
        }

        return _state is { IsEnrolled: true } and ({ Process: null } or { Duty: Duty.None or Duty.Stop })
            && time.GetElapsedTime(_advancedAt) < RoutePatience;
    }

    // Brings the server and the file into agreement. No report is made, and nothing is decided, without it.
    private async Task<ServerLook> ObserveAsync()
    {
        if (_isReplacing || await IsRebuildingAsync())
        {
            return new(ServerRole.Down);
        }

        await PaySettingsAsync();
        if (!_state.IsEnrolled)
        {
            return await server.LookAsync(_state);
        }

        if (!_mustSeal)
        {
            var look = await server.LookAsync(_state);
            if (MayResume(look))
            {
                await StartLeadingAsync(_state.RecordOf(_state.Acted)!);
                look = await server.LookAsync(_state);
            }

            // An operator has released the primary's commits, and would not want an outage in return.
            if (_state.Duty == Duty.Lead && look.Role == ServerRole.Stray && IsSameProcess(look))
            {
                await LeaveAsync(_state.Charter);
                return look;
            }

            if (IsAsOrdered(look))
            {
                return await NoteAsync(look);
            }

            if (_state.Duty is Duty.Follow or Duty.Lead)
            {
                await SaveAsync(_state.Stopping());
            }
            else
            {
                await NoteStartAsync(look);
            }
        }

        _mustSeal = true;
        _pause = null;
        _fetchingTerm = null;
        await server.SealAsync();
        _mustSeal = false;
        return await NoteAsync(await server.LookAsync(_state));
    }

    // An orderly restart with an unchanged log is only a pause, because no other process has written in the term.
    // A standby site may have been promoted meanwhile, which only a manager can find out.
    private bool MayResume(ServerLook look) =>
        look is { Role: ServerRole.Restarted, Log: { } log }
        && _state.Duty == Duty.Lead
        && _state.Promised == _state.Acted
        && log.Term == _state.Acted
        && log >= _state.Seen
        && _state.RecordOf(_state.Acted) is { } record
        && !record.IsFirst()
        && record.Rules.Members.All(member => member.Votes);

    // The followers of a primary that has restarted may still hold links to its last process. A new term replaces those.
    private bool IsDeserted(ServerLook look) =>
        ActivityOf(look) == Activity.Leading
        && _state.Settled >= _state.Acted
        && !IsSameProcess(look)
        && time.GetElapsedTime(_ledAt) > RelinkPatience;

    private bool IsSameProcess(ServerLook look) => look.Process is not null && look.Process == _state.Process;

    private bool IsAsOrdered(ServerLook look) =>
        (_state.Duty, look.Role) switch
        {
            (_, ServerRole.Down) => true,
            (Duty.Lead, ServerRole.Leading or ServerRole.Open) => true,
            // A link that someone has started in a new process does not acknowledge.
            (Duty.Follow, ServerRole.Following) => _state.Process is null || IsSameProcess(look),
            (Duty.Follow, ServerRole.Inert or ServerRole.Restarted) => look.Route is not null && IsSameProcess(look),
            (Duty.None, ServerRole.Following) => _fetchingTerm == _state.Promised,
            (Duty.None or Duty.Stop, ServerRole.Inert or ServerRole.Forked) => true,
            _ => false,
        };

    private async Task<ServerLook> NoteAsync(ServerLook look)
    {
        await NoteRouteAsync(look);
        if (_state.Duty == Duty.Stop && (look.Log is not null || look.Role == ServerRole.Forked))
        {
            await SaveAsync(_state with { Duty = Duty.None, Debt = _state.DebtAt(look) });
            _advancedAt = time.GetTimestamp();
        }
        else if (_state.Duty != Duty.None && look.Log > _state.Seen && time.GetElapsedTime(_seenAt) >= SeenInterval)
        {
            _seenAt = time.GetTimestamp();
            await SaveAsync(_state with { Seen = look.Log.Value });
        }

        if ((look.Backlog ?? look.Log) != _applied)
        {
            _applied = look.Backlog ?? look.Log;
            _advancedAt = time.GetTimestamp();
        }

        return look;
    }

    // Returns the record whose primary the server should begin to follow, and the state in which that was found.
    private async Task<(TermRecord, VoterState)?> AdvanceAsync()
    {
        var look = await ObserveAsync();
        if (IsLive(look))
        {
            await KeepLeadingAsync(look);
            return null;
        }

        if (!_state.IsEnrolled || _state.RecordOf(_state.Promised) is not { } record || record.IsFirst())
        {
            return null;
        }

        if (_state.Duty == Duty.Follow)
        {
            return await MustRelinkAsync(record, look) ? (record, _state) : null;
        }

        if (_state.Duty != Duty.None || (look.Log is null && look.Role != ServerRole.Forked))
        {
            return null;
        }

        // The donor may be a member that this record removes.
        if (record.Donor?.Name == name && look.Log == record.Base)
        {
            await server.DonateAsync(record);
        }

        if (record.Primary == name)
        {
            await CatchUpAsync(record, look);
            return null;
        }

        return record.Names(name, _state.Id) || record.Rules.Find(name) is null ? (record, _state) : null;
    }

    private async Task CatchUpAsync(TermRecord record, ServerLook look)
    {
        var isBehind = look is { Role: ServerRole.Inert, Log: { } log } && log < record.Base && record.Fits(log);
        if (isBehind && !HasRelayLog(look) && record.Donor is not null && _state.Acted < record.Term)
        {
            _fetchingTerm = record.Term;
            await server.FetchAsync(record);
        }
    }

    private async Task StartLeadingAsync(TermRecord record)
    {
        _startedTerm = null;
        await server.LeadAsync(record);
        _startedTerm = record.Term;
        _ledAt = time.GetTimestamp();
        _advancedAt = time.GetTimestamp();
    }

    // Readers see the primary's whole log, so it opens only when a failover could no longer lose any of it.
    private async Task KeepLeadingAsync(ServerLook look)
    {
        var record = _state.RecordOf(_state.Acted)!;
        if (_startedTerm != record.Term && !record.IsFirst())
        {
            await StartLeadingAsync(record);
        }

        if (_pause is var (since, budget) && time.GetElapsedTime(since) >= budget)
        {
            _pause = null;
            _ledAt = time.GetTimestamp();
        }

        // A process that has been open, and is closed without a pause, was made read-only by an operator.
        var mustOpen =
            _pause is null && !IsSameProcess(look) && (look.Role != ServerRole.Open || look.Process is not null);
        var isSettled = _state.Settled >= record.Term || record.IsFirst();
        if ((!mustOpen && isSettled) || !await server.IsReplicatedAsync(record))
        {
            return;
        }

        var replicated = await server.LookAsync(_state);
        if (IsLive(replicated) && replicated.Log is { } log)
        {
            await SaveAsync(_state.Learning([], record.Term) with { Seen = log });
            if (mustOpen || replicated.Role == ServerRole.Open)
            {
                await server.OpenAsync(record);
                await SaveAsync(_state with { Process = replicated.Process });
            }
        }
    }
}
