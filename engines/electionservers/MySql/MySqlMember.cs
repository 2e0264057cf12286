using System.Data.Common;
using Ham4Db.Core.Gtid;
using MySqlConnector;

namespace Ham4Db.ElectionServers.MySql;

/// <summary>A MySQL or MariaDB server whose option file has <see cref="InertStart"/>. This part reads its state and seals it.</summary>
/// <param name="options">The accounts.</param>
/// <param name="folder">A directory of the agent, outside the data directory.</param>
/// <param name="host">The server's host.</param>
public sealed partial class MySqlMember(MemberOptions options, string folder, IServerHost host)
    : IMemberServer,
        IAsyncDisposable
{
    /// <summary>The options with which every server starts.</summary>
    public static readonly IReadOnlyList<string> InertStart =
    [
        "read-only=ON",
        "loose-super-read-only=ON",
        "loose-skip-slave-start",
        "loose-skip-replica-start",
        "relay-log-recovery=OFF",
        "loose-gtid-strict-mode=ON",
        "loose-rpl-semi-sync-master-enabled=OFF",
        "loose-rpl-semi-sync-source-enabled=OFF",
        "loose-rpl-semi-sync-slave-enabled=OFF",
        "loose-rpl-semi-sync-replica-enabled=OFF",
    ];

    private readonly KeptSession _session = MySqlSessions.Own(options);
    private Process? _process;

    // The only process that can have a role: the last one that has responded, or one that an earlier agent may have met.
    private int? _lastWithRole = host.ProcessId;
    private VoterState _state = new() { Id = "" };

    private Process Current => _process ?? throw new IOException("The server has not responded yet.");

    private Vocabulary Words => Current.Words;

    /// <inheritdoc/>
    public async Task<ServerLook> LookAsync(VoterState state)
    {
        // A session keeps the privileges of its login, and an operator may just have granted those for elections.
        await (state.IsEnrolled && !_state.IsEnrolled ? _session.DisposeAsync() : ValueTask.CompletedTask);
        _process = state.Charter == _state.Charter ? _process : null;
        _state = state;
        try
        {
            return await _session.LookAsync(ReadLookAsync);
        }
        catch (Exception e) when (e is DbException or TimeoutException or IOException)
        {
            return new(ServerRole.Down)
            {
                Problem = e is MySqlException { Number: > 0, ErrorCode: not MySqlErrorCode.UnableToConnectToHost }
                    ? e.Message
                    : null,
            };
        }
    }

    /// <inheritdoc/>
    public Task EnrollAsync(VoterState state) => Task.CompletedTask;

    /// <inheritdoc/>
    public async Task WithdrawAsync(VoterState state)
    {
        _state = state;
        var server = await _session.LookAsync(ReadStateAsync);
        if (state is { Duty: Duty.Lead, Process: null } && server.IsLeading)
        {
            await OpenAsync(state.Records[^1]);
        }
        else if (server.Channel is { } channel && LinkAccounts.IsOne(channel[$"{Words.Source}_User"]))
        {
            await UseOrdinaryAccountAsync(server);
        }
    }

    /// <inheritdoc/>
    public async Task SealAsync()
    {
        _commit = null;
        try
        {
            var state = await _session.LookAsync(ReadStateAsync);
            Current.HasActed = true;

            // This waits for every commit, and none succeeds without a replica. Killing a waiting client instead would
            // let the rest of its commit group succeed on MariaDB.
            if (state.IsLeading || state.IsWritable)
            {
                await _session.ExecuteAsync($"SET GLOBAL {Words.ReadOnly} = ON");
            }

            if (Words.IsMariaDb && state.IsLeading)
            {
                await _session.ExecuteAsync("SET GLOBAL event_scheduler = OFF");
            }

            if (state.IsReceiving)
            {
                await _session.ExecuteAsync($"STOP {Words.Replica} IO_THREAD");
            }

            await Current.Links.CutAllButAsync(kept: null);
            await _session.ExecuteAsync(
                $"SET GLOBAL {Words.SourcePlugin}_enabled = OFF; SET GLOBAL {Words.ReplicaPlugin}_enabled = OFF"
            );
        }
        catch (Exception e) when (e is DbException or TimeoutException or IOException && IsDownOrStarting(e))
        {
            // It is down or starting, and will be inert. A process that has had a role refuses connections as it shuts down.
        }
        catch (Exception e) when (e is DbException or TimeoutException or IOException)
        {
            await host.KillAsync();
            await host.StartAsync();
        }
    }

    /// <inheritdoc/>
    public Task RebuildAsync(TermRecord record, CancellationToken cancellationToken) =>
        host.RebuildAsync(record.Rules.Find(record.Primary)!, cancellationToken);

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _session.DisposeAsync();

    private bool IsDownOrStarting(Exception failure) =>
        host.ProcessId is not { } running || (IsRefusal(failure) && running != _lastWithRole);

    // A server creates its socket only after crash recovery, and the driver has no error code for a missing one.
    private static bool IsRefusal(Exception failure) =>
        failure is MySqlException { ErrorCode: MySqlErrorCode.UnableToConnectToHost }
        || (
            failure is MySqlException && failure.Message.StartsWith("Cannot find Unix Socket", StringComparison.Ordinal)
        );

    private async Task<ServerLook> ReadLookAsync()
    {
        var state = await ReadStateAsync();
        NoteRefusal(state.Channel);
        var log = Current.Written = state.Written;
        var process = host.ProcessName;
        if (state is { Channel: { } channel, IsLeading: false } && _state.IsEnrolled)
        {
            var isOperators = _state.Duty == Duty.Follow && _state.Process == process;

            // A replica with writes of its own still stores what it acknowledges, so it may continue until it is sealed.
            var received = await Current.RelayLog.KeepAsync(channel, state.IsReceiving || isOperators, state.Written);
            var isSealed = !state.IsReceiving && !state.IsWritable && !isOperators;
            if (isSealed && await Current.OwnWrites.ExistAsync(channel, state.Written, received))
            {
                return new(ServerRole.Forked);
            }

            log = log.Union(received);
        }

        var position = PositionOf(log);
        var applied = PositionOf(state.Written);
        return new(await FindRoleAsync(state), position)
        {
            Backlog = applied == position ? null : applied,
            Retention = state.DiscardsRelayLog ? process : host.BootId,
            Process = process,
            Route = Current.RefusedAccount is null ? RouteOf(state) : null,
            HasForeignLink =
                state.Channel is not null
                && (!HasOwnLink(state) || HasOtherPassword(state.Channel) || IsLinkUnfinished),
            NeedsRenewal =
                state is { IsLeading: true, IsWritable: true }
                && _state.IsEnrolled
                && (Current.Positions.IsRunningOut(log) || await HasOtherAccountsAsync(position.Term)),
        };
    }

    // The next charter's first record describes this log, and on MySQL it counts only markers with its own UUID.
    private Position PositionOf(GtidSet log)
    {
        var position = Current.Positions.Of(log);
        return _state.IsEnrolled || Words.IsMariaDb ? position : position with { Term = 0 };
    }

    // Loading a dump of the mysql schema replaces the accounts. While a renewal's marker waits, the term's is a later one.
    private async Task<bool> HasOtherAccountsAsync(long term) =>
        _commit is null
        && (await Current.Links.ListAsync() is not [var only] || only != LinkAccounts.OfFollowers(term));

    private async Task<ServerRole> FindRoleAsync(State state)
    {
        if (state.IsLeading)
        {
            return state.IsWritable ? ServerRole.Open : ServerRole.Leading;
        }

        if (state.IsWritable)
        {
            return ServerRole.Stray;
        }

        if (state.IsReceiving)
        {
            return ServerRole.Following;
        }

        return !Current.HasActed && state.Channel is null && await HasShutDownAsync()
            ? ServerRole.Restarted
            : ServerRole.Inert;
    }

    // Each start begins a binary log, and only an orderly shutdown ends the one before with a Stop event.
    private async Task<bool> HasShutDownAsync()
    {
        const int StopEventLength = 23;
        if (await _session.QueryAsync("SHOW BINARY LOGS") is not [.., var previous, _])
        {
            return false;
        }

        try
        {
            var file = MySqlHelper.EscapeString(previous.First);
            var start = previous.Number("File_size") - StopEventLength;
            var last = await _session.QueryAsync($"SHOW BINLOG EVENTS IN '{file}' FROM {start}");
            return last is [var only] && only["Event_type"] == "Stop";
        }
        catch (MySqlException e) when (e.ErrorCode == MySqlErrorCode.ErrorWhenExecutingCommand)
        {
            // No event starts there.
            return false;
        }
    }

    private async Task<State> ReadStateAsync()
    {
        var server = await _session.QueryRowAsync(
            "SELECT @@read_only AS read_only, @@relay_log_recovery AS discards, @@server_id AS id"
        );
        if (_process is null || _process.Id != host.ProcessId)
        {
            _process = await MeetAsync();
        }

        Current.ServerId = server["id"];
        var channel = (await _session.QueryAsync($"SHOW {Words.Replica} STATUS")).FirstOrDefault();
        var waits = await _session.QueryRowAsync(
            $"SELECT @@global.{Words.SourcePlugin}_enabled AS waits, @@global.{Words.ReplicaPlugin}_enabled AS acknowledges"
        );
        return new(
            Current.Positions.ParseWritten(await _session.QueryAsync(Current.Positions.Written), waits.IsOn("waits")),
            channel,
            IsReceiving: channel is not null && channel[$"{Words.Replica}_IO_Running"] != "No",
            IsLeading: waits.IsOn("waits"),
            IsWritable: !server.IsOn("read_only"),
            DiscardsRelayLog: server.IsOn("discards"),
            Acknowledges: waits.IsOn("acknowledges")
        );
    }

    private async Task<Process> MeetAsync()
    {
        var id = _lastWithRole = host.ProcessId;
        var words = await Vocabulary.ReadAsync(_session);
        var domain = await _session.QueryRowAsync(words.IsMariaDb ? "SELECT @@gtid_domain_id AS id" : "SELECT 0 AS id");
        var positions = new GtidPositions(words.IsMariaDb, _state.Charter.Id, domain.Number("id")!.Value);
        return new(
            id,
            words,
            positions,
            new(_session, words, options),
            new(_session, words, positions),
            new(_session, words, folder)
        );
    }

    private sealed record State(
        GtidSet Written,
        Row? Channel,
        bool IsReceiving,
        bool IsLeading,
        bool IsWritable,
        bool DiscardsRelayLog,
        bool Acknowledges
    );

    // What is known of one server process.
    private sealed record Process(
        int? Id,
        Vocabulary Words,
        GtidPositions Positions,
        LinkAccounts Links,
        RelayLog RelayLog,
        OwnWrites OwnWrites
    )
    {
        public bool HasActed { get; set; }

        public bool HasNewId { get; set; }

        public bool LacksOwnWrites { get; set; }

        public string ServerId { get; set; } = "";

        public GtidSet? Written { get; set; }

        public string? RefusedAccount { get; set; }
    }
}
