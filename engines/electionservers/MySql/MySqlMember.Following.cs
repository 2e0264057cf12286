using System.Data.Common;
using System.Globalization;
using System.Security.Cryptography;
using Ham4Db.Core.Determinism;
using Ham4Db.Core.Gtid;
using Ham4Db.Core.Model;
using MySqlConnector;

namespace Ham4Db.ElectionServers.MySql;

// This part links the server to another.
public sealed partial class MySqlMember
{
    // After a power failure, the server may be unable to load the channel's files.
    private static readonly int[] DamagedChannel = [1201, 1371, 1380, 1794, 1871, 1872];

    private TimeSpan ApplierPatience => TimeSpan.FromSeconds(options.TimeoutSeconds) / 2;

    // A manager can start the old channel between the agent's statements. It may then neither use GTIDs nor acknowledge.
    private bool IsLinkUnfinished => _state is { Duty: Duty.Follow, Process: null };

    /// <inheritdoc/>
    public Task DonateAsync(TermRecord record) => Current.Links.AdmitAsync(LinkAccounts.OfCandidate(record.Term));

    /// <inheritdoc/>
    public async Task FetchAsync(TermRecord record)
    {
        var account = LinkAccounts.OfCandidate(record.Term);
        await using var donor = MySqlSessions.ToSource(record.Donor!, account, options);
        try
        {
            await donor.OpenAsync();
            Current.LacksOwnWrites = await LacksOwnWritesAsync(donor, await ReadWrittenAsync());
        }
        catch (DbException)
        {
            // The donor admits the candidate in a step of its own.
            return;
        }

        await LinkAsync(record.Donor!.Address(), account, acknowledges: false, ReplicaRoute.Direct);
    }

    /// <inheritdoc/>
    public Task FollowAsync(TermRecord record, ReplicaRoute route) =>
        route.Source is { } source
            ? LinkAsync(source, options.ReplicationUser, acknowledges: false, route)
            : LinkAsync(
                record.Rules.Find(record.Primary)!.Address(),
                LinkAccounts.OfFollowers(record.Term),
                record.Rules.AcknowledgersOf(record.Primary).Contains(options.Name),
                route
            );

    /// <inheritdoc/>
    public async Task<SourceLook?> AskSourceAsync(TermRecord record)
    {
        var (process, account) = (Current, LinkAccounts.OfFollowers(record.Term));
        await using var source = MySqlSessions.ToSource(record.Rules.Find(record.Primary)!, account, options);
        try
        {
            // A restored server has the account too, but only a process that leads waits for replicas.
            await source.OpenAsync();
            var log = process.Positions.ParseWritten(
                await source.QueryAsync(process.Positions.Written),
                isLeading: true
            );
            var words = await Vocabulary.ReadAsync(source);
            var role = await source.QueryRowAsync(
                $"SELECT @@global.{words.SourcePlugin}_enabled AS waits, @@read_only AS read_only"
            );
            var clients = await source.QueryRowAsync($"SHOW GLOBAL STATUS LIKE '{words.SourcePlugin}_clients'");
            process.LacksOwnWrites = process.Written is not { } own || await LacksOwnWritesAsync(source, own);
            var isOpen = !role.IsOn("read_only") && clients.Number("Value") >= record.Rules.Acknowledgments;
            return role.IsOn("waits")
                ? new(process.Positions.Of(log), process.RefusedAccount != account, isOpen)
                : null;
        }
        catch (DbException)
        {
            return null;
        }
    }

    private void NoteRefusal(Row? channel) =>
        Current.RefusedAccount =
            channel is not null
            && ReplicationStatus.IsRefusal(channel.Number("Last_IO_Errno"), channel["Last_IO_Error"])
                ? channel[$"{Words.Source}_User"]
                : null;

    private string AddressOf(Row channel) => $"{channel[$"{Words.Source}_Host"]}:{channel[$"{Words.Source}_Port"]}";

    private bool HasTermLink(Row channel) =>
        channel[$"{Words.Source}_User"] == LinkAccounts.OfFollowers(_state.Acted)
        && _state.RecordOf(_state.Acted) is { } record
        && AddressOf(channel) == record.Rules.Find(record.Primary)!.Address();

    private bool HasOwnLink(State state) =>
        HasTermLink(state.Channel!)
        || (
            !state.Acknowledges
            && AddressOf(state.Channel!) == _state.Route.Source
            && state.Channel![$"{Words.Source}_User"] == options.ReplicationUser
        );

    // The server does not show a link's password. The link is replaced only if the agent's own login succeeds.
    private bool HasOtherPassword(Row channel) =>
        HasTermLink(channel) && channel.Number("Last_IO_Errno") == (int)MySqlErrorCode.AccessDenied;

    private ReplicaRoute RouteOf(State state) =>
        state.Channel is { } channel
            ? new(
                HasTermLink(channel) ? null : AddressOf(channel),
                state.IsReceiving,
                Applies: channel[$"{Words.Replica}_SQL_Running"] != "No" || channel.IsOn("Last_SQL_Errno")
            )
            : new(Source: null, Receives: false, Applies: false);

    private async Task<GtidSet> ReadWrittenAsync() => (await ReadStateAsync()).Written;

    // MariaDB's GTIDs name the ID that wrote them. MySQL's do not, so there any former primary's transaction counts.
    private async Task<bool> LacksOwnWritesAsync(KeptSession source, GtidSet own)
    {
        if (own is OracleGtidSet held)
        {
            var row = await source.QueryRowAsync("SELECT @@global.gtid_executed AS gtids, @@server_uuid AS uuid");
            return !((OracleGtidSet)OracleGtidSet.Parse(row["gtids"]).Subtract(held))
                .WithoutServers([row["uuid"], $"{_state.Charter.Id}"])
                .IsEmpty;
        }

        var latest = (await source.QueryRowAsync("SELECT @@global.gtid_binlog_state")).First.Split(',');
        return latest.Any(gtid =>
            gtid.Split('-') is [_, var id, _] && id == Current.ServerId && !own.Contains(MariaDbGtidSet.Parse(gtid))
        );
    }

    // The channel is changed instead of reset, so that it keeps its delay and its other options.
    private async Task LinkAsync(string source, string account, bool acknowledges, ReplicaRoute route)
    {
        await StopChannelAsync();
        await TakeNewServerIdAsync();
        await Current.OwnWrites.NoteLinkAsync(await ReadWrittenAsync());
        var (word, colon) = (Words.Source, source.LastIndexOf(':'));
        List<string> settings =
        [
            $"{word}_HOST = '{MySqlHelper.EscapeString(source[..colon])}'",
            $"{word}_PORT = {int.Parse(source[(colon + 1)..], CultureInfo.InvariantCulture)}",
            .. LoginOf(account),
            $"{word}_CONNECT_RETRY = 1",
            $"{word}_HEARTBEAT_PERIOD = 0.5",
            .. TlsSettings(),
        ];
        if (Words.IsMariaDb)
        {
            settings.Add("MASTER_USE_GTID = slave_pos");
        }
        else
        {
            settings.AddRange([$"{word}_AUTO_POSITION = 1", $"{word}_RETRY_COUNT = 86400"]);
            settings.AddRange(Words.Version.Major >= 8 ? [$"GET_{word}_PUBLIC_KEY = 1"] : []);
        }

        await _session.ExecuteAsync($"SET GLOBAL {Words.ReplicaPlugin}_enabled = {(acknowledges ? "ON" : "OFF")}");
        try
        {
            await ChangeSourceAsync();
        }
        catch (MySqlException e) when (DamagedChannel.Contains(e.Number))
        {
            await _session.ExecuteAsync($"RESET {Words.Replica}");
            await ChangeSourceAsync();
        }

        async Task ChangeSourceAsync()
        {
            await _session.ExecuteAsync($"{Words.ChangeSource} {string.Join(", ", settings)}");
            await StartThreadsAsync(route);
        }
    }

    private async Task UseOrdinaryAccountAsync(State state)
    {
        var route = RouteOf(state);
        await StopThreadsAsync();
        await _session.ExecuteAsync($"{Words.ChangeSource} {string.Join(", ", LoginOf(options.ReplicationUser))}");
        await StartThreadsAsync(route);
    }

    private string[] LoginOf(string account) =>
        [
            $"{Words.Source}_USER = '{MySqlHelper.EscapeString(account)}'",
            $"{Words.Source}_PASSWORD = '{MySqlHelper.EscapeString(options.ReplicationPassword)}'",
        ];

    private IEnumerable<string> TlsSettings() =>
        options.LinkOptions.Count == 0
            ? []
            : options
                .LinkOptions.Where(option => option.Key.All(letter => char.IsAsciiLetterUpper(letter) || letter == '_'))
                .Select(option =>
                    $"{Words.Source}_{option.Key} = {(option.Value is "0" or "1" ? option.Value : $"'{MySqlHelper.EscapeString(option.Value)}'")}"
                )
                .Append($"{Words.Source}_SSL = 1");

    private Task StartThreadsAsync(ReplicaRoute route) =>
        (route.Receives, route.Applies) switch
        {
            (true, true) => _session.ExecuteAsync($"START {Words.Replica}"),
            (true, false) => _session.ExecuteAsync($"START {Words.Replica} IO_THREAD"),
            (false, true) => _session.ExecuteAsync($"START {Words.Replica} SQL_THREAD"),
            _ => Task.CompletedTask,
        };

    // A replica silently skips transactions that carry its own ID, and a restored primary needs those back.
    private async Task TakeNewServerIdAsync()
    {
        if (Current.LacksOwnWrites && !Current.HasNewId)
        {
            await _session.ExecuteAsync(
                $"SET GLOBAL server_id = {RandomNumberGenerator.GetInt32(1 << 16, int.MaxValue)}"
            );
            Current.HasNewId = true;
        }
    }

    private async Task StopChannelAsync()
    {
        Current.HasActed = true;
        Current.RelayLog.Forget();
        try
        {
            await StopThreadsAsync();
        }
        catch (Exception e)
            when (e
                    is MySqlException { ErrorCode: MySqlErrorCode.CommandTimeoutExpired }
                        or IOException { InnerException: TimeoutException }
            )
        {
            // MySQL's applier waits a minute for the rest of a half-received transaction. A restart is quicker.
            await host.KillAsync();
            await host.StartAsync();
            throw;
        }

        await _session.ExecuteAsync($"SET GLOBAL {Words.ReplicaPlugin}_enabled = OFF");
    }

    private async Task StopThreadsAsync()
    {
        var stopping = _session.ExecuteAsync($"STOP {Words.Replica}");
        if (!await stopping.EndsWithinAsync(ApplierPatience, TimeProvider.System))
        {
            await InterruptAppliersAsync();
        }

        await stopping;
    }

    // An applier stops only after its statement, which can take hours. A restart would begin that statement again.
    private async Task InterruptAppliersAsync()
    {
        await using var session = MySqlSessions.Brief(options);
        try
        {
            await session.OpenAsync();
            var appliers = await session.QueryAsync(
                "SELECT id FROM information_schema.processlist WHERE user = 'system user' AND command <> 'Daemon'"
            );
            foreach (var applier in appliers)
            {
                await session.KillAsync(applier.First);
            }
        }
        catch (Exception e) when (e is DbException or IOException)
        {
            // The statement that stops the channel then times out.
        }
    }
}
