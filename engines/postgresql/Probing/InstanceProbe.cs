using System.Diagnostics;
using System.Globalization;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.PostgreSql.Connections;
using Ham4Db.Engines.PostgreSql.Sessions;
using Ham4Db.Engines.PostgreSql.Slots;
using Npgsql;

namespace Ham4Db.Engines.PostgreSql.Probing;

/// <summary>Reads everything that the model needs: one round trip, and a second one when the server is on a timeline that was not seen there before or receives nothing.</summary>
internal sealed class InstanceProbe(PostgreSqlEngineOptions options, TimeProvider time)
{
    /// <summary>Runs the probe.</summary>
    /// <exception cref="InstanceUnreachableException">The server is gone, did not answer in time, or refuses the questions.</exception>
    public async Task<InstanceSnapshot> RunAsync(
        ServerConnection connection,
        InstanceKey key,
        InstanceMemory memory,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var started = Stopwatch.GetTimestamp();
        try
        {
            var answers = await connection.AskAsync(
                [
                    ProbeStatements.Server,
                    ProbeStatements.Receiver,
                    ProbeStatements.Senders,
                    ProbeStatements.Slots,
                    ProbeStatements.Settings,
                    ProbeStatements.Writers,
                    ProbeStatements.OtherManager,
                ],
                timeout,
                cancellationToken
            );
            var seenAt = time.GetUtcNow();
            var facts = new ServerFacts(answers[0][0], memory.Sender);
            var receiver = answers[1] is [{ } row, ..] && row[0] is not null ? row : null;
            List<Sender> senders = [.. answers[2].Select(Sender.Of)];
            List<SlotFacts> slots = [.. answers[3].Select(SlotFacts.Of)];
            memory.See(facts, isStreaming: receiver is ["streaming", ..], slots);
            var timeline = await FindTimelineAsync(facts, receiver, connection, timeout, cancellationToken);
            var history = await ReadHistoryAsync(facts, timeline, connection, memory, timeout, cancellationToken);
            var commandLine = await memory.ReadCommandLineAsync(facts, sql =>
                connection.AskAsync(sql, timeout, cancellationToken)
            );
            await RemoveSpentBypassAsync(facts, history, connection, timeout, cancellationToken);
            var settings = answers[4].ToDictionary(s => s[0]!, s => s[1]);
            memory.HasSlotsToKeep =
                settings["max_slot_wal_keep_size"] != "-1"
                || slots.Exists(slot =>
                    SlotNames.IsManaged(slot.Name)
                    || (slot.IsPhysical && senders.Exists(sender => !sender.IsStandby && sender.Slot == slot.Name))
                );
            var risks = new SettingRisks(settings, senders, slots, [.. answers[5].Select(w => w[0]!)], commandLine);
            return new SnapshotBuilder(
                options,
                key,
                facts,
                memory.BeginningOf(facts),
                receiver,
                senders,
                commandLine
            ).Build(timeline, history, seenAt, Stopwatch.GetElapsedTime(started)) with
            {
                Risks = risks.Find(),
                OtherManager = answers[6][0][0] ?? "",
                LogicalSlots = SlotFacts.Logical(slots, senders),
                ToolSlots = SlotFacts.OfTools(slots),
            };
        }
        catch (PostgresException exception)
        {
            throw FailureClassifier.Unreachable(key, exception, timeout);
        }
    }

    // Whichever manager probes next does this, so that it also happens after the one that set the bypass has died.
    private static async Task RemoveSpentBypassAsync(
        ServerFacts facts,
        IReadOnlyList<(uint Timeline, ulong End)>? history,
        ServerConnection connection,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        if (ArchiveBypass.Parse(facts.RestoreCommand) is not { } bypass)
        {
            return;
        }

        var position = facts.IsInRecovery ? facts.Replayed : facts.Flushed;
        var hasPassedFork = history?.Any(left => left.Timeline == bypass.Timeline && position > left.End) == true;
        if (!hasPassedFork && facts.UnixTime < bypass.Expires)
        {
            return;
        }

        try
        {
            await bypass.RemoveAsync(connection, timeout, cancellationToken);
        }
        catch (PostgresException)
        {
            // The bypass expires anyway, and a refusal must not make the server look unreachable.
        }
    }

    private static async Task<uint> FindTimelineAsync(
        ServerFacts facts,
        string?[]? receiver,
        ServerConnection connection,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        if (!facts.IsInRecovery)
        {
            return facts.WrittenTimeline;
        }
        if (
            receiver is not null
            && uint.TryParse(receiver[1], NumberStyles.None, CultureInfo.InvariantCulture, out var received)
        )
        {
            return received;
        }
        var segments = await connection.AskAsync(ProbeStatements.Segments, timeout, cancellationToken);
        return TimelineHistory.Newest(
            segments.Select(s => (s[0] ?? "", s[1] ?? "")),
            Math.Max(facts.Received, facts.Replayed),
            facts.SegmentSize
        );
    }

    private static async Task<IReadOnlyList<(uint Timeline, ulong End)>?> ReadHistoryAsync(
        ServerFacts facts,
        uint timeline,
        ServerConnection connection,
        InstanceMemory memory,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        if (memory.HistoryOf(facts, timeline) is { } known)
        {
            return known;
        }
        try
        {
            var content = await connection.AskAsync(ProbeStatements.History(timeline), timeout, cancellationToken);
            var history = TimelineHistory.Parse(content[0][0] ?? "");
            memory.Remember(facts, timeline, history);
            return history;
        }
        catch (PostgresException exception)
            when (exception.SqlState is PostgresErrorCodes.UndefinedFile or PostgresErrorCodes.InsufficientPrivilege)
        {
            return null;
        }
    }
}
