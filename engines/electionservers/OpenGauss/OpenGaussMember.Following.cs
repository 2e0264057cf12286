using System.Data.Common;
using Npgsql;

namespace Ham4Db.ElectionServers.OpenGauss;

// This part links the server to the primary, and ends that link.
public sealed partial class OpenGaussMember
{
    // A receiver that is still connecting has no name yet, but its writer has.
    private const string ReadReceivers = "SELECT lwpid::text FROM pg_os_threads WHERE thread_name LIKE 'Wal Receive%'";

    private const string ReadChannels = "SELECT setting FROM pg_settings WHERE name LIKE 'replconninfo%'";

    private IReadOnlyList<ReplicationChannel> _channels = [];
    private string? _lockedProcess;
    private long? _refusedTerm;
    private long _settled;

    /// <summary>Does nothing, because no candidate fetches.</summary>
    public Task DonateAsync(TermRecord record) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task FetchAsync(TermRecord record) =>
        throw new NotSupportedException("An openGauss standby cannot stream from another standby.");

    /// <inheritdoc/>
    public async Task FollowAsync(TermRecord record, ReplicaRoute route)
    {
        var source = FindPrimary(record).Remote;
        _lockedProcess = null;

        // The lock goes first, so that a server with the role of a follower is never locked out.
        await _session.ExecuteAsync($"SELECT disable_conn('specify_connection', '{source.Address}', {source.Port})");
        await ConfigureAsync(
            new() { ["ham4db.follows"] = $"{record.Term}", ["repl_uuid"] = OpenGaussFiles.KeyOf(record) }
        );
    }

    /// <summary>Asks over the replication protocol, which needs no account. The login proves the key.</summary>
    public async Task<SourceLook?> AskSourceAsync(TermRecord record)
    {
        var channel = FindPrimary(record);
        try
        {
            var log = await channel.AskAsync(options.ReplicationUser, OpenGaussFiles.KeyOf(record), AskTimeout);
            return log.Term == record.Term
                ? new(log, CanBeFollowed: _refusedTerm != record.Term, IsOpen: _settled >= record.Term)
                : null;
        }
        catch (IOException)
        {
            return null;
        }
    }

    /// <summary>Forgets that a primary has refused the data, which has been replaced.</summary>
    public void ForgetRefusal() => _refusedTerm = null;

    /// <summary>What keeps this server from taking part in elections, as a sentence; null for nothing.</summary>
    /// <param name="isConfigured">False to ignore a setting that is about to be changed.</param>
    public async Task<string?> FindObstacleAsync(bool isConfigured)
    {
        const string ReadFacts = """
            SELECT r.local_role, r.db_state, (SELECT usesuper::int::text FROM pg_user WHERE usename = current_user) AS is_owner,
              (SELECT setting FROM pg_settings WHERE name = 'sync_config_strategy') AS strategy,
              (SELECT setting FROM pg_settings WHERE name = 'enable_dcf') AS uses_dcf,
              (SELECT setting FROM pg_settings WHERE name = 'repl_uuid') AS key,
              (SELECT count(*)::text FROM pg_settings WHERE name = 'repl_auth_mode') AS has_key,
              (SELECT channel FROM pg_stat_get_wal_receiver()) AS channel
            FROM pg_stat_get_stream_replications() r
            """;
        await using var session = new KeptSession(() => Connect(options));
        var facts = await session.LookAsync(() => session.QueryRowAsync(ReadFacts));
        var channels = await ReadChannelsAsync(session);
        var ownHost = options.Name[..options.Name.LastIndexOf(':')].Trim('[', ']');
        return facts switch
        {
            _ when !facts.IsOn("is_owner") => "Its account must be openGauss's initial user.",
            _ when !facts.IsOn("has_key") => "This release of openGauss has no repl_auth_mode.",
            _ when facts.IsOn("uses_dcf") => "The server replicates with DCF.",
            _ when facts["local_role"] is not ("Primary" or "Standby") =>
                $"The server has the role {facts["local_role"]}, and only a primary or a standby can vote. Restart it with -M.",
            _ when isConfigured && facts["strategy"] != "none_node" =>
                "The server copies its primary's settings. Set sync_config_strategy=none_node and restart it, or run 'ham4db protect'.",
            _ when channels.Count == 0 || channels.Exists(channel => $"{channel.Local}" != ownHost) =>
                $"The managers know the server as {ownHost}. That must be the IP address that every replconninfo has as localhost.",
            _ => await TryLoginAsync(channels.Find(channel => IsSource(channel, facts["channel"])), facts["key"]),
        };

        static bool IsSource(ReplicationChannel channel, string ends) =>
            ends.Contains($"<--{channel.Remote.Address}:", StringComparison.Ordinal);
    }

    private TimeSpan AskTimeout => TimeSpan.FromSeconds(options.TimeoutSeconds);

    private static async Task<List<ReplicationChannel>> ReadChannelsAsync(KeptSession session) =>
        [
            .. (await session.QueryAsync(ReadChannels))
                .Select(row => ReplicationChannel.Parse(row.First))
                .OfType<ReplicationChannel>(),
        ];

    private async Task<string?> TryLoginAsync(ReplicationChannel? source, string key)
    {
        try
        {
            await (source?.AskAsync(options.ReplicationUser, key, AskTimeout) ?? Task.FromResult<Position>(default));
            return null;
        }
        catch (IOException e)
        {
            return $"pg_hba.conf must trust {options.ReplicationUser} from the other members, without TLS. {e.Message}";
        }
    }

    // The channels are kept, because a follower asks its source while a look may be using the session.
    private async Task LearnChannelsAsync()
    {
        var process = host.ProcessName;
        if (_knownProcess != process)
        {
            _channels = await ReadChannelsAsync(_session);
            _knownProcess = process;
        }
    }

    private ReplicationChannel FindPrimary(TermRecord record)
    {
        var primary = record.Rules.Find(record.Primary)!.Host;
        if (_channels.FirstOrDefault(channel => channel.LeadsTo(primary)) is { } found)
        {
            return found;
        }

        _knownProcess = null;
        throw new IOException($"No replconninfo has remotehost={primary}. Add one with gs_guc reload.");
    }

    // Withdrawing the key ends no link, and the lock is accepted beside a receiver that is still logging in.
    private async Task StopReceivingAsync()
    {
        _lockedProcess = null;
        await ConfigureAsync([]);
        var keyed = (await _session.QueryAsync(ReadReceivers)).ConvertAll(row => row.First);
        await _session.ExecuteAsync("SELECT disable_conn('specify_connection', '127.0.0.1', 1)");
        if (!await UntilAsync(HaveEndedAsync, SealTimeout))
        {
            throw new TimeoutException("The WAL receiver has not ended.");
        }

        // The look that follows can then show the log, unless there is a backlog to replay.
        await UntilAsync(TryLockAsync, TimeSpan.FromSeconds(1.5));

        async Task<bool> HaveEndedAsync() =>
            !(await _session.QueryAsync(ReadReceivers)).Exists(row => keyed.Contains(row.First));
    }

    // Only a standby that has replayed all of its WAL accepts this lock, and only then does it know its last term.
    private async Task<bool> TryLockAsync()
    {
        var process = host.ProcessName;
        try
        {
            await (
                _lockedProcess == process
                    ? Task.CompletedTask
                    : _session.ExecuteAsync("SELECT disable_conn('prohibit_connection', '', 0)")
            );
            _lockedProcess = process;
            return true;
        }
        catch (DbException e) when (e is PostgresException && e.Message.Contains("redo", StringComparison.Ordinal))
        {
            return false;
        }
    }

    private async Task<Position?> ReadFinalLogAsync(VoterState state)
    {
        if (!await TryLockAsync())
        {
            return null;
        }

        var server = await ReadStateAsync();
        return new(server.Term > state.Charter.Number ? server.Term : 0, server.Lsn);
    }
}
