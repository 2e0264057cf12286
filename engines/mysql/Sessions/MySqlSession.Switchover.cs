using System.Diagnostics;
using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using MySqlConnector;

namespace Ham4Db.Engines.MySql.Sessions;

/// <content>Stopping the writes of a healthy primary.</content>
internal sealed partial class MySqlSession
{
    private static readonly TimeSpan PromptSwitch = TimeSpan.FromMilliseconds(250);

    private ReadOnlyExemptions? _exemptions;

    // Writers that were blocked or killed during the switch to read-only no longer look busy.
    private bool _wereWritersInterrupted;

    /// <inheritdoc/>
    public async Task<ServerActivity?> ReadActivityAsync(CancellationToken cancellationToken)
    {
        try
        {
            var exemptions = await ReadExemptionsAsync(cancellationToken);
            var clients = await ClientActivities.ReadAsync(
                connection,
                exemptions,
                options.OperationTimeout,
                cancellationToken
            );
            return new ServerActivity(clients, []);
        }
        catch (MySqlException exception)
        {
            throw Refused("listing its transactions", exception);
        }
    }

    /// <inheritdoc/>
    /// <remarks>
    /// The switch waits for running writes and table locks, and new writes queue behind it. The server's own timeout
    /// ends that wait even if this process dies.
    /// </remarks>
    public async Task StopWritesAsync(TimeSpan budget, CancellationToken cancellationToken)
    {
        var seconds = (long)Math.Ceiling(budget.TotalSeconds);
        await RunAsync("limiting the session", $"SET SESSION lock_wait_timeout = {seconds}", cancellationToken);
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var switching = RunAsync(
            "making it read-only",
            ReadOnlySwitch.On(Dialect, options.UseSuperReadOnly),
            patience.Token
        );
        var started = Stopwatch.GetTimestamp();
        await Task.WhenAny(switching, Task.Delay(budget / 3, cancellationToken));
        _wereWritersInterrupted = !switching.IsCompleted || Stopwatch.GetElapsedTime(started) > PromptSwitch;
        var obstacles = switching.IsCompleted ? "" : await ClearTheWayAsync(switching, budget / 2, cancellationToken);
        if (obstacles.Length > 0)
        {
            // The rest of the budget would not suffice for the candidate to apply that client's work.
            patience.CancelAfter(budget / 4);
        }

        try
        {
            await switching;
        }
        catch (Exception exception) when (obstacles.Length > 0)
        {
            throw new InstanceOperationException(
                $"{Key} did not become read-only within the budget. {obstacles}",
                exception
            );
        }
    }

    /// <inheritdoc/>
    public Task<string> EndBlockingClientsAsync(TimeSpan rollbackLimit, CancellationToken cancellationToken) =>
        ClearTheWayAsync(switching: null, rollbackLimit, cancellationToken);

    /// <inheritdoc/>
    public async Task VerifyWriteStopAsync(TimeSpan budget, bool isStrict, CancellationToken cancellationToken)
    {
        var exemptions = await ReadExemptionsAsync(cancellationToken);
        if (exemptions == ReadOnlyExemptions.None)
        {
            return;
        }

        try
        {
            var limit = TimeSpan.FromTicks(Math.Min(PrivilegedWriterWatch.LongestPause.Ticks, budget.Ticks / 3));
            var watch = new PrivilegedWriterWatch(connection, exemptions, options.OperationTimeout);
            var suspects = await watch.FindAsync(limit, isStrict || _wereWritersInterrupted, cancellationToken);
            if (suspects is not null)
            {
                await EnsureStillReadOnlyAsync(cancellationToken);
                throw new InstanceOperationException(
                    $"A privileged account keeps writing on {Key} in read-only mode. These accounts were active: {string.Join(", ", suspects)}. Stop that client, or revoke its READ_ONLY ADMIN or SUPER privilege."
                );
            }
        }
        catch (MySqlException exception)
        {
            throw Refused("listing its clients", exception);
        }
    }

    // The agent reopens the primary of a manager that hangs, and ordinary clients must not be blamed for that.
    private async Task EnsureStillReadOnlyAsync(CancellationToken cancellationToken)
    {
        var answer = await connection.ExecuteAsync(
            "SELECT @@global.read_only",
            options.OperationTimeout,
            cancellationToken
        );
        if (answer.Tables[0].At(0, 0) is "0" or "OFF")
        {
            throw new InstanceOperationException($"{Key} was made writable again before the switchover could finish.");
        }
    }

    private async Task<ReadOnlyExemptions> ReadExemptionsAsync(CancellationToken cancellationToken) =>
        _exemptions ??=
            Dialect.HasSuperReadOnly && options.UseSuperReadOnly
                ? ReadOnlyExemptions.None
                : await ReadOnlyExemptions.ReadAsync(connection, options.OperationTimeout, cancellationToken);

    /// <summary>Kills the clients, if all of them can be rolled back in time.</summary>
    /// <returns>Who may still hold up the switch; empty for nobody.</returns>
    private async Task<string> ClearTheWayAsync(
        Task? switching,
        TimeSpan rollbackLimit,
        CancellationToken cancellationToken
    )
    {
        var timeout = options.OperationTimeout;
        try
        {
            using var helper = await opener.OpenAsync(Key, options.ConnectTimeout, cancellationToken);
            var clients = await ClientActivities.ReadAsync(helper, ReadOnlyExemptions.None, timeout, cancellationToken);
            var spared = clients.FirstOrDefault(client => client.RollbackTime > rollbackLimit || client.IsIrreversible);
            if (spared is not null)
            {
                return $"{ActivityRules.Describe(Key, spared)} It was not killed, because it could not be rolled back in time.";
            }

            var ended = await ClientConnections.EndAsync(helper, timeout, cancellationToken);
            if (ended.Left.Count > 0)
            {
                return $"These clients could not be disconnected: {string.Join("; ", ended.Left)}.";
            }

            if (switching is null)
            {
                return "";
            }

            // Commits that wait for an acknowledgment outlive their clients.
            await SemiSyncUnblocker.HelpAsync(
                switching,
                connection.Id,
                () => opener.OpenAsync(Key, options.ConnectTimeout, cancellationToken),
                timeout,
                cancellationToken
            );
            return "";
        }
        catch (Exception exception)
            when (exception is MySqlException or InstanceUnreachableException or OperationCanceledException)
        {
            // The outcome of the switch itself counts.
            return "";
        }
    }
}
