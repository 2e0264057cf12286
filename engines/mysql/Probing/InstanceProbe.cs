using System.Collections.Concurrent;
using System.Diagnostics;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.MySql.Connections;
using Microsoft.Extensions.Logging;
using MySqlConnector;

namespace Ham4Db.Engines.MySql.Probing;

/// <summary>
/// A full probe in at most two round trips: everything that a snapshot needs in the first, what may fail or depends on the first in the second.
/// One more asks for the position of the binary log apart, in the first probe of a connection and where commits may wait for acknowledgements;
/// and one happens when something fails for the first time or a plugin has just gone.
/// </summary>
internal sealed class InstanceProbe(MySqlEngineOptions options, TimeProvider timeProvider, ILogger logger)
{
    private const int UnknownSystemVariable = 1193;
    private const int MostBatches = 200;

    private readonly SnapshotBuilder _builder = new(options);
    private readonly ConcurrentDictionary<(string Version, string Sql), RepeatedBatch> _batches = new();

    /// <summary>What is known of scheduled events on all servers.</summary>
    public ScheduledEvents Events { get; } = new();

    /// <summary>Probes over <paramref name="connection"/>.</summary>
    /// <exception cref="InstanceUnreachableException">The connection broke, the bound was reached or the server refuses a statement that a snapshot needs.</exception>
    public async Task<InstanceSnapshot> RunAsync(
        ServerConnection connection,
        InstanceKey key,
        InstanceMemory memory,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var started = Stopwatch.GetTimestamp();
        TimeSpan Left() => timeout - Stopwatch.GetElapsedTime(started);

        if (connection.Dialect.IsBinlogServer)
        {
            return await BinlogServerProbe.RunAsync(
                connection,
                key,
                timeProvider.GetUtcNow(),
                timeout,
                cancellationToken
            );
        }
        var version = memory.FactsVersion;
        var isLearning =
            connection.Facts is null
            || connection.Facts.Version != version
            || (timeProvider.GetUtcNow() - connection.Facts.LearnedAt).Duration() >= ServerFacts.Lifetime;
        var first = await AskFirstAsync(connection, key, isLearning, Left, cancellationToken)
            ?? await AskFirstAsync(connection, key, isLearning = true, Left, cancellationToken)
            ?? throw new InstanceUnreachableException(
                new(ProbeFailureKind.Error, $"{key} keeps losing variables while it is probed")
            );
        first = await AddPositionAsync(first, connection, key, memory, Left(), cancellationToken);
        if (isLearning)
        {
            connection.Facts = Learn(first.Values) with { Version = version };
        }

        var second = new SecondRound(options, key, memory, logger);
        var answers = await second.AskAsync(connection, first, isLearning, Left, cancellationToken);
        if (answers.TryGetValue(Question.Status, out var status))
        {
            first.Values.AddPairs(status);
        }
        if (answers.TryGetValue(Question.Events, out var events))
        {
            Events.Learn(events);
        }
        var channels = ChannelReader.Read(first.Channels);
        memory.MustForgetSource = channels.RemoveAll(channel => channel.Source.Host == ChannelReader.NoSource) > 0;
        var own = await ClusterChannel.FindAsync(options, key, channels, cancellationToken);
        if (isLearning)
        {
            connection.Facts = Complete(connection.Facts!, answers) with
            {
                Events = Events.Describe(events, memory.HasSwitchedEvents),
                ChannelOptions = ChannelOptionReader.Read(
                    own?.Channel ?? channels.FirstOrDefault()?.Channel ?? "",
                    answers
                ),
            };
        }
        return _builder.Build(key, connection, first, (own, channels), answers, memory, timeProvider.GetUtcNow()) with
        {
            ScheduledEvents = connection.Facts?.Events,
            ProbeDuration = Stopwatch.GetElapsedTime(started),
        };
    }

    /// <returns>Null if the facts are outdated: a variable is gone, or an empty binary log has its first transaction.</returns>
    private async Task<FirstRound?> AskFirstAsync(
        ServerConnection connection,
        InstanceKey key,
        bool isLearning,
        Func<TimeSpan> left,
        CancellationToken cancellationToken
    )
    {
        var facts = isLearning ? null : connection.Facts;
        var (hasStatus, mayWait) = (HasStatus(facts), MayWait(facts));
        var asked = facts is null ? FirstBatch(connection, facts) : facts.FirstBatch ??= FirstBatch(connection, facts);
        var needed = asked.Statements.Count - 1;
        var batch = await connection.QueryAsync(asked, left(), cancellationToken);
        var tables = batch.Tables;
        if (tables.Count < needed)
        {
            if (facts is not null && batch.Error?.Number == UnknownSystemVariable)
            {
                return null;
            }
            throw Refused(key, asked.Statements[tables.Count], batch.Error, isPartial: tables.Count > 0);
        }

        var values = new ServerValues();
        values.SetRow(tables[0]);
        if (facts is { HadEmptyLog: true } && values.Text("gtid_binlog_state").Length > 0)
        {
            return null;
        }
        // The lists of variables and of status values lie between that row and the channels.
        var channels = mayWait ? needed - 1 : needed - 2;
        for (var list = 1; list < channels; list++)
        {
            values.AddPairs(tables[list]);
        }

        return new FirstRound(
            values,
            tables[channels],
            mayWait ? null : tables[needed - 1],
            tables.Count > needed ? tables[needed] : null,
            hasStatus
        );
    }

    // A statement that waits for the binary log keeps its server thread after we give up. It is not repeated behind the
    // same commit, because the probes would use up max_connections.
    private static async Task<FirstRound> AddPositionAsync(
        FirstRound first,
        ServerConnection connection,
        InstanceKey key,
        InstanceMemory memory,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        if (first.Binlog is not null || first.IsBinlogLocked)
        {
            return first;
        }

        var waiting = SemiSyncReader.Read(first.Values, 0).WaitingCommit;
        if (waiting is not null && waiting == memory.BlockingCommit)
        {
            return first with { HasBlockingCommit = true };
        }

        try
        {
            memory.BlockingCommit = null;
            return first with { Binlog = await AskPositionAsync(connection, key, timeout, cancellationToken) };
        }
        catch (InstanceUnreachableException exception)
            when (waiting is not null && exception.Failure.Kind == ProbeFailureKind.Timeout)
        {
            memory.BlockingCommit = waiting;
            throw new InstanceUnreachableException(exception.Failure with { IsPartial = true }, exception);
        }
    }

    private static bool HasStatus(ServerFacts? facts) => facts is null or { HasSemiSync: true } or { HasGalera: true };

    // Both flavours lock the binary log while commits queue up behind one that waits for an acknowledgement: where that may be, the position is asked for apart.
    private static bool MayWait(ServerFacts? facts) => facts is null or { IsSemiSyncSource: true };

    private RepeatedBatch FirstBatch(ServerConnection connection, ServerFacts? facts)
    {
        var dialect = connection.Dialect;
        List<string> statements = [ProbeStatements.Variables(dialect, facts?.Variables ?? [])];
        if (facts is null)
        {
            statements.Add(ProbeStatements.Learn);
        }
        if (HasStatus(facts))
        {
            statements.AddRange(ProbeStatements.StatusOf(dialect, facts is null or { HasGalera: true }));
        }
        statements.Add(dialect.ChannelStatus);
        if (!MayWait(facts))
        {
            statements.Add(dialect.BinlogStatus);
        }
        // Last, because it is the one that accounts often may not run.
        statements.Add(dialect.Replicas);
        var batch = new RepeatedBatch(statements);
        // Servers of a version have the same columns. What they call themselves is theirs to choose, hence the limit.
        return _batches.TryGetValue((connection.Version, batch.Sql), out var shared) ? shared
            : _batches.Count < MostBatches ? _batches.GetOrAdd((connection.Version, batch.Sql), batch)
            : batch;
    }

    private static async Task<ResultTable> AskPositionAsync(
        ServerConnection connection,
        InstanceKey key,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var batch = await connection.QueryAsync(connection.Dialect.BinlogStatus, timeout, cancellationToken);
        return batch.Tables is [var table]
            ? table
            : throw Refused(key, connection.Dialect.BinlogStatus, batch.Error, isPartial: true);
    }

    private static InstanceUnreachableException Refused(
        InstanceKey key,
        string statement,
        MySqlException? error,
        bool isPartial
    )
    {
        var what = statement.StartsWith("SELECT", StringComparison.Ordinal)
            ? "reading variables"
            : statement.Split(" WHERE ")[0];
        var why = error is null ? "no result" : $"error {error.Number}: {FailureClassifier.Clean(error.Message)}";
        return new(new(ProbeFailureKind.Error, $"{key} refuses {what}: {why}", isPartial), error);
    }

    private ServerFacts Learn(ServerValues values) =>
        new()
        {
            LearnedAt = timeProvider.GetUtcNow(),
            Variables = [.. ProbeStatements.OptionalVariables.Where(values.Has)],
            Settings = SettingRules.Variables.Where(values.Has).ToDictionary(name => name, name => values.Text(name)),
            UptimeSeconds = values.Number(0, "Uptime"),
            HasSemiSync = SemiSyncReader.Read(values, 0) is { SourceEnabled: true } or { ReplicaEnabled: true },
            IsSemiSyncSource = SemiSyncReader.Read(values, 0).SourceEnabled,
            HadEmptyLog = values.Text("gtid_binlog_state").Length == 0,
            HasGalera = values.Flag("wsrep_on"),
        };

    private static ServerFacts Complete(ServerFacts facts, IReadOnlyDictionary<Question, ResultTable> answers) =>
        facts with
        {
            StartedAt = ReadStart(answers.GetValueOrDefault(Question.StartTime)),
            PurgedGtidSet = answers.TryGetValue(Question.OldestBinlog, out var events)
                ? SnapshotBuilder.PurgedBefore(events)
                : "",
            HasHiddenEvents = ScheduledEvents.AreHidden(
                answers.GetValueOrDefault(Question.Events),
                answers.GetValueOrDefault(Question.EventScheduler)
            ),
            CanReadCredentials = answers.TryGetValue(Question.CredentialsReadable, out var rows) && rows.Count > 0,
        };

    private static DateTimeOffset? ReadStart(ResultTable? answer)
    {
        var seconds = answer is { Count: > 0 } ? ServerValues.ParseNumber(answer.At(0, 0) ?? "") : null;
        return seconds is > 0 and <= uint.MaxValue ? DateTimeOffset.FromUnixTimeSeconds(seconds.Value) : null;
    }
}
