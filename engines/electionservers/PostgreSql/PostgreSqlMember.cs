using System.Data.Common;
using Npgsql;

namespace Ham4Db.ElectionServers.PostgreSql;

/// <summary>
/// A PostgreSQL server with <see cref="TermSettings"/> and <see cref="StartNotes"/>. This part reads its state and seals it.
/// A term's marker is the progress of a replication origin, which standbys replay and physical backups keep, but which
/// dumps and logical subscribers never see.
/// </summary>
/// <param name="options">The accounts.</param>
/// <param name="folder">The directory of <see cref="TermSettings"/>.</param>
/// <param name="dataFolder">The data directory.</param>
/// <param name="host">The server's host.</param>
public sealed partial class PostgreSqlMember(MemberOptions options, string folder, string dataFolder, IServerHost host)
    : IMemberServer,
        IAsyncDisposable
{
    private const string Origin = "'ham4db_term'";

    // The marker is read last, so that it is never older than the positions.
    private const string ReadState = $"""
        SELECT pg_is_in_recovery() AS is_standby,
          current_setting('ham4db.leads', true) AS leads,
          current_setting('synchronous_standby_names') AS names, current_setting('ham4db.names', true) AS given_names,
          current_setting('primary_conninfo') AS conninfo, current_setting('primary_slot_name') AS slot,
          current_setting('primary_conninfo') <> '' OR EXISTS (SELECT FROM pg_stat_wal_receiver) AS has_source,
          EXISTS (SELECT FROM pg_stat_activity WHERE backend_type = 'startup'
            AND wait_event IN ('RecoveryRetrieveRetryInterval', 'RecoveryWalStream')) AS is_idle,
          pg_last_wal_receive_lsn() - '0/0' AS received,
          CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END - '0/0' AS applied,
          (SELECT remote_lsn - '0/0' FROM pg_replication_origin_status WHERE external_id = {Origin}) AS marker
        """;

    private readonly TermSettings _settings = new(folder);
    private readonly StartNotes _notes = new(folder, dataFolder);

    private readonly KeptSession _session = new(
        () => Connect(new(options.ConnectionString), options),
        session => session.ExecuteAsync("SET synchronous_commit = local; SET default_transaction_read_only = off")
    );

    private State? _lastState;
    private (string Process, long Applied)? _idleAt;

    /// <inheritdoc/>
    public async Task<ServerLook> LookAsync(VoterState state)
    {
        State server;
        try
        {
            server = await _session.LookAsync(ReadStateAsync);
        }
        catch (Exception e) when (e is DbException or TimeoutException)
        {
            return new(ServerRole.Down)
            {
                Problem = e is PostgresException { SqlState: not PostgresErrorCodes.CannotConnectNow }
                    ? e.Message
                    : null,
            };
        }

        _lastState = server with { Acted = state.Acted };
        var role = state.IsEnrolled ? RoleOf(server) : ServerRole.Stray;
        if (role == ServerRole.Forked)
        {
            _notes.NoteFork();
            return new(role);
        }

        // A standby that has restarted finds the end of its WAL by replaying it. One that may have received a marker
        // knows its term only when it has replayed that.
        var hasBacklog = server.IsStandby && !IsAtEndOfWal(server) && !(server.Applied >= server.Received);
        var isKnown = !hasBacklog || (server.Received is not null && server.Term >= state.Acted);
        var link = Link.Parse(server.ConnInfo);
        var isTermLink =
            state.RecordOf(state.Acted) is { } record
            && link == TermLink(record) with { IsStopped = link?.IsStopped == true };
        return new(role, isKnown ? server.Log : null)
        {
            Backlog = hasBacklog ? new(server.Term, server.Applied) : null,
            Process = host.ProcessName,
            Route = new(isTermLink ? null : link?.Address, Receives: link is { IsStopped: false }),
            HasForeignLink = link is { IsStopped: false, Name: not CascadeName } && !isTermLink,
        };
    }

    /// <summary>Gives the running process its present role through the files that end with it.</summary>
    public async Task EnrollAsync(VoterState state)
    {
        if (state.RecordOf(state.Acted)?.IsFirst() == true)
        {
            _notes.NoteFirstTerm(state.Acted, Timelines.Read(dataFolder).Newest);
        }

        if (host.ProcessId is null)
        {
            return;
        }

        var server = await _session.LookAsync(ReadStateAsync);
        Dictionary<string, string> role = server.IsStandby
            ? new() { ["primary_conninfo"] = server.ConnInfo, ["primary_slot_name"] = server.Slot }
            : new()
            {
                ["ham4db.leads"] = $"{state.Acted}",
                ["synchronous_standby_names"] = server.Names,
                ["default_transaction_read_only"] = "off",
            };
        await ConfigureAsync(role, _settings.WriteInert);
    }

    /// <summary>Does nothing. The agent stores <see cref="OrdinarySettings"/>, which also works while the server is down.</summary>
    public Task WithdrawAsync(VoterState state) => Task.CompletedTask;

    /// <summary>The settings with which the server keeps its role without elections.</summary>
    public Dictionary<string, string?> OrdinarySettings(VoterState state)
    {
        var record = state.RecordOf(state.Acted) ?? state.Records[^1];
        var others = record.Rules.AcknowledgersOf(options.Name).Select(name => $"\"{OrdinaryName(record, name)}\"");

        // Its standbys change their names one after the other.
        var names = string.Join(", ", others.Concat(state.Duty == Duty.Lead ? AcknowledgerNames(record) : []));

        // A follower that a restart has sealed may acknowledge again, unless it has promised a later term or has resigned.
        var mayFollow = state.Duty == Duty.Follow || (state.Promised == state.Acted && state.Charter.Number > 0);
        var name =
            record.Rules.Find(options.Name) is not null && mayFollow ? OrdinaryName(record, options.Name) : CascadeName;
        var link = new Link(state.Route.Source ?? TermLink(record).Address, name, !state.Route.Receives);
        return new()
        {
            ["synchronous_standby_names"] = names.Length > 0 ? $"ANY {record.Rules.Acknowledgments} ({names})" : null,
            ["primary_conninfo"] = record.Primary == options.Name ? null : link.ToConnInfo(options),
            ["primary_slot_name"] = options.Slot.Length > 0 ? options.Slot : null,
        };
    }

    /// <inheritdoc/>
    public async Task SealAsync()
    {
        _proof = null;
        _interruption?.TrySetResult(null);
        try
        {
            var state = await _session.LookAsync(ReadStateAsync);
            if (RoleOf(state) == ServerRole.Forked)
            {
                _notes.NoteFork();
            }

            // A promotion that has begun cannot be called off.
            if (state.IsStandby && state.Leads is null)
            {
                await StopReceivingAsync();
                return;
            }
        }
        catch (Exception e) when (e is DbException or TimeoutException or IOException)
        {
            if (!_settings.IsInEffect)
            {
                _notes.ForgetLeading();
                return;
            }
        }

        // A shutdown ends every waiting client without a result, and sends the rest of the WAL to the standbys.
        if (!await host.StopAsync(TimeSpan.FromSeconds(options.TimeoutSeconds)))
        {
            await host.KillAsync();
        }

        _notes.ForgetLeading();
        await host.StartAsync();
    }

    /// <inheritdoc/>
    public async Task RebuildAsync(TermRecord record, CancellationToken cancellationToken)
    {
        await host.RebuildAsync(record.Rules.Find(record.Primary)!, cancellationToken);
        _notes.ForgetFork();
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _session.DisposeAsync();

    private static NpgsqlConnection Connect(NpgsqlConnectionStringBuilder settings, MemberOptions options)
    {
        settings.Pooling = false;
        settings.Timeout = options.TimeoutSeconds;
        settings.CommandTimeout = options.TimeoutSeconds;
        settings.CancellationTimeout = -1;
        return new NpgsqlConnection(settings.ConnectionString);
    }

    // Every reload, and so every seal, makes an idle standby search for WAL again.
    private bool IsAtEndOfWal(State server)
    {
        var place = (host.ProcessName, server.Applied);
        _idleAt = server.IsIdle ? place : _idleAt;
        return server.IsIdle || (server is { Received: null, HasSource: false } && _idleAt == place);
    }

    private ServerRole RoleOf(State state) =>
        state switch
        {
            _ when _notes.IsForked => ServerRole.Forked,
            { Leads: not null, IsOverridden: true } => ServerRole.Stray,
            { Leads: not null } => state.IsOpen ? ServerRole.Open : ServerRole.Leading,
            { IsStandby: true } => state.HasSource ? ServerRole.Following : ServerRole.Inert,
            _ => _notes.IsResuming ? ServerRole.Restarted : ServerRole.Forked,
        };

    private async Task<State> ReadStateAsync()
    {
        var row = await _session.QueryRowAsync(ReadState);
        var timelines = Timelines.Read(dataFolder);
        var marker = row.Number("marker");
        var term = marker >> 32 ?? 0;

        // A first term writes no marker, and the last one knows nothing of promotions without elections.
        var marked =
            _notes.FindFirstTimeline(term) is { } first && timelines.Contains(first)
                ? first
                : marker & uint.MaxValue ?? timelines.Newest;
        return new(
            IsStandby: row.IsOn("is_standby"),
            Leads: row.Number("leads"),
            IsOpen: row["names"] != TermSettings.Nobody,
            HasSource: row.IsOn("has_source"),
            IsIdle: row.IsOn("is_idle"),
            Received: row.Number("received"),
            Applied: row.Number("applied") ?? 0,
            term,
            MarkedEnd: timelines.EndOf(marked) is { } end && Timelines.HasWalAfter(dataFolder, marked) ? end : null,
            timelines
        )
        {
            Names = row["names"],
            ConnInfo = row["conninfo"],
            Slot = row["slot"],
            IsOverridden = row["names"] != row["given_names"],
        };
    }

    // Returns when this session has the settings, so that every later connection has them too.
    private async Task ConfigureAsync(Dictionary<string, string> settings, Action? beforeReload = null)
    {
        var processId = host.ProcessId ?? throw new IOException("The server does not run.");
        await _session.ExecuteAsync("SELECT 1");
        var version = Guid.NewGuid();
        _settings.Give(
            processId,
            new Dictionary<string, string>(settings)
            {
                ["ham4db.version"] = $"{version}",
                ["ham4db.names"] = settings.GetValueOrDefault("synchronous_standby_names", TermSettings.Nobody),
            }
        );
        beforeReload?.Invoke();

        // ALTER SYSTEM would override these files, and outlast the process.
        var overrides = await _session.QueryAsync(
            $"SELECT DISTINCT name FROM pg_file_settings WHERE sourcefile LIKE '%/postgresql.auto.conf' AND name IN ('{string.Join("', '", TermSettings.Owned)}')"
        );
        foreach (var row in overrides)
        {
            await _session.ExecuteAsync($"ALTER SYSTEM RESET {row.First}");
        }

        await _session.ExecuteAsync("SELECT pg_reload_conf()");
        await _session.UntilAsync(
            $"SELECT current_setting('ham4db.version', true) = '{version}'",
            options.TimeoutSeconds
        );
    }

    private sealed record State(
        bool IsStandby,
        long? Leads,
        bool IsOpen,
        bool HasSource,
        bool IsIdle,
        long? Received,
        long Applied,
        long Term,
        long? MarkedEnd,
        Timelines Timelines
    )
    {
        public long Acted { get; init; }

        public string Names { get; init; } = "";

        public string ConnInfo { get; init; } = "";

        public string Slot { get; init; } = "";

        // An operator has chosen other standbys, or none.
        public bool IsOverridden { get; init; }

        private long End => IsStandby ? Math.Max(Received ?? 0, Applied) : Applied;

        // A promotion that died before its marker has written WAL that belongs to no term.
        public Position Log => new(Term, Math.Min(End, MarkedEnd ?? End));

        public bool HasUnmarkedWal => Log.Offset < End;
    }
}
