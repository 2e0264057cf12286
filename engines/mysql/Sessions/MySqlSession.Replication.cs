using System.Diagnostics;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;

namespace Ham4Db.Engines.MySql.Sessions;

/// <content>Starting and stopping replication. Only the cluster's channel is touched.</content>
internal sealed partial class MySqlSession
{
    // A source nearby is connected to within a few milliseconds.
    private const int QuickLooks = 5;

    private static readonly TimeSpan StartPatience = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RefusalTime = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan QuickPollInterval = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    /// <inheritdoc/>
    public async Task StopReplicationAsync(CancellationToken cancellationToken)
    {
        if (await ReadChannelAsync(cancellationToken) is { } channel)
        {
            await StopBothAsync(channel, cancellationToken);
        }
    }

    /// <inheritdoc/>
    public async Task StopReceiverAsync(CancellationToken cancellationToken)
    {
        if (await ReadChannelAsync(cancellationToken) is not { } channel)
        {
            return;
        }
        // Before and not after: MariaDB throws its relay logs away when it starts the applier by GTID while the receiver stands still.
        var mayStart = !Dialect.IsMariaDb || channel.Receiver != ReplicationThreadState.Stopped;
        if (mayStart && channel is { Applier: ReplicationThreadState.Stopped, ApplierErrorNumber: 0 })
        {
            await RunAsync("starting the applier", Dialect.StartApplier, cancellationToken);
        }
        await StopAsync("stopping the receiver", Dialect.StopReceiver, cancellationToken);
    }

    /// <inheritdoc/>
    public async Task StartReplicationAsync(CancellationToken cancellationToken)
    {
        var before = await RequireChannelAsync(cancellationToken);
        await StartThreadsAsync("starting replication", Dialect.Start, before, cancellationToken);
        await WaitUntilStartedAsync(before, cancellationToken);
        await ResumeOtherChannelsAsync(cancellationToken);
    }

    private async Task WaitUntilStartedAsync(ReplicationStatus before, CancellationToken cancellationToken)
    {
        var (started, runsSince) = (Stopwatch.GetTimestamp(), 0L);
        for (var looks = 1; ; looks++)
        {
            var channel = await RequireChannelAsync(cancellationToken);
            if (channel.ReceiverErrorNumber != 0 && !channel.IsRunning)
            {
                throw NotStarted("receiver", channel.ReceiverErrorNumber, channel.ReceiverError);
            }
            if (channel.ApplierErrorNumber != 0 && !channel.IsRunning)
            {
                throw NotStarted("applier", channel.ApplierErrorNumber, channel.ApplierError);
            }
            if (!channel.IsRunning)
            {
                runsSince = 0;
            }
            else if (IsSent(before, channel))
            {
                return;
            }
            else if (runsSince == 0)
            {
                runsSince = Stopwatch.GetTimestamp();
            }
            else if (Stopwatch.GetElapsedTime(runsSince) > RefusalTime)
            {
                return;
            }
            if (Stopwatch.GetElapsedTime(started) > StartPatience)
            {
                throw new InstanceOperationException(
                    $"{Key}: replication did not start within {StartPatience.TotalSeconds:0} s (receiver {channel.Receiver}, applier {channel.Applier})"
                );
            }
            await Task.Delay(looks <= QuickLooks ? QuickPollInterval : PollInterval, cancellationToken);
            // One that was halfway ends only now that it is sent a whole transaction.
            if (channel is { Applier: ReplicationThreadState.Stopped, Receiver: ReplicationThreadState.Running })
            {
                await RunAsync("starting the applier", Dialect.StartApplier, cancellationToken);
            }
        }
    }

    /// <summary>
    /// Threads run before the source has looked whether it still has what they ask for. One that is followed by GTID for the first time names its log when
    /// it has; others are given a moment to refuse.
    /// </summary>
    private static bool IsSent(ReplicationStatus before, ReplicationStatus now) =>
        before is { UsesGtid: true, Applier: ReplicationThreadState.Stopped, Read.File.Length: 0 }
        && now.Read.File.Length > 0;

    /// <inheritdoc/>
    public async Task ReconnectReceiverAsync(CancellationToken cancellationToken)
    {
        var channel = await RequireChannelAsync(cancellationToken);
        // MariaDB throws its relay logs away when the receiver starts by GTID while the applier stands still.
        if (channel.UsesMariaDbGtid && channel.Applier != ReplicationThreadState.Running)
        {
            throw new InstanceOperationException(
                $"{Key}: the receiver is left unchanged, because the applier does not run and received transactions would be lost"
            );
        }

        // The server completes one request even if this process dies, so the receiver cannot stay stopped.
        await StopAsync(
            "reconnecting the receiver",
            $"{Dialect.StopReceiver}; {Dialect.StartReceiver}",
            cancellationToken
        );
    }

    /// <inheritdoc/>
    public async Task RestartTimedOutReceiverAsync(CancellationToken cancellationToken)
    {
        var isDone =
            Dialect.FinishesConnecting
            && await RequireChannelAsync(cancellationToken)
                is { Receiver: ReplicationThreadState.Other, Applier: ReplicationThreadState.Running }
            && await TryReconnectBrieflyAsync(cancellationToken);
        await (isDone ? Task.CompletedTask : ReconnectReceiverAsync(cancellationToken));
    }

    /// <inheritdoc/>
    public async Task ResetReplicationAsync(CancellationToken cancellationToken)
    {
        if (await ReadChannelAsync(cancellationToken) is not { } channel)
        {
            return;
        }
        await StopBothAsync(channel, cancellationToken);
        await ForgetSourceAsync(cancellationToken);
    }

    /// <summary>
    /// Restarts the receiver with attempts of one second, because a failover has to wait for the end of one. The receiver
    /// reads the timeout as it starts, and again after its next connection has ended.
    /// </summary>
    /// <returns>False if nothing was done.</returns>
    private async Task<bool> TryReconnectBrieflyAsync(CancellationToken cancellationToken)
    {
        const string Setting = "slave_net_timeout";
        var known = await RunAsync("reading the receiver's timeout", $"SELECT @@global.{Setting}", cancellationToken);

        // Another manager may be in the middle of this, and its value must not be taken for the usual one.
        var usual = known.Tables is [{ Count: > 0 } table, ..] ? table.At(0, 0) ?? "1" : "1";
        if (usual == "1" || !await TrySetAsync(Setting, usual, cancellationToken))
        {
            return false;
        }

        try
        {
            await StopAsync(
                "reconnecting the receiver",
                $"{Dialect.StopReceiver}; SET GLOBAL {Setting} = 1; {Dialect.StartReceiver}; DO SLEEP(0.05); SET GLOBAL {Setting} = {usual}",
                cancellationToken
            );
            return true;
        }
        catch (InstanceOperationException) when (connection.IsUsable)
        {
            await TrySetAsync(Setting, usual, cancellationToken);
            throw;
        }
    }

    /// <summary>
    /// A semi-synchronous MariaDB replica that stops connects to its source once more to say so, for rpl_semi_sync_slave_kill_conn_timeout
    /// seconds (5 by default, 0 is for ever) when the source hangs. One second is the least that can be set.
    /// </summary>
    private async Task StopAsync(string what, string statement, CancellationToken cancellationToken)
    {
        const string Setting = "rpl_semi_sync_slave_kill_conn_timeout";
        var known = Dialect is { IsMariaDb: true, IsBinlogServer: false }
            ? await RunAsync(
                "reading semi-synchronous settings",
                $"SHOW GLOBAL VARIABLES LIKE '{Setting}'",
                cancellationToken
            )
            : null;
        var isChanged = false;
        if (known?.Tables is [{ Count: > 0 } table, ..] && table.At(0, 1) is not "1")
        {
            isChanged = await TrySetAsync(Setting, "1", cancellationToken);
        }
        try
        {
            await RunAsync(what, statement, cancellationToken);
        }
        finally
        {
            if (isChanged && connection.IsUsable)
            {
                await TrySetAsync(Setting, known!.Tables[0].At(0, 1) ?? "5", cancellationToken);
            }
        }
    }

    private async Task<bool> TrySetAsync(string name, string value, CancellationToken cancellationToken)
    {
        var isNumber = ulong.TryParse(value, out _);
        return isNumber
            && (
                await connection.QueryAsync($"SET GLOBAL {name} = {value}", options.OperationTimeout, cancellationToken)
            ).Error
                is null;
    }

    private InstanceOperationException NotStarted(string thread, int number, string error) =>
        new(
            $"{Key}: replication did not start: the {thread} reports error {number}: {Connections.FailureClassifier.Clean(error)}"
        );
}
