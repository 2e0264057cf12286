using Ham4Db.Election;
using Ham4Db.Election.Agents;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Agents;

/// <summary>PostgreSQL in elections.</summary>
internal sealed class PostgreSqlMember(PostgreSqlServer server, SimProcess agent, Func<bool> isHalfBuilt)
    : SimMember(server, agent, isHalfBuilt)
{
    private readonly PostgreSqlServer _server = server;
    private int? _proof;
    private long _acted;

    private bool Leads => _server.LeadingProcess == _server.Process;

    public override Task EnrollAsync(VoterState state)
    {
        _server.StartsInert = true;
        _server.LeadingProcess = state.Duty == Duty.Lead && state.Process == ProcessName ? _server.Process : null;
        return Task.CompletedTask;
    }

    public override async Task WithdrawAsync(VoterState state)
    {
        _server.StartsInert = false;
        Reconnect();
        await ChangeAsync("returns the server to its ordinary settings", () =>
        {
            var record = state.Records[^1];
            var others = World.Servers.Where(other => other != _server).Select(other => other.Host.Name);
            _server.SetStandbyNames($"ANY 1 ({string.Join(", ", others.Concat(Leads ? NamesOf(record) : []))})");
            _server.SetDefaultReadOnly(false);
            _server.SetSource(_server.SourceHost, _server.IsReceiverStopped);
            _server.LeadingProcess = null;
        });
    }

    public override async Task SealAsync()
    {
        _proof = null;
        var answers = await AnswersAsync();
        var hasRole = Leads || _server.AgentLink is not null;
        if (_server.Phase == ServerPhase.Down || (!answers && !hasRole))
        {
            _server.OpenedAt = null;
            return;
        }

        if (answers && _server is { IsStandby: true, IsPromoting: false } && !Leads)
        {
            if (_server.SourceHost is not null)
            {
                World.TellChange(_server.Host, _server, "seals the server");
                _server.SetSource(address: null, isStopped: false);
            }

            return;
        }

        // A shutdown ends every waiting client without a result, and sends the rest of the WAL to the standbys.
        _server.OpenedAt = null;
        await RestartAsync(isOrderly: !_server.Process.IsSignaled);
        _server.Start();
    }

    public override Task DonateAsync(TermRecord record) => Task.CompletedTask;

    public override Task FetchAsync(TermRecord record) =>
        ChangeAsync($"fetches from {record.Donor!.Name}", () =>
            _server.SetSource(record.Donor.Host, isStopped: false, "ham4db_fetch")
        );

    public override async Task LeadAsync(TermRecord record)
    {
        _proof = null;
        _server.PromotionSentAt = World.Now;
        await ChangeAsync($"leads term {record.Term}", () =>
        {
            var isOpen = Leads && _server.StandbyNames != PostgreSqlServer.Nobody;
            _server.LeadingProcess = _server.Process;
            _server.IsResuming = false;
            _server.SetSource(address: null, isStopped: false);
            Configure(record, isOpen);
            var earlier = _server.Senders.Links.FindAll(link =>
                link.Name.StartsWith("ham4db_", StringComparison.Ordinal)
                && !link.Name.StartsWith($"ham4db_{record.Term}_", StringComparison.Ordinal)
            );
            earlier.ForEach(_server.Senders.Close);
            _server.Promote();
        });
        await UntilAsync(() => !_server.IsStandby || !Leads || _server.Process.IsDead, TimeSpan.FromSeconds(60));
        await ChangeAsync(what: null, () =>
        {
            if (_server.IsStandby)
            {
                throw new IOException("The promotion has not completed.");
            }

            if (_server.Log[^1].Term < record.Term)
            {
                _server.WriteMarker(record.Term);
            }

            _server.LedTerm = record.Term;
        });
    }

    public override async Task<bool> IsReplicatedAsync(TermRecord record)
    {
        await ChangeAsync(what: null, () => _proof ??= _server.Log.Count);
        return _server.Senders.Links.Exists(link => NamesOf(record).Contains(link.Name) && link.Acknowledged >= _proof);
    }

    public override Task OpenAsync(TermRecord record) => ChangeAsync("opens the server", () =>
        {
            _server.OpenedAt = _proof;
            Configure(record, isOpen: true);
        });

    public override Task PauseAsync(TermRecord record) => ChangeAsync("pauses the writes", () =>
        {
            _proof = null;
            _server.SetStandbyNames(PostgreSqlServer.Nobody);
        });

    public override Task FollowAsync(TermRecord record, ReplicaRoute route) =>
        ChangeAsync($"follows term {record.Term}", () =>
            _server.SetSource(
                HostOf(record, route),
                !route.Receives,
                route.Source is null ? NameOf(record, Name) : "ham4db_cascade"
            )
        );

    // Two promotions that do not know of each other choose the same timeline number.
    protected override bool CanFollow(Server source, TermRecord record)
    {
        var (timeline, start) = (
            _server.Log[^1].Origin,
            _server.Log.FindIndex(entry => entry.Origin == _server.Log[^1].Origin)
        );
        var sharesTimelines =
            source.Log.ElementAtOrDefault(start).Origin == timeline
            && source.Log.ElementAtOrDefault(start - 1).Origin == _server.Log.ElementAtOrDefault(start - 1).Origin;
        return sharesTimelines && (CountMarked() == _server.Log.Count || _acted == record.Term);
    }

    protected override ServerLook Look(VoterState state)
    {
        _acted = state.Acted;
        var role = _server switch
        {
            _ when Leads || (!_server.StartsInert && !_server.IsStandby) => _server.StandbyNames
                == PostgreSqlServer.Nobody
            || _server.IsDefaultReadOnly
                ? ServerRole.Leading
                : ServerRole.Open,
            { IsStandby: true } => _server.SourceHost is null ? ServerRole.Inert : ServerRole.Following,
            _ => _server.IsResuming ? ServerRole.Restarted : ServerRole.Forked,
        };
        if (role == ServerRole.Forked)
        {
            return new(role);
        }

        // A standby that may have received a marker knows its term only when it has replayed that.
        var applied = new Position(_server.Log[_server.Replayed - 1].Term, _server.Replayed);
        var hasBacklog = _server.Replayed < _server.Log.Count;
        var source = _server is { AgentLink: null or "ham4db_cascade", SourceHost: { } host }
            ? $"{host}:{_server.Port}"
            : null;
        return new(role, hasBacklog && applied.Term < state.Acted ? null : new(applied.Term, CountMarked()))
        {
            Backlog = hasBacklog ? applied : null,
            Route = new(source, Receives: !_server.IsReceiverStopped),
            HasForeignLink = _server is { AgentLink: null, IsReceiverStopped: false },
        };
    }

    private static string NameOf(TermRecord record, string member) =>
        $"ham4db_{record.Term}_{record.Rules.Members.TakeWhile(other => other.Name != member).Count()}";

    private static IEnumerable<string> NamesOf(TermRecord record) =>
        record.Rules.AcknowledgersOf(record.Primary).Select(member => NameOf(record, member));

    // A promotion that died before its marker has written WAL that belongs to no term.
    private int CountMarked()
    {
        var term = _server.Log[_server.Replayed - 1].Term;
        var marker = _server.Log.FindIndex(entry => entry.Term == term);
        return term > 0 || _server.StartsInert
            ? _server.Log.FindLastIndex(entry => entry.Origin == _server.Log[marker].Origin) + 1
            : _server.Log.Count;
    }

    private void Configure(TermRecord record, bool isOpen)
    {
        _server.SetStandbyNames(isOpen ? $"ANY 1 ({string.Join(", ", NamesOf(record))})" : PostgreSqlServer.Nobody);
        _server.SetDefaultReadOnly(!isOpen);
    }
}
