using Ham4Db.Election;
using Ham4Db.Election.Agents;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Agents;

/// <summary>MySQL or MariaDB in elections.</summary>
internal sealed class BinlogMember(BinlogServer server, SimProcess agent, Func<bool> isHalfBuilt)
    : SimMember(server, agent, isHalfBuilt)
{
    private const string Ordinary = "repl";

    private readonly BinlogServer _server = server;
    private SimProcess? _actedOn;
    private string? _refused;
    private (SimProcess Process, TaskCompletionSource Done)? _commit;

    public override Task EnrollAsync(VoterState state)
    {
        _server.StartsInert = true;
        return Task.CompletedTask;
    }

    public override async Task WithdrawAsync(VoterState state)
    {
        _server.StartsInert = false;
        Reconnect();
        await ChangeAsync("returns the server to its ordinary settings", () =>
        {
            if (state.Duty == Duty.Lead && _server.IsSourceEnabled && state.Process is null)
            {
                _server.SetReadOnly(false);
            }
            else if (_server is { AgentLink: not null, SourceHost: { } source })
            {
                Link(source, account: null, _server.IsReplicaEnabled, new(Receives: _server.IsReceiving));
            }
        });
    }

    public override async Task SealAsync()
    {
        _commit = null;
        if (_server.Phase is ServerPhase.Down or ServerPhase.Starting)
        {
            return;
        }

        // Read-only mode waits for every commit, and none succeeds without a replica.
        var isDrained =
            await AnswersAsync()
            && await UntilAsync(() => _server.Waiting.Count == 0 || !_server.IsResponsive, TimeSpan.FromSeconds(1));
        if (!isDrained || !_server.IsResponsive || _server.IsOutOfSpace)
        {
            await RestartAsync(isOrderly: false);
            _server.Start();
            return;
        }

        Reconnect();
        _actedOn = _server.Process;
        if (
            _server is
            {
                IsReadOnly: true,
                IsReceiving: false,
                IsSourceEnabled: false,
                IsReplicaEnabled: false,
                LinkAccounts.Count: 0
            }
        )
        {
            return;
        }

        World.TellChange(_server.Host, _server, "seals the server");
        _server.SetReadOnly(true);
        _server.StopReceiver();
        CutAllBut(kept: null);
        _server.LedTerm = null;
        _server.SetSourceEnabled(false);
        _server.IsReplicaEnabled = false;
    }

    public override Task DonateAsync(TermRecord record) =>
        ChangeAsync(what: null, () => _server.LinkAccounts.Add($"fetch_{record.Term}"));

    public override Task FetchAsync(TermRecord record) =>
        ChangeAsync($"fetches from {record.Donor!.Name}", () =>
            Link(record.Donor.Host, $"fetch_{record.Term}", acknowledges: false, ReplicaRoute.Direct)
        );

    public override async Task LeadAsync(TermRecord record)
    {
        _commit = null;
        _server.PromotionSentAt = World.Now;
        await ChangeAsync($"leads term {record.Term}", () =>
        {
            _actedOn = _server.Process;
            CutAllBut($"link_{record.Term}");
            if (_server.SourceHost is not null)
            {
                _server.ChangeSource(address: null);
                _server.IsReplicaEnabled = false;
            }
        });
        await ChangeAsync(what: null, () =>
        {
            // In a renewal, the marker waits like any other commit.
            if (_server.Log[^1].Term < record.Term && _server.IsSourceEnabled)
            {
                BeginCommit(record.Term);
            }
            else if (_server.Log[^1].Term < record.Term)
            {
                _server.WriteMarker(record.Term);
            }
        });
        await ChangeAsync(what: null, () =>
        {
            _server.SetSourceEnabled(true);
            _server.LinkAccounts.Add($"link_{record.Term}");
            _server.LedTerm = record.Term;
        });
    }

    public override async Task<bool> IsReplicatedAsync(TermRecord record)
    {
        await ChangeAsync(what: null, () =>
        {
            if (_commit?.Process != _server.Process && _server.Senders.Links.Exists(link => link.Acknowledges))
            {
                BeginCommit(record.Term);
            }
        });
        if (
            _commit is not var (process, done)
            || process != _server.Process
            || !await UntilAsync(() => done.Task.IsCompleted, TimeSpan.FromMilliseconds(200))
        )
        {
            return false;
        }

        _commit = null;
        return true;
    }

    public override Task OpenAsync(TermRecord record) => ChangeAsync(what: null, () => _server.SetReadOnly(false));

    public override async Task PauseAsync(TermRecord record)
    {
        if (!await UntilAsync(() => _server.Waiting.Count == 0 && !_server.IsOutOfSpace, StatementTimeout))
        {
            throw new IOException("Read-only mode still waits for a commit.");
        }

        await ChangeAsync("pauses the writes", () => _server.SetReadOnly(true));
    }

    public override Task FollowAsync(TermRecord record, ReplicaRoute route) =>
        ChangeAsync($"follows term {record.Term}", () =>
            Link(
                HostOf(record, route),
                route.Source is null ? $"link_{record.Term}" : Ordinary,
                route.Source is null && record.Rules.AcknowledgersOf(record.Primary).Contains(Name),
                route
            )
        );

    protected override bool CanFollow(Server source, TermRecord record) => _refused != $"link_{record.Term}";

    protected override ServerLook Look(VoterState state)
    {
        _refused = _server.IsRefused ? _server.AgentLink : null;
        var relay = _server.IsSourceEnabled ? [] : _server.Relay.Where(entry => !_server.HasApplied(entry)).ToList();
        var isOperators = state.Duty == Duty.Follow && state.Process == ProcessName;
        if (
            state.IsEnrolled
            && !isOperators
            && relay.Count > 0
            && _server is { IsReceiving: false, IsApplying: false, HasApplierError: false }
        )
        {
            _server.ResumeApplier();
            relay.RemoveAll(_server.HasApplied);
        }

        var applied = new Position(_server.Log[^1].Term, _server.Log.Count);
        var isForeign = _server.AgentLink is null or Ordinary;
        var source = isForeign && _server.SourceHost is { } host ? $"{host}:{_server.Port}" : null;
        return new(FindRole(), relay is [.., var last] ? new(last.Term, applied.Offset + relay.Count) : applied)
        {
            Backlog = relay.Count > 0 ? applied : null,
            Retention = $"{_server.Host.Boots}",
            Route = _server.IsRefused
                ? null
                : new(source, _server.IsReceiving, _server.IsApplying || _server.HasApplierError),
            HasForeignLink = _server.AgentLink is null,
        };
    }

    private ServerRole FindRole() =>
        _server switch
        {
            { IsSourceEnabled: true } => _server.IsReadOnly ? ServerRole.Leading : ServerRole.Open,
            { IsReadOnly: false } => ServerRole.Stray,
            { IsReceiving: true } => ServerRole.Following,
            { HasStopEvent: true, SourceHost: null } when _actedOn != _server.Process => ServerRole.Restarted,
            _ => ServerRole.Inert,
        };

    private void BeginCommit(long term)
    {
        var done = new TaskCompletionSource();
        _commit = (_server.Process, done);
        _server.Commit(term, _ => done.TrySetResult());
    }

    private void CutAllBut(string? kept)
    {
        _server.LinkAccounts.RemoveWhere(account => account != kept);
        var others = _server.Senders.Links.FindAll(link => link.Name != kept && link.Name.Contains('_'));
        others.ForEach(_server.Senders.Close);
    }

    private void Link(string source, string? account, bool acknowledges, ReplicaRoute route)
    {
        _actedOn = _server.Process;
        _server.ChangeSource(source);
        _server.AgentLink = account;
        _server.IsReplicaEnabled = acknowledges;
        _server.FetchesOwn = true;
        if (_server is MariaDbServer mariaDb)
        {
            mariaDb.ReplicatedPosition = mariaDb.Log[^1];
        }

        if (route.Receives)
        {
            _server.StartReceiver();
        }

        if (route.Applies)
        {
            _server.StartApplier();
        }
    }
}
