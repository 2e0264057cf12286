using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.PostgreSql.Slots;

namespace Ham4Db.Engines.PostgreSql.Sessions;

/// <content>What a new primary does for the primary that it replaces.</content>
internal sealed partial class PostgreSqlSession
{
    /// <summary>Whether an instance has an agent that can rejoin it.</summary>
    public required Func<InstanceKey, bool> HasAgent { get; init; }

    /// <inheritdoc/>
    public async Task RetainLogForAsync(InstanceKey predecessor, CancellationToken cancellationToken)
    {
        if (!HasAgent(predecessor))
        {
            return;
        }

        try
        {
            await AskAsync(RetentionSlot.Create(predecessor, spare: _expected.Count), cancellationToken);
        }
        catch (InstanceOperationException exception)
        {
            Log.WalNotRetained(cleaner.Logger, key, exception.Message);
        }
    }

    /// <summary>Stops retaining WAL for a predecessor that streams again, and lets commits and subscribers wait for it.</summary>
    public async Task FinishRejoinAsync(PostgreSqlSession standby, CancellationToken cancellationToken)
    {
        var facts = await standby.ReadFactsAsync(cancellationToken);
        await AdmitAsync(facts.StandbyName, cancellationToken);
        await AskAsync(RetentionSlot.Drop(standby.Key), cancellationToken);

        // The agent has kept the slots of tools, which have moved here.
        foreach (
            var row in await AskAsync(
                $"SELECT substr(slot_name, {SlotNames.Kept.Length + 1}) FROM pg_replication_slots WHERE slot_name ~ '^({SlotNames.Kept}|{SlotNames.Copy})'",
                cancellationToken
            )
        )
        {
            foreach (var statement in SlotRules.GiveUp(row[0]!))
            {
                await standby.AskAsync(statement, cancellationToken);
            }
        }

        // The agent keeps the server's settings, and this one would block every commit after a promotion by hand.
        await standby.Commits(cancellationToken).LiftAsync();

        // The promotion emptied the list if no other standby was left.
        var synchronizes = await standby.ScalarAsync(
            "SELECT current_setting('sync_replication_slots', true)",
            cancellationToken
        );
        if (synchronizes == "on" && facts.SlotName.Length > 0)
        {
            await SynchronizedSlots.ChangeAsync(
                Connection,
                set => set.Count == 0 ? [facts.SlotName] : set,
                options.OperationTimeout,
                cleaner.Logger,
                cancellationToken
            );
        }
    }
}
