using System.Collections.Concurrent;
using Ham4Db.Core.Gtid;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.PostgreSql.Connections;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Ham4Db.Engines.PostgreSql.Slots;

/// <summary>
/// Drops the slots that servers have left behind at former sources: each would keep the log there until the disk is full. It works beside everything
/// else, so that no recovery waits for a source that is down; that one is asked again when it is back and shows idle slots.
/// </summary>
internal sealed class SlotCleaner(ConnectionOpener opener, PostgreSqlEngineOptions options, ILogger logger)
{
    private const int Attempts = 5;
    private const string Start = "SELECT pg_postmaster_start_time()::text";

    // A source takes a moment to notice that a standby has left.
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<LeftSlot, bool> _working = new();
    private readonly ConcurrentDictionary<InstanceKey, bool> _limiting = new();

    /// <summary>Where it tells what it does.</summary>
    public ILogger Logger => logger;

    /// <summary>Begins to drop those of one server, and returns.</summary>
    public void Begin(SlotsLeft slots)
    {
        foreach (var slot in slots.Open)
        {
            if (_working.TryAdd(slot, value: true))
            {
                _ = CleanAsync(slot, slots);
            }
        }
    }

    /// <summary>Begins to drop the slots that retain too much WAL for former primaries, and returns.</summary>
    public void BeginLimitingRetention(InstanceKey key)
    {
        var isFirst = _limiting.TryAdd(key, value: true);
        if (isFirst)
        {
            _ = LimitRetentionAsync(key);
        }
    }

    private async Task LimitRetentionAsync(InstanceKey key)
    {
        try
        {
            using var connection = await opener.OpenAsync(key, options.ConnectTimeout, CancellationToken.None);
            foreach (var row in await AskAsync(connection, RetentionSlot.DropOvergrown))
            {
                Log.WalNotRetained(logger, key, $"the slot '{row[0]}' exceeded max_wal_size and was dropped");
            }
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or PostgresException)
        {
            // The next probe tries again, and reports the slot as a risk meanwhile.
            await Task.Delay(PauseAfterFailure);
        }
        finally
        {
            _limiting.TryRemove(key, out _);
        }
    }

    private async Task CleanAsync(LeftSlot slot, SlotsLeft slots)
    {
        try
        {
            if (await IsGoneAsync(slot, slots))
            {
                slots.Settle(slot);
            }
            else
            {
                await Task.Delay(PauseAfterFailure);
            }
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or PostgresException)
        {
            Log.SlotLeft(
                logger,
                slot.At.Source,
                slot.Name,
                FailureClassifier.Classify(slot.At.Source, exception, options.ConnectTimeout).Message
            );
            await Task.Delay(PauseAfterFailure);
        }
        finally
        {
            _working.TryRemove(slot, out _);
        }
    }

    private async Task<bool> IsGoneAsync(LeftSlot slot, SlotsLeft slots)
    {
        using var former = await opener.OpenAsync(slot.At.Source, options.ConnectTimeout, CancellationToken.None);
        using var now = await opener.OpenAsync(slot.Now, options.ConnectTimeout, CancellationToken.None);
        // Two addresses of one server: the slot is in use.
        if (
            await AskAsync(former, Start) is [[var started]]
            && await AskAsync(now, Start) is [[var other]]
            && started == other
        )
        {
            return true;
        }
        for (var attempt = 1; attempt <= Attempts && slots.Open.Contains(slot); attempt++)
        {
            if ((await AskAsync(former, Drop(slot))).Count > 0)
            {
                Log.SlotDropped(logger, slot.At.Source, slot.Name);
                await SynchronizedSlots.ChangeAsync(
                    former,
                    set => [.. set.Where(name => name != slot.Name)],
                    options.OperationTimeout,
                    logger,
                    CancellationToken.None
                );
            }

            if ((await AskAsync(former, $"SELECT slot_name FROM pg_replication_slots WHERE {Is(slot)}")).Count == 0)
            {
                return true;
            }
            await Task.Delay(Pause);
        }

        return false;
    }

    private Task<IReadOnlyList<string?[]>> AskAsync(ServerConnection connection, string question) =>
        connection.AskAsync(question, options.OperationTimeout, CancellationToken.None);

    private static string Drop(LeftSlot slot) =>
        $"WITH idle AS MATERIALIZED (SELECT slot_name FROM pg_replication_slots WHERE {Is(slot)} AND NOT active) SELECT pg_drop_replication_slot(slot_name)::text FROM idle";

    private static string Is(LeftSlot slot) =>
        $"slot_name = {SqlText.Literal(slot.Name)} AND slot_type = 'physical' AND restart_lsn <= '{WalSet.Position(slot.At.Position)}' AND (SELECT system_identifier::text FROM pg_control_system()) = {SqlText.Literal(slot.System)}";
}
