using System.Text;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Parsing;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.OpenGauss;

/// <summary>
/// How an openGauss is: by the functions that gs_ctl query asks itself, over a kept connection. Without one, by gs_ctl and gsql.
/// </summary>
internal sealed class OpenGaussLook(DatabaseOptions options, DatabasePrograms programs, LocalSession session)
{
    // Columns are named: the functions have more than gs_ctl prints.
    private const string Stream =
        "local_role, peer_role, peer_state, state, sender_sent_location, receiver_received_location, receiver_write_location, receiver_flush_location, receiver_replay_location, sync_percent, channel";

    private const string Replication =
        "SELECT local_role, static_connections, db_state, detail_information FROM pg_stat_get_stream_replications(); "
        + $"SELECT sender_pid, {Stream}, sync_state, sync_priority, sync_most_available FROM pg_stat_get_wal_senders(); "
        + $"SELECT receiver_pid, {Stream} FROM pg_stat_get_wal_receiver(); ";

    // The function tells other accounts nothing, and writes beyond its own memory for them.
    private const string Kept =
        "CASE WHEN (SELECT usesuper FROM pg_user WHERE usename = current_user) THEN (SELECT received_lsn FROM gs_get_recv_locations()) END";

    private static readonly string[] Titles = ["HA state:", "Senders info:", "Receiver info:"];

    // The start of the server that the dialect is of: an upgrade restarts it.
    private long? _dialectOf;

    // The process that is known to replicate by streams.
    private int _streams;

    /// <summary>Of the server that was looked at last.</summary>
    public OpenGaussDialect Dialect { get; private set; } = new("", "");

    // The replayed position is a record of term and position.
    private string Facts =>
        "SELECT CASE WHEN pg_is_in_recovery() THEN pg_last_xlog_receive_location() ELSE pg_current_xlog_location() END, (pg_last_xlog_replay_location()).lsn, "
        + "current_setting('default_transaction_read_only'), current_setting('synchronous_standby_names'), "
        + $"EXTRACT(epoch FROM now() - pg_last_xact_replay_timestamp()), {(Dialect.HasRecvLocations ? Kept : "NULL")}";

    /// <summary>Looks.</summary>
    /// <param name="postmaster">The server as its file tells it.</param>
    /// <param name="withFacts">Positions and settings too.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public async Task<OpenGaussAnswer> QueryAsync(
        Postmaster postmaster,
        bool withFacts,
        CancellationToken cancellationToken
    )
    {
        await LearnDialectAsync(postmaster, cancellationToken);
        try
        {
            if (
                postmaster.Process.Alive
                && !await IsPaxosAsync(postmaster, cancellationToken)
                && await session.QueryAsync(postmaster, Replication + Facts, cancellationToken)
                    is [.. var parts, { Rows: [var facts] }]
                && GsCtlQuery.Parse(Text(parts)) is { Outcome: GsCtlOutcome.Answered } report
            )
            {
                return new(report, facts, null);
            }
        }
        catch (TimeoutException)
        {
            return new(new GsCtlReport { Outcome = GsCtlOutcome.Unclear }, null, "The database");
        }

        // That nothing runs is known without asking, and is to be told at once; it may have died under the question.
        return Postmaster.Read(programs.DataFolder).Process.Alive
            ? await AskProgramsAsync(postmaster, withFacts, cancellationToken)
            : new(new GsCtlReport { Outcome = GsCtlOutcome.NotRunning }, null, null);
    }

    /// <summary>The role that it has fully taken, for those who ask many times a second; unknown while it changes or does not answer.</summary>
    public async Task<Role> SettledRoleAsync(CancellationToken cancellationToken)
    {
        try
        {
            const string Question =
                "SELECT local_role FROM pg_stat_get_stream_replications() WHERE local_role <> 'Primary' OR NOT pg_is_in_recovery()";
            return
                await session.QueryAsync(Postmaster.Read(programs.DataFolder), Question, cancellationToken)
                    is [{ Rows: [[var role]] }]
                ? StatusTerms.RoleOf(role)
                : Role.Unknown;
        }
        catch (TimeoutException)
        {
            return Role.Unknown;
        }
    }

    /// <summary>How far the log in the data folder reaches at least; null where that cannot be read.</summary>
    public async Task<ulong?> ReadLogEndAsync(CancellationToken cancellationToken)
    {
        // It wants a position to look up, and tells the start of the last record whichever that is.
        var answer = await programs.QueryAsync(
            "gs_ctl",
            ["query", "-D", programs.DataFolder, "-L", "0/1000028"],
            cancellationToken
        );
        var word = $"{answer.Output} {answer.Error}"
            .Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries)
            .SkipWhile(word => word != "MAX_LSN:")
            .ElementAtOrDefault(1);
        // One more: a standby that lacks this very record has replayed up to its start.
        return WalPosition.Parse(word) is > 0 and var start ? start + 1 : null;
    }

    /// <summary>Runs a statement by gsql.</summary>
    public string[] SqlArguments(Postmaster postmaster, string sql) =>
        [
            "-X",
            "-A",
            "-t",
            "-q",
            "-F",
            "|",
            "-d",
            "postgres",
            "-p",
            $"{postmaster.Port ?? options.Port}",
            .. postmaster.SocketFolder is { } folder ? ["-h", folder] : Array.Empty<string>(),
            .. options.ManagerUser.Length > 0 ? ["-U", options.ManagerUser] : Array.Empty<string>(),
            "-c",
            sql,
        ];

    // Replication by Paxos has a section of its own that only gs_ctl knows. It is switched by a restart.
    private async Task<bool> IsPaxosAsync(Postmaster postmaster, CancellationToken cancellationToken)
    {
        if (_streams == postmaster.Process.Pid)
        {
            return false;
        }
        var answer = await session.QueryAsync(
            postmaster,
            "SELECT 1 FROM pg_settings WHERE name = 'enable_dcf' AND setting = 'on'",
            cancellationToken
        );
        if (answer is [{ Rows: [] }])
        {
            _streams = postmaster.Process.Pid;
        }
        return answer is [{ Rows: [_] }];
    }

    private async Task LearnDialectAsync(Postmaster postmaster, CancellationToken cancellationToken)
    {
        if (_dialectOf is not null && (!postmaster.Process.Alive || _dialectOf == (postmaster.StartedUnixSeconds ?? 0)))
        {
            return;
        }
        // gs_ctl of older releases tells the version of PostgreSQL.
        var answer = await programs.QueryAsync("gsql", ["--version"], cancellationToken);
        if (answer.Succeeded)
        {
            (Dialect, _dialectOf) = (OpenGaussDialect.Parse(answer.Output), postmaster.StartedUnixSeconds ?? 0);
        }
    }

    private async Task<OpenGaussAnswer> AskProgramsAsync(
        Postmaster postmaster,
        bool withFacts,
        CancellationToken cancellationToken
    )
    {
        using var asking = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var facts = withFacts ? AskGsqlAsync(postmaster, asking.Token) : Task.FromResult<IReadOnlyList<string>?>(null);
        var answer = await programs.QueryAsync("gs_ctl", ["query", "-D", programs.DataFolder], cancellationToken);
        var report = GsCtlQuery.Parse(answer.Output + "\n" + answer.Error);
        // One that takes no connection from gs_ctl takes none from gsql: whoever asks is told so at once.
        if (report.Outcome != GsCtlOutcome.Answered)
        {
            await asking.CancelAsync();
        }
        return new(report, await facts, answer.TimedOut ? "gs_ctl query" : null);
    }

    private async Task<IReadOnlyList<string>?> AskGsqlAsync(Postmaster postmaster, CancellationToken cancellationToken)
    {
        try
        {
            var result = await programs.QueryAsync("gsql", SqlArguments(postmaster, Facts), cancellationToken);
            return result.Succeeded && result.Output.Trim().Split('|') is { Length: 6 } fields ? fields : null;
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }

    // As gs_ctl prints it, which its reader knows.
    private static string Text(IReadOnlyList<RowSet> parts)
    {
        var text = new StringBuilder();
        foreach (var (title, part) in Titles.Zip(parts))
        {
            text.AppendLine(title);
            foreach (var row in part.Rows)
            {
                foreach (var (column, value) in part.Columns.Zip(row))
                {
                    text.Append(column).Append(" : ").AppendLine(value.ReplaceLineEndings(" "));
                }
            }
        }

        return text.ToString();
    }
}
