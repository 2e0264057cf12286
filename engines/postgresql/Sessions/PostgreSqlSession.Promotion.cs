using Ham4Db.Core.Ports;
using Ham4Db.Engines.PostgreSql.Connections;
using Ham4Db.Engines.PostgreSql.Slots;
using Npgsql;

namespace Ham4Db.Engines.PostgreSql.Sessions;

/// <content>The promotion of a standby.</content>
internal sealed partial class PostgreSqlSession
{
    // A session reads its reloaded settings only between two statements.
    private static readonly int[] ReloadPausesMilliseconds = [2, 4, 8, 16, 32, 64, 128, 256, 512];
    private static readonly int[] WakePausesMilliseconds = [10, 20, 40, 80];

    /// <inheritdoc/>
    public async Task<bool> TryPromoteAtOnceAsync(
        bool enablesSemiSync,
        Func<Task> beforeRequestAsync,
        CancellationToken cancellationToken
    )
    {
        var facts = await ReadFactsAsync(cancellationToken);
        if (facts is not { IsInRecovery: true, AreCommitsBlocked: false })
        {
            return false;
        }
        await withdrawFence(Connection, cancellationToken);
        await SetSemiSyncSourceAsync(enablesSemiSync, cancellationToken);
        await PrepareForWritesAsync(cancellationToken);
        RememberSource(facts);

        var withoutSource = facts.PrimaryConnInfo.WithoutSource();
        await beforeRequestAsync();
        if (await SendPromotionAsync(SqlText.Literal(withoutSource.ToString()), cancellationToken))
        {
            await AwaitPromotionAsync(cancellationToken);
            return true;
        }
        await SetSourceAsync(withoutSource, cancellationToken);
        await PromoteAsync(cancellationToken);
        return true;
    }

    private static string Sleep(int milliseconds) => $"SELECT pg_sleep({milliseconds} / 1000.0)::text";

    /// <summary>Other managers conclude from a standby's source that it is not being promoted, so the reload comes first.</summary>
    /// <returns>False if the reload was too slow, and the promotion was not requested.</returns>
    private async Task<bool> SendPromotionAsync(string withoutSource, CancellationToken cancellationToken)
    {
        var isReloaded = $"current_setting('primary_conninfo') = {withoutSource}";
        var wakes = Array.ConvertAll(WakePausesMilliseconds, pause =>
            $"{Sleep(pause)}, pg_reload_conf()::text WHERE pg_is_in_recovery()"
        );
        string[] promotion =
        [
            // ALTER SYSTEM is allowed only as the first statement of a pipeline.
            $"ALTER SYSTEM SET primary_conninfo = {withoutSource}",
            "SELECT pg_reload_conf()::text",
            .. ReloadPausesMilliseconds.Select(pause => $"{Sleep(pause)} WHERE NOT ({isReloaded})"),
            $"SELECT 'requested', pg_promote(false)::text WHERE {isReloaded}",
            .. wakes,
        ];
        try
        {
            var answers = await Connection.AskAsync(promotion, options.OperationTimeout, cancellationToken);
            return answers.Any(rows => rows is [["requested", _]]);
        }
        catch (PostgresException exception)
        {
            // Only an error of a later statement leaves the promotion running.
            var mayBePromoting = exception.BatchCommand is not { } failed || wakes.Contains(failed.CommandText);
            throw new InstanceOperationException(Refused(exception).Message, exception)
            {
                MayStillHappen = mayBePromoting,
            };
        }
    }

    private async Task PrepareForWritesAsync(CancellationToken cancellationToken)
    {
        await SetAsync("default_transaction_read_only", "off", cancellationToken);
        if (_expected.Count > 0)
        {
            await LetSubscribersWaitAsync(cancellationToken);
        }
    }

    private async Task PromoteAsync(CancellationToken cancellationToken)
    {
        // The server itself would look ten times a second whether it is done.
        await AskAsync("SELECT pg_promote(false)::text", cancellationToken);
        await AwaitPromotionAsync(cancellationToken);
    }

    private async Task AwaitPromotionAsync(CancellationToken cancellationToken)
    {
        var polls = 0;
        async Task<bool> IsPromotedAsync()
        {
            var isPromoted = await ScalarAsync("SELECT pg_is_in_recovery()::text", cancellationToken) is "false" or "f";
            polls++;

            // The startup process can sleep for wal_retrieve_retry_interval after it has seen the request. A reload wakes it.
            if (!isPromoted && polls > 1 && int.IsPow2(polls))
            {
                await AskAsync("SELECT pg_reload_conf()::text", cancellationToken);
            }

            return isPromoted;
        }

        if (!await UntilAsync(IsPromotedAsync, options.OperationTimeout, Pause, cancellationToken))
        {
            throw new InstanceOperationException(
                $"{key} did not complete its promotion within {options.OperationTimeout.TotalSeconds:F0} s."
            )
            {
                MayStillHappen = true,
            };
        }

        // A tool reconnects within seconds, and applications must not wait for its slot.
        if (memory.HasSlotsToKeep)
        {
            _ = new SlotKeeper(opener, options, _ => memory, cleaner.Logger).SwitchOverAsync(key);
        }
        foreach (var slot in _left)
        {
            memory.SlotsLeft.Add(slot);
        }
        cleaner.Begin(memory.SlotsLeft);
    }
}
