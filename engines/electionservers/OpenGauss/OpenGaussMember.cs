using System.Data.Common;
using Npgsql;

namespace Ham4Db.ElectionServers.OpenGauss;

/// <summary>
/// An openGauss server with <see cref="OpenGaussFiles"/>. This part reads its state and seals it. The marker is
/// openGauss's own term, which every WAL record carries, and the link key is <c>repl_uuid</c>.
/// </summary>
/// <param name="options">The accounts.</param>
/// <param name="files">The server's files.</param>
/// <param name="host">The server's host.</param>
/// <param name="promoteAsync">Runs <c>gs_ctl failover</c> for a term, without waiting for the promotion.</param>
public sealed partial class OpenGaussMember(
    MemberOptions options,
    OpenGaussFiles files,
    IServerHost host,
    Func<long, Task> promoteAsync
) : IMemberServer, IAsyncDisposable
{
    // The term is read first, so that it is never newer than the position.
    private const string ReadState = """
        SELECT pg_is_in_recovery()::int::text AS is_recovering, r.local_role, r.db_state, r.detail_information,
          p.term, CASE WHEN pg_is_in_recovery() THEN p.lsn ELSE pg_get_flush_lsn() END AS lsn,
          current_setting('synchronous_standby_names') AS names, current_setting('repl_uuid') AS key,
          current_setting('repl_auth_mode') AS key_mode, current_setting('most_available_sync') AS goes_on_alone,
          current_setting('enable_stream_replication') AS streams
        FROM pg_stat_get_stream_replications() r, pg_last_xlog_replay_location() p
        """;

    private const string ReadRole = """
        SELECT current_setting('ham4db.leads') AS leads, current_setting('ham4db.follows') AS follows,
          current_setting('ham4db.opened') AS opened, current_setting('ham4db.since') AS since
        """;

    private readonly KeptSession _session = new(() => Connect(options), PrepareAsync);
    private string? _knownProcess;

    // A standby takes up to a second to notice a change, and a shutdown sends its checkpoint to the standbys.
    private TimeSpan SealTimeout => TimeSpan.FromSeconds(2 * options.TimeoutSeconds);

    /// <inheritdoc/>
    public async Task<ServerLook> LookAsync(VoterState state)
    {
        try
        {
            var server = await _session.LookAsync(ReadStateAsync);
            await LearnChannelsAsync();
            var look = state.IsEnrolled
                ? await LookAsMemberAsync(server, state)
                : new(ServerRole.Stray, new(server.IsRecovering ? server.Term : 0, server.Lsn));
            return look with { Process = host.ProcessName, CannotFetch = true };
        }
        catch (Exception e) when (e is DbException or TimeoutException)
        {
            var isWorthTelling = e is PostgresException { SqlState: not PostgresErrorCodes.CannotConnectNow };
            return new(ServerRole.Down) { Problem = isWorthTelling ? e.Message : null };
        }
    }

    /// <summary>Gives the running process its present role through the files that end with it.</summary>
    public async Task EnrollAsync(VoterState state)
    {
        if (host.ProcessId is null)
        {
            return;
        }

        var server = await _session.LookAsync(ReadStateAsync);
        Dictionary<string, string> role = new()
        {
            [server.IsRecovering ? "ham4db.follows" : "ham4db.leads"] = $"{state.Acted}",
            ["ham4db.opened"] = server.IsRecovering ? "" : "on",
            ["synchronous_standby_names"] = server.Names,
            ["repl_auth_mode"] = server.KeyMode,
            ["repl_uuid"] = server.Key,
        };
        await ConfigureAsync(role, files.Settings.WriteInert);
    }

    /// <summary>Lets a running server use its own settings, and any source. The agent has removed the files.</summary>
    public async Task WithdrawAsync(VoterState state)
    {
        if (host.ProcessId is not null)
        {
            await _session.LookAsync(() => _session.QueryAsync("SELECT pg_reload_conf()"));
            await _session.ExecuteAsync("SELECT disable_conn('polling_connection', '', 0)");
        }
    }

    /// <inheritdoc/>
    public async Task SealAsync()
    {
        _proof = null;
        var responds = false;
        try
        {
            var server = await _session.LookAsync(ReadStateAsync);
            responds = true;
            if (server is { IsRecovering: false, Leads: null } && !files.Notes.IsResuming)
            {
                files.Notes.NoteFork();
            }

            // Only a restart ends a promotion, or lets a standby that was refused try another source.
            if (server is { IsStandby: true, Leads: null, IsRefused: false })
            {
                files.Notes.ForgetLeading();
                await StopReceivingAsync();
                return;
            }
        }
        catch (Exception e) when (e is DbException or TimeoutException or IOException)
        {
            if (!files.Settings.IsInEffect)
            {
                files.Notes.ForgetLeading();
                return;
            }
        }

        // A shutdown ends every waiting client without a result.
        if (!responds || !await host.StopAsync(SealTimeout))
        {
            await host.KillAsync();
        }

        files.Notes.ForgetLeading();
        await host.StartAsync();
    }

    /// <inheritdoc/>
    public Task RebuildAsync(TermRecord record, CancellationToken cancellationToken) =>
        host.RebuildAsync(record.Rules.Find(record.Primary)!, cancellationToken);

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _session.DisposeAsync();

    // Without that option, even a login can wait for a replica.
    private static NpgsqlConnection Connect(MemberOptions options)
    {
        var settings = new NpgsqlConnectionStringBuilder(options.ConnectionString)
        {
            Options = "-c synchronous_commit=local",
            Pooling = false,
            Timeout = options.TimeoutSeconds,
            CommandTimeout = options.TimeoutSeconds,
            CancellationTimeout = -1,
        };

        // openGauss lacks the catalogs from which the driver loads types.
        return new NpgsqlConnection($"{settings.ConnectionString};Server Compatibility Mode=NoTypeLoading");
    }

    private static Task PrepareAsync(KeptSession session) =>
        session.ExecuteAsync("SET default_transaction_read_only = off");

    private async Task<ServerLook> LookAsMemberAsync(State server, VoterState state)
    {
        files.HoldNextStart();
        if (files.IncludeSettings())
        {
            await _session.ExecuteAsync("SELECT pg_reload_conf()");
        }

        // A primary that has started without recovery reports no term. Logs from before the charter share its first term.
        var term = server is { IsRecovering: false, Term: 0 } ? state.Acted : server.Term;
        var log = new Position(term > state.Charter.Number ? term : 0, server.Lsn);
        var role = RoleOf(server, hasLostLog: log < state.Seen);
        _settled = state.Settled;
        switch (role)
        {
            case ServerRole.Forked:
                files.Notes.NoteFork();
                return new(role);
            case ServerRole.Open when state.RecordOf(state.Acted) is { } record && server.Admits(record):
                await NameNewcomersAsync(record, server);
                return new(role, log);
            case ServerRole.Inert when server.IsRefused:
                _refusedTerm = server.Follows;
                return new(role);
            case ServerRole.Inert:
                return new(role, await ReadFinalLogAsync(state));
            default:
                return new(role, role == ServerRole.Stray ? null : log) { Route = ReplicaRoute.Direct };
        }
    }

    private ServerRole RoleOf(State server, bool hasLostLog) =>
        server switch
        {
            _ when files.Notes.IsForked => ServerRole.Forked,
            { Leads: not null, CommitsAlone: true } => ServerRole.Stray,
            { Leads: not null } => server.IsOpen ? ServerRole.Open : ServerRole.Leading,
            { IsStandby: true, Follows: not null, IsRefused: false } => ServerRole.Following,
            { IsStandby: true } => ServerRole.Inert,

            // It was started as a primary, and recovery.conf has held it back.
            { IsRecovering: true } => ServerRole.Stray,
            _ => files.Notes.IsResuming && !hasLostLog ? ServerRole.Restarted : ServerRole.Forked,
        };

    private async Task<State> ReadStateAsync()
    {
        var row = await _session.QueryRowAsync(ReadState);
        var role = files.Settings.IsInstalled ? await TryQueryAsync(ReadRole) : null;
        return new(row.IsOn("is_recovering"), row.Number("term") ?? 0, ReplicationChannel.ParseLsn(row["lsn"]))
        {
            IsStandby = row["local_role"] == "Standby",
            IsRefused =
                row["db_state"] == "Need repair"
                && row["detail_information"] is not ("Disconnected" or "Connecting..." or "Normal"),
            Names = row["names"],
            Key = row["key"],
            KeyMode = row["key_mode"],
            CommitsAlone = row.IsOn("goes_on_alone") || !row.IsOn("streams"),
            Leads = role?.Number("leads"),
            Follows = role?.Number("follows"),
            IsOpen = role?.IsOn("opened") == true,
            Since = role?["since"] ?? "",
        };
    }

    // A server that has not read the agent's files does not know their settings.
    private async Task<Row?> TryQueryAsync(string sql)
    {
        try
        {
            return await _session.QueryRowAsync(sql);
        }
        catch (PostgresException e) when (e.SqlState == PostgresErrorCodes.UndefinedObject)
        {
            return null;
        }
    }

    // Returns when this session has the settings, so that every later thread has them too.
    private async Task ConfigureAsync(Dictionary<string, string> settings, Action? beforeReload = null)
    {
        var processId = host.ProcessId ?? throw new IOException("The server does not run.");
        await _session.ExecuteAsync("SELECT 1");
        var version = $"{Guid.NewGuid()}";
        files.Settings.Give(processId, new Dictionary<string, string>(settings) { ["ham4db.version"] = version });
        beforeReload?.Invoke();
        files.IncludeSettings();

        // The server drops a reload while another holds the lock of its configuration.
        for (var attempt = 1; attempt <= options.TimeoutSeconds; attempt++)
        {
            await _session.ExecuteAsync("SELECT pg_reload_conf()");
            if (await UntilAsync(HasVersionAsync, TimeSpan.FromSeconds(1)))
            {
                return;
            }
        }

        throw new TimeoutException($"The server did not reload its settings within {options.TimeoutSeconds} s.");

        async Task<bool> HasVersionAsync() =>
            (await TryQueryAsync("SELECT current_setting('ham4db.version')"))?.First == version;
    }

    private static async Task<bool> UntilAsync(Func<Task<bool>> holds, TimeSpan limit)
    {
        var started = TimeProvider.System.GetTimestamp();
        while (!await holds())
        {
            if (TimeProvider.System.GetElapsedTime(started) > limit)
            {
                return false;
            }

            await Task.Delay(TimeSpan.FromMilliseconds(20));
        }

        return true;
    }

    private sealed record State(bool IsRecovering, long Term, long Lsn)
    {
        public bool IsStandby { get; init; }

        // A primary has refused its WAL, or no longer has what it needs.
        public bool IsRefused { get; init; }

        public string Names { get; init; } = "";

        public string Key { get; init; } = "";

        public string KeyMode { get; init; } = "";

        public bool CommitsAlone { get; init; }

        public long? Leads { get; init; }

        public long? Follows { get; init; }

        public bool IsOpen { get; init; }

        // The server's time at which the key of the last term ceased to be accepted.
        public string Since { get; init; } = "";

        public bool Admits(TermRecord record) => Leads == record.Term && Key == OpenGaussFiles.KeyOf(record);
    }
}
