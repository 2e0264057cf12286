using System.Data.Common;
using Npgsql;

namespace Ham4Db.ElectionServers.PostgreSql;

// This part links the server to another.
public sealed partial class PostgreSqlMember
{
    // No term's commits wait for this name.
    private const string CascadeName = "ham4db_cascade";

    // The link of a host that has lost its power holds its slot until this timeout, which is 60 s by default. A pause
    // that the managers tolerate must not reach it.
    private const string SenderOptions = "-c wal_sender_timeout=20s";

    private volatile TaskCompletionSource<SourceLook?>? _interruption;

    /// <summary>Does nothing, because any standby may stream from another.</summary>
    public Task DonateAsync(TermRecord record) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task FetchAsync(TermRecord record) =>
        ConfigureAsync(
            new() { ["primary_conninfo"] = new Link(record.Donor!.Address(), "ham4db_fetch").ToConnInfo(options) }
        );

    /// <inheritdoc/>
    public async Task FollowAsync(TermRecord record, ReplicaRoute route)
    {
        var link = (route.Source is { } source ? new(source, CascadeName) : TermLink(record)) with
        {
            IsStopped = !route.Receives,
        };
        await DropPrimarysSlotsAsync();
        var hasSlot = options.Slot.Length > 0 && await TryKeepSlotAsync(link);
        await ConfigureAsync(
            new()
            {
                ["primary_conninfo"] = link.ToConnInfo(options, SenderOptions),
                ["primary_slot_name"] = hasSlot ? options.Slot : "",
            }
        );
    }

    /// <summary>A seal ends the wait, because the primary may be dead, and the next term must not wait for its timeout.</summary>
    public async Task<SourceLook?> AskSourceAsync(TermRecord record)
    {
        var interruption = _interruption = new(TaskCreationOptions.RunContinuationsAsynchronously);
        return await await Task.WhenAny(ReadSourceAsync(record), interruption.Task);
    }

    // The replication protocol is all that pg_hba.conf may allow the account.
    private async Task<SourceLook?> ReadSourceAsync(TermRecord record)
    {
        var own = _lastState!;
        try
        {
            await using var source = await SourceLogin.OpenAsync(TermLink(record), options);
            if (await source.Show("ham4db.admits") != $"{record.Term}")
            {
                return null;
            }

            var log = new Position(record.Term, (long)(ulong)(await source.IdentifySystem()).XLogPos);
            var canFollow = CanFollow(own, record, await source.Show("ham4db.timelines"));
            return new(log, canFollow, IsOpen: await source.Show("ham4db.opened") == "on");
        }
        catch (Exception e) when (e is DbException or TimeoutException)
        {
            return null;
        }
    }

    // Two promotions that do not know of each other choose the same timeline number, often at the same place. Unmarked
    // WAL is therefore trusted only if it came from this term's primary.
    private static bool CanFollow(State own, TermRecord record, string sourceTimelines) =>
        sourceTimelines.StartsWith(own.Timelines.ToString(), StringComparison.Ordinal)
        && (!own.HasUnmarkedWal || own.Acted == record.Term);

    private Link TermLink(TermRecord record) =>
        new(record.Rules.Find(record.Primary)!.Address(), LinkName(record, options.Name));

    // A primary's slots would retain WAL forever on a standby, and a logical one blocks the synchronization of its namesake.
    // The managers look after their own slots, and after those of backup tools, which they have marked.
    private async Task DropPrimarysSlotsAsync()
    {
        const string Drop = """
            WITH unused AS MATERIALIZED (
              SELECT slot_name FROM pg_replication_slots slot
              WHERE pg_is_in_recovery() AND NOT active AND to_jsonb(slot) ->> 'synced' IS DISTINCT FROM 'true'
                AND NOT starts_with(slot_name, 'ham4db_')
                AND NOT EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = 'ham4db_kept_' || slot.slot_name))
            SELECT pg_drop_replication_slot(slot_name)::text FROM unused
            """;
        if (!_notes.HasPrimarysSlots)
        {
            return;
        }

        try
        {
            await _session.ExecuteAsync(Drop);
        }
        catch (PostgresException e) when (e.SqlState != PostgresErrorCodes.ObjectInUse)
        {
            // Commits may be waiting for this standby, and the managers report slots that retain WAL. If a client has
            // only taken its slot meanwhile, the agent's next step drops the others.
        }

        _notes.ForgetPrimarysSlots();
    }

    // Without its slot a standby still streams, and the managers report that.
    private async Task<bool> TryKeepSlotAsync(Link link)
    {
        try
        {
            await using var source = await SourceLogin.OpenAsync(link, options);
            await source.CreateReplicationSlot(options.Slot, reserveWal: true);
            return true;
        }
        catch (Exception e) when (e is DbException or TimeoutException or ArgumentException)
        {
            return e is PostgresException { SqlState: PostgresErrorCodes.DuplicateObject };
        }
    }

    // A receiver flushes what it has when it exits. The startup process ends it too, but not while a conflict delays replay.
    private async Task StopReceivingAsync()
    {
        await ConfigureAsync([]);
        await _session.ExecuteAsync("SELECT pg_terminate_backend(pid) FROM pg_stat_wal_receiver");
        await _session.UntilAsync(
            "SELECT current_setting('primary_conninfo') = '' AND NOT EXISTS (SELECT FROM pg_stat_wal_receiver)",
            options.TimeoutSeconds
        );
    }
}
