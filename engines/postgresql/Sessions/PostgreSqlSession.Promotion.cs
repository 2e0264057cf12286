using Ham4Db.Core.Ports;
using Ham4Db.Engines.PostgreSql.Slots;

namespace Ham4Db.Engines.PostgreSql.Sessions;

/// <content>The promotion of a standby.</content>
internal sealed partial class PostgreSqlSession
{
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
