namespace Ham4Db.Election.Agents;

/// <summary>
/// An agent's side of the protocol. It stores each change before it acts or responds, and one lock orders all changes
/// of its server's role. This part handles the managers' requests.
/// </summary>
/// <param name="name">The member's name.</param>
/// <param name="state">The file as it was last stored.</param>
/// <param name="store">Replaces the file, and returns when that survives a power failure.</param>
/// <param name="server">The member's server.</param>
/// <param name="time">The clock.</param>
/// <param name="process">A random value for this process, which voids the tickets of earlier ones.</param>
public sealed partial class Voter(
    string name,
    VoterState state,
    Func<VoterState, Task> store,
    IMemberServer server,
    TimeProvider time,
    Guid process
) : IVoter, IDisposable
{
    /// <summary>How long a report's ticket lasts. It covers the time in which a manager seals a hung primary first.</summary>
    public static readonly TimeSpan TicketLife = TimeSpan.FromSeconds(10);

    private readonly SemaphoreSlim _lock = new(1, 1);
    private VoterState _state = state;

    // An earlier process may have died between storing a promise and sealing its server.
    private bool _mustSeal = state.Duty is Duty.None or Duty.Stop;
    private long _promisedAt = time.GetTimestamp();
    private long _advancedAt = time.GetTimestamp();
    private (long Since, TimeSpan Budget)? _pause;

    /// <inheritdoc/>
    public Task<Report?> LookAsync() => RespondAsync(() => Task.FromResult(true));

    /// <inheritdoc/>
    public Task<Report?> PromiseAsync(long term, bool keepsLeading, Ticket ticket) =>
        RespondAsync(async () =>
        {
            if (!_state.IsEnrolled || term <= _state.Promised || !IsFresh(ticket))
            {
                return false;
            }

            await EnterAsync(_state with { Promised = term }, keepsLeading);
            return true;
        });

    /// <inheritdoc/>
    public Task<Report?> AssignAsync(TermRecord record, IReadOnlyList<TermRecord> earlier, long settled) =>
        RespondAsync(async () =>
        {
            // A member that the record removes stores it too, because its vote counts for the earlier terms.
            var isForAnother = record.Rules.Find(name) is not null && !record.Names(name, _state.Id);
            if (!_state.IsEnrolled || record.Charter != _state.Charter || record.Term < _state.Promised || isForAnother)
            {
                return false;
            }

            var isRepeated = _state.RecordOf(record.Term) is not null;
            var next = _state.Learning([.. earlier, record], settled) with { Promised = record.Term };

            // A standby site's servers replicate through its leader, and could not acknowledge like that.
            if (
                _state.Records is [.., var last]
                && last.Rules.Find(name) is { Votes: false }
                && record.Rules.Find(name) is { Votes: true }
            )
            {
                next = next with { Route = next.Route with { Source = null } };
            }

            await (isRepeated ? SaveAsync(next) : EnterAsync(next, record.IsRenewal() && record.Primary == name));
            return true;
        });

    /// <inheritdoc/>
    public Task<Report?> LeadAsync(long term) =>
        RespondAsync(async () =>
        {
            // A term is led once, because a second process could write other commits at the same positions. A late
            // request can reach an agent that has lost its state, and with it the memory of having led.
            if (
                !_state.IsEnrolled
                || _state.Promised != term
                || _state.Acted >= term
                || _state.RecordOf(term) is not { } record
                || !record.Names(name, _state.Id)
            )
            {
                return false;
            }

            var look = await ObserveAsync();
            var hasBase = look is { Backlog: null, Log: { } log } && log == record.Base && _state.Duty == Duty.None;
            if (record.Primary != name || !(record.IsRenewal() ? IsLive(look) : hasBase))
            {
                return false;
            }

            var opened = record.IsRenewal() ? _state.Process : null;
            await SaveAsync(
                Beginning(Duty.Lead, term, look) with
                {
                    Debt = default,
                    Retention = null,
                    Process = opened,
                    Route = ReplicaRoute.Direct,
                }
            );
            await StartLeadingAsync(record);
            return true;
        });

    /// <inheritdoc/>
    public Task<Report?> PauseAsync(long term, TimeSpan budget, Ticket ticket) =>
        RespondAsync(async () =>
        {
            if (_state.Acted != term || !IsFresh(ticket) || !IsLive(await ObserveAsync()))
            {
                return false;
            }

            await SaveAsync(_state with { Process = null });

            // A repeated request does not extend the pause.
            _pause ??= (time.GetTimestamp(), budget);
            await server.PauseAsync(_state.RecordOf(term)!);
            return true;
        });

    /// <inheritdoc/>
    public void Dispose()
    {
        _lock.Dispose();
        _rebuild?.Cancellation.Dispose();
    }

    private bool IsFresh(Ticket ticket) =>
        ticket.Process == process && time.GetElapsedTime(ticket.IssuedAt) < TicketLife;

    private bool IsLive(ServerLook look) =>
        _state is { IsEnrolled: true, Duty: Duty.Lead } && look.Role is (ServerRole.Leading or ServerRole.Open);

    private VoterState Beginning(Duty duty, long term, ServerLook look) =>
        _state with
        {
            Duty = duty,
            Acted = term,
            Seen = look.Log ?? _state.Seen,
            Retention = look.Retention,
            Process = null,
        };

    // The seal itself is left to the look that ends every request, which also repeats it after a failure.
    private async Task EnterAsync(VoterState next, bool keepsLeading)
    {
        var continues = keepsLeading && _state.Duty == Duty.Lead;
        if (next.Promised > _state.Promised)
        {
            _promisedAt = time.GetTimestamp();
        }

        await SaveAsync(continues ? next : next.Stopping());
        _mustSeal |= !continues;
        _advancedAt = time.GetTimestamp();
    }

    private async Task SaveAsync(VoterState next)
    {
        await store(next);
        _state = next;
    }

    private Task<Report?> RespondAsync(Func<Task<bool>> accept) =>
        LockedAsync(async () => await accept() ? Describe(await ObserveAsync()) : null);

    private async Task<T> LockedAsync<T>(Func<Task<T>> act)
    {
        await _lock.WaitAsync(CancellationToken.None);
        try
        {
            return await act();
        }
        finally
        {
            _lock.Release();
        }
    }

    private Report Describe(ServerLook look) =>
        new()
        {
            Name = name,
            Id = _state.Id,
            Charter = _state.Charter.Number,
            IsEnrolled = _state.IsEnrolled,
            Promised = _state.Promised,
            Settled = _state.Settled,
            Records = _state.Records,
            Acted = _state.Acted,
            Debt = _state.DebtAt(look),
            Log = look.Log,
            HasBacklog = look.Backlog is not null,
            NeedsRebuild = NeedsRebuild(look),
            IsForked = look.Role == ServerRole.Forked,
            CannotFetch = look.CannotFetch,
            Activity = ActivityOf(look),
            NeedsRenewal = look.NeedsRenewal || IsDeserted(look),
            Problem = look.Problem,
            PromiseAge = time.GetElapsedTime(_promisedAt),
            StalledFor = time.GetElapsedTime(_advancedAt),
            Ticket = new(process, time.GetTimestamp()),
        };

    private Activity ActivityOf(ServerLook look) =>
        (_state.Duty, look.Role) switch
        {
            (Duty.Follow, ServerRole.Following) => Activity.Following,
            (Duty.Lead, ServerRole.Leading) => _pause is null ? Activity.Leading : Activity.Paused,
            (Duty.Lead, ServerRole.Open) => Activity.Open,
            _ => Activity.None,
        };
}
