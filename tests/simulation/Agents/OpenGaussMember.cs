using Ham4Db.Election;
using Ham4Db.Election.Agents;
using Ham4Db.Simulator.Engines;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Agents;

/// <summary>openGauss in elections.</summary>
internal sealed class OpenGaussMember(OpenGaussServer server, SimProcess agent, Func<bool> isHalfBuilt)
    : SimMember(server, agent, isHalfBuilt)
{
    private static readonly TimeSpan SealTimeout = 2 * StatementTimeout;

    private readonly OpenGaussServer _server = server;
    private int? _proof;
    private long? _refusedTerm;
    private long _startedForTerm;
    private long _settled;

    public static string KeyOf(TermRecord record) => $"term{record.Term}";

    public override Task<string?> WhyNotEnrollAsync() =>
        Task.FromResult(_server.Setup.CopiesSettings ? "The server copies its primary's settings." : null);

    public override void ForgetData() => _refusedTerm = null;

    public override Task EnrollAsync(VoterState state)
    {
        _server.StartsInert = true;
        if (_server.IsResponsive)
        {
            _server.Role = new(state.Acted, Leads: !_server.IsStandby, IsOpen: !_server.IsStandby);
        }

        return Task.CompletedTask;
    }

    public override Task WithdrawAsync(VoterState state)
    {
        World.TellChange(_server.Host, _server, "returns the server to its ordinary settings");
        _server.LeaveElections();
        return Task.CompletedTask;
    }

    public override async Task SealAsync()
    {
        _proof = null;
        _server.OpenedAt = null;
        var answers = await AnswersAsync();
        if (_server.Phase == ServerPhase.Down || (!answers && _server.Role is null))
        {
            _server.IsResuming = false;
            return;
        }

        if (answers && _server is { IsStandby: true, IsHeldBack: false, NeedsBuild: false, Role: not { Leads: true } })
        {
            await StopReceivingAsync();
            return;
        }

        _server.IsResuming = false;
        await RestartAsync(isOrderly: answers);
        _server.StartsAsStandby = true;
        _server.Start();
    }

    public override Task DonateAsync(TermRecord record) => Task.CompletedTask;

    public override Task FetchAsync(TermRecord record) => throw new NotSimulatedException("A fetch on openGauss");

    public override async Task LeadAsync(TermRecord record)
    {
        _proof = null;
        if (_server.Key == KeyOf(record) && _server.Role is { Leads: true })
        {
            return;
        }

        _server.PromotionSentAt = World.Now;
        await ChangeAsync($"leads term {record.Term}", () =>
        {
            var isOpen = _server.Role is { IsOpen: true };
            _server.Role = new(record.Term, Leads: true, isOpen);
            _server.Key = _server.UnknownKey;
            _server.SetStandbyNames(PostgreSqlServer.Nobody);
            _server.SetDefaultReadOnly(!isOpen);
            _server.Senders.CloseAll();
            _server.Promote();
        });
        await UntilAsync(() => !_server.IsStandby || _server.Role is null, TimeSpan.FromSeconds(60));
        await ChangeAsync(what: null, () =>
        {
            if (_server.IsStandby)
            {
                throw new IOException("The promotion has not completed.");
            }

            _server.WriteMarker(record.Term);
            _server.Key = KeyOf(record);
            _server.LedTerm = record.Term;
        });
    }

    public override async Task<bool> IsReplicatedAsync(TermRecord record)
    {
        await ChangeAsync(what: null, () => _proof ??= _server.Log.Count);
        return LinksOf(record).Any(link => link.Acknowledged >= _proof);
    }

    public override Task OpenAsync(TermRecord record) => ChangeAsync("opens the server", () =>
        {
            _server.OpenedAt = _proof;
            _server.IsResuming = false;
            _server.Role = new(record.Term, Leads: true, IsOpen: true);
            NameNewcomers(record);
            _server.SetDefaultReadOnly(false);
        });

    public override Task PauseAsync(TermRecord record) => ChangeAsync("pauses the writes", () =>
        {
            _proof = null;
            _server.Role = new(record.Term, Leads: true, IsOpen: false);
            _server.SetStandbyNames(PostgreSqlServer.Nobody);
        });

    public override Task FollowAsync(TermRecord record, ReplicaRoute route) =>
        ChangeAsync($"follows term {record.Term}", () =>
        {
            _server.Role = new(record.Term, Leads: false, IsOpen: false);
            _server.Key = KeyOf(record);
            _server.AgentLink = _server.Host.Name;
            _server.SetConnectionMode(isLockedOut: false, World.Find(record.Rules.Find(record.Primary)!.Host));
        });

    protected override bool CanFollow(Server source, TermRecord record) => _refusedTerm != record.Term;

    protected override bool IsOpen(Server source, TermRecord record) => _settled >= record.Term;

    // openGauss has no start hook, so only an agent that sees the server down can let it resume.
    protected override void WhileDown(VoterState state)
    {
        if (!state.IsEnrolled)
        {
            return;
        }

        _server.PrepareStart();
        var isReplaced = state.Promised > state.Acted && state.RecordOf(state.Promised) is not null;
        var rejoins = isReplaced && _startedForTerm != state.Promised && _server.HasCrashedAsPrimary;
        _startedForTerm = isReplaced ? state.Promised : _startedForTerm;
        if (_server.IsOwedStart || rejoins)
        {
            _server.StartsAsStandby = !_server.IsResuming;
            _server.Start();
        }
    }

    protected override ServerLook Look(VoterState state)
    {
        _settled = state.Settled;
        var replayed = _server.Log[_server.Replayed - 1].Term;
        if (!state.IsEnrolled)
        {
            return new(ServerRole.Stray, new(_server.IsStandby ? replayed : 0, _server.Replayed));
        }

        var log = new Position(replayed > state.Charter.Number ? replayed : 0, _server.Replayed);
        var role = _server switch
        {
            { IsForked: true } => ServerRole.Forked,
            { Role: { Leads: true } leading } => leading.IsOpen ? ServerRole.Open : ServerRole.Leading,
            { IsHeldBack: true } => ServerRole.Stray,
            { IsStandby: true, Role: not null, NeedsBuild: false } => ServerRole.Following,
            { IsStandby: true } => ServerRole.Inert,
            _ => _server.IsResuming && log >= state.Seen ? ServerRole.Restarted : ServerRole.Forked,
        };
        _server.IsForked = role == ServerRole.Forked;
        _refusedTerm = _server.NeedsBuild ? _server.Role?.Term : _refusedTerm;
        if (role == ServerRole.Open && state.RecordOf(state.Acted) is { } record)
        {
            NameNewcomers(record);
        }

        var isKnown = role switch
        {
            ServerRole.Forked or ServerRole.Stray => false,
            ServerRole.Inert => !_server.NeedsBuild && TryLock(),
            _ => true,
        };
        return new(role, isKnown ? log : null)
        {
            Route = role == ServerRole.Inert ? null : ReplicaRoute.Direct,
            CannotFetch = true,
        };
    }

    private async Task StopReceivingAsync()
    {
        Reconnect();
        var hasRole = _server.Role is not null;
        await ChangeAsync(hasRole ? "seals the server" : null, () =>
        {
            _server.IsResuming = false;
            _server.Role = null;
            _server.AgentLink = null;
            _server.Key = _server.UnknownKey;
        });

        // The receiver notices the lock only when its input pauses.
        await PauseAsync(20, hasRole ? 1000 : 50);
        await ChangeAsync(what: null, () => _server.SetConnectionMode(isLockedOut: false, pinnedTo: _server));
        await UntilAsync(() => !_server.IsResponsive || TryLock(), SealTimeout / 4);
    }

    private bool TryLock()
    {
        if (_server is { AcceptsLock: true } and not { ReportsLock: true, IsLockedOut: true })
        {
            _server.SetConnectionMode(isLockedOut: true, pinnedTo: null);
        }

        return _server is { AcceptsLock: true, IsLockedOut: true };
    }

    private IEnumerable<Link> LinksOf(TermRecord record) =>
        _server.Senders.Links.Where(link =>
            _server.Key == KeyOf(record)
            && record.Rules.AcknowledgersOf(record.Primary).Contains($"{link.Replica.Key()}")
        );

    private void NameNewcomers(TermRecord record)
    {
        var known = Core.Model.StandbyNames.Parse(_server.StandbyNames).Names;
        var names = known.Union(LinksOf(record).Select(link => link.Name)).ToList();
        if (names.Count > known.Count)
        {
            _server.SetStandbyNames($"ANY 1 ({string.Join(", ", names.Except([PostgreSqlServer.Nobody]))})");
        }
    }
}
