using Ham4Db.Core.Ports;
using MySqlConnector;

namespace Ham4Db.Engines.MySql.Sessions;

/// <content>The promotion of a switchover's candidate with one request.</content>
internal sealed partial class MySqlSession
{
    /// <inheritdoc/>
    public async Task<bool> TryPromoteAtOnceAsync(
        bool enablesSemiSync,
        Func<Task> beforeRequestAsync,
        CancellationToken cancellationToken
    )
    {
        if (!await TryStopIdleApplierAsync(cancellationToken))
        {
            return false;
        }
        await withdrawFence(connection, cancellationToken);
        var switches = enablesSemiSync ? await ReadSourceSwitchesAsync(cancellationToken) : [];

        // The server skips the statements after one that fails, so it accepts writes only with its durability.
        string[] statements =
        [
            Dialect.Stop,
            .. switches.Select(name => $"SET GLOBAL {name} = ON"),
            Dialect.ResetAll,
            ReadOnlySwitch.Off,
        ];
        await StopAsync("the promotion", string.Join("; ", statements), cancellationToken, beforeRequestAsync);
        memory.FactsVersion++;
        return true;
    }

    // A lock can hold up the applier's stop, so that happens while the switchover can still be undone.
    private async Task<bool> TryStopIdleApplierAsync(CancellationToken cancellationToken)
    {
        if (await ReadChannelAsync(cancellationToken) is not { IsRunning: true, UsesGtid: true })
        {
            return false;
        }
        try
        {
            await RunAsync("stopping the applier", Dialect.StopApplier, cancellationToken);
        }
        catch (InstanceOperationException exception)
            when (exception.InnerException is MySqlException { Number: LockedForBackup })
        {
            return false;
        }

        // The promotion deletes the relay log. Its source is read-only, so nothing more arrives there.
        var channel = await RequireChannelAsync(cancellationToken);
        return await CheckAppliedAsync(channel, cancellationToken) == Proof.Proven;
    }

    private async Task<List<string>> ReadSourceSwitchesAsync(CancellationToken cancellationToken)
    {
        try
        {
            var switches = await SemiSyncSwitch.ReadAsync(
                connection,
                SemiSyncSwitch.Source,
                options.OperationTimeout,
                cancellationToken
            );
            return [.. switches.Where(known => !known.IsOn).Select(known => known.Name)];
        }
        catch (MySqlException exception)
        {
            throw Refused("reading semi-synchronous settings", exception);
        }
    }
}
