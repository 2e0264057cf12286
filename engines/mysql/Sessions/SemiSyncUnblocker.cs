using Ham4Db.Engines.MySql.Connections;

namespace Ham4Db.Engines.MySql.Sessions;

/// <summary>
/// Helps a server to become read-only while commits wait for acknowledgements that will not come. Switching read_only waits for such
/// commits, and new writes wait behind the switch, so that nothing is acknowledged meanwhile. Ending the clients frees MariaDB. MySQL
/// closes their connections but lets the commits wait on; they end when semi-synchronous replication is switched off, which is safe
/// only here: their clients are gone and new writes cannot pass the switch. So nothing is done unless the process list
/// shows the switch waiting: one that is still on its way holds no write back.
/// </summary>
internal static class SemiSyncUnblocker
{
    private const string FindWaitingCommits =
        $"SELECT ID FROM information_schema.PROCESSLIST WHERE {ClientConnections.AwaitsAcknowledgment}";

    private static readonly TimeSpan Grace = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan TimeOff = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan ArrivalPause = TimeSpan.FromMilliseconds(500);

    /// <summary>Returns when the switch has ended, or when nothing more can be done for it.</summary>
    /// <param name="switching">The statement under way on another connection.</param>
    /// <param name="connectionId">The id of that connection.</param>
    /// <param name="openHelper">Opens a connection to help over.</param>
    /// <param name="timeout">Bound for each statement of the help.</param>
    /// <param name="cancellationToken">Stops helping.</param>
    public static async Task HelpAsync(
        Task switching,
        uint connectionId,
        Func<Task<ServerConnection>> openHelper,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        if (await EndsAsync(switching, Grace, cancellationToken))
        {
            return;
        }
        var opening = openHelper();
        await Task.WhenAny(switching, opening);
        if (switching.IsCompleted)
        {
            Discard(opening);
            return;
        }

        using var helper = await opening;
        if (!await IsBlockedAsync())
        {
            return;
        }

        await ClientConnections.EndAsync(helper, timeout, cancellationToken);
        var enabled = await SemiSyncSwitch.EnabledAsync(helper, SemiSyncSwitch.Source, timeout, cancellationToken);
        var mayWait = enabled.Count > 0;
        for (
            var left = timeout;
            mayWait && left > TimeSpan.Zero && await IsBlockedAsync();
            left -= (Grace * 2) + TimeOff
        )
        {
            await helper.ExecuteAsync(ReleaseCommits(enabled[0], connectionId), timeout, CancellationToken.None);

            // A commit that woke too late, or was queued behind the others, waits again.
            mayWait =
                !await EndsAsync(switching, Grace, cancellationToken)
                && (await helper.ExecuteAsync(FindWaitingCommits, timeout, cancellationToken)).Scalar is not null;
        }

        async Task<bool> IsBlockedAsync()
        {
            for (var pause = Grace; !await EndsAsync(switching, pause, cancellationToken); pause = ArrivalPause)
            {
                var running = await helper.ExecuteAsync(FindSwitch(connectionId), timeout, cancellationToken);
                if (running.Scalar is not null)
                {
                    return true;
                }
            }

            return false;
        }
    }

    private static string FindSwitch(uint connectionId) =>
        $"SELECT ID FROM information_schema.PROCESSLIST WHERE ID = {connectionId} AND COMMAND = 'Query' AND INFO LIKE 'SET GLOBAL %read_only = ON%'";

    // One request, so that the server turns the wait on again even if this manager fails. If it arrives late, it does nothing.
    private static string ReleaseCommits(string name, uint connectionId) =>
        FormattableString.Invariant(
            $"""
            SET GLOBAL {name} = IF(@ham4db_releases := EXISTS ({FindSwitch(connectionId)}), 0, @@global.{name});
            DO SLEEP({TimeOff.TotalSeconds});
            SET GLOBAL {name} = IF(@ham4db_releases, 1, @@global.{name})
            """
        );

    private static void Discard(Task<ServerConnection> opening) =>
        _ = opening.ContinueWith(
            task =>
            {
                if (task.IsCompletedSuccessfully)
                {
                    task.Result.Dispose();
                }
                else
                {
                    _ = task.Exception;
                }
            },
            TaskScheduler.Default
        );

    private static async Task<bool> EndsAsync(Task task, TimeSpan within, CancellationToken cancellationToken)
    {
        await Task.WhenAny(task, Task.Delay(within, cancellationToken));
        cancellationToken.ThrowIfCancellationRequested();
        return task.IsCompleted;
    }
}
