using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.MySql.Connections;
using Ham4Db.Engines.MySql.Probing;
using MySqlConnector;

namespace Ham4Db.Engines.MySql.Sessions;

/// <content>
/// Transactions of which only the beginning was received, because the source died while it sent them. An applier of MySQL that has workers, from 8.0.27 on every
/// one, waits a minute for the rest when it is told to stop. When its receiver is pointed at another source by GTID it drops the beginning at once.
/// </content>
internal sealed partial class MySqlSession
{
    /// <summary>In events. An applier with more than this to do is not at the end of the relay log.</summary>
    private const int LongestBacklog = 200_000;
    private const int KillDenied = 1095;
    private const int StopIncomplete = 1875;
    private const int LockedForBackup = 3857;

    private static readonly string[] StopTimeouts = ["rpl_stop_replica_timeout", "rpl_stop_slave_timeout"];
    private static readonly TimeSpan HalfwayPatience = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan KillPatience = TimeSpan.FromSeconds(5);

    private bool _isHalfway;

    /// <summary>Whether the applier would wait for the rest of a transaction, and nobody sends it. If that is not known, it is stopped the slow way.</summary>
    private async Task<bool> IsHalfwayAsync(ReplicationStatus channel, CancellationToken cancellationToken) =>
        Dialect.ChangesApplierAlone
        && channel
            is {
                Receiver: not ReplicationThreadState.Running,
                Applier: ReplicationThreadState.Running,
                RelayLog.IsEmpty: false
            }
        && channel.Read != channel.Executed
        && await RelayLogScan.ReadAsync(this, channel.RelayLog, LongestBacklog, cancellationToken)
            is { IsComplete: true, EndsHalfway: true };

    /// <summary>
    /// Stops both threads. An applier that is halfway has nothing to apply any more, and is told to stop only when it is known what becomes of it:
    /// the server keeps others from changing the source for seconds while it waits.
    /// </summary>
    private async Task StopBothAsync(ReplicationStatus channel, CancellationToken cancellationToken)
    {
        if (channel is { Receiver: ReplicationThreadState.Stopped, Applier: ReplicationThreadState.Stopped })
        {
            return;
        }
        if (!await IsHalfwayAsync(channel, cancellationToken) && await TryStopAsync(channel, cancellationToken))
        {
            return;
        }

        await RunAsync("stopping the receiver", Dialect.StopReceiver, cancellationToken);
        _isHalfway = true;
    }

    /// <summary>Stops both threads, unless a backup lock forbids it. With GTIDs the applier can then go on, like one that is halfway.</summary>
    private async Task<bool> TryStopAsync(ReplicationStatus channel, CancellationToken cancellationToken)
    {
        try
        {
            await StopAsync("stopping replication", Dialect.Stop, cancellationToken);
            return true;
        }
        catch (InstanceOperationException exception)
            when (channel.UsesOracleGtid && exception.InnerException is MySqlException { Number: LockedForBackup })
        {
            return false;
        }
    }

    /// <summary>Tells the applier to stop, and waits no longer than a server can be told to: two seconds, which it may do twice.</summary>
    private async Task StopHalfwayAsync(CancellationToken cancellationToken)
    {
        var known = new ServerValues();
        known.AddPairs(
            (
                await RunAsync(
                    "reading settings",
                    $"SHOW GLOBAL VARIABLES WHERE Variable_name IN ({string.Join(", ", StopTimeouts.Select(SqlText.Quote))})",
                    cancellationToken
                )
            ).Tables[0]
        );
        var name = Array.Find(StopTimeouts, known.Has);
        var isSet = name is not null && await TrySetAsync(name, "2", cancellationToken);
        try
        {
            await RunAsync("stopping the applier", Dialect.StopApplier, cancellationToken);
        }
        catch (InstanceOperationException exception)
            when (exception.InnerException is MySqlException { Number: StopIncomplete })
        {
            // It has been told.
        }
        finally
        {
            if (isSet)
            {
                await TrySetAsync(name!, known.Text(name!), cancellationToken);
            }
        }
    }

    /// <summary>Ends an applier that was told to stop and waits for the rest of a transaction. Only an account with SYSTEM_USER, or SUPER before MySQL 8, may do so.</summary>
    /// <returns>Whether it has ended.</returns>
    private async Task<bool> TryEndApplierAsync(CancellationToken cancellationToken)
    {
        if (await ReadChannelAsync(cancellationToken) is not { Applier: ReplicationThreadState.Running })
        {
            return true;
        }
        var threads = (
            await RunAsync(
                "looking for the applier",
                "SELECT ID FROM information_schema.PROCESSLIST WHERE USER = 'system user' AND STATE LIKE '%has read all relay log%'",
                cancellationToken
            )
        ).Tables[0];
        if (threads.Count != 1)
        {
            return false;
        }
        if (
            (
                await connection.QueryAsync($"KILL {threads.At(0, 0)}", options.OperationTimeout, cancellationToken)
            ).Error is
            { Number: KillDenied }
        )
        {
            return false;
        }
        return await HasApplierEndedAsync(KillPatience, cancellationToken);
    }

    private async Task<bool> HasApplierEndedAsync(TimeSpan within, CancellationToken cancellationToken)
    {
        var started = System.Diagnostics.Stopwatch.GetTimestamp();
        while (await ReadChannelAsync(cancellationToken) is { Applier: not ReplicationThreadState.Stopped })
        {
            if (System.Diagnostics.Stopwatch.GetElapsedTime(started) > within)
            {
                return false;
            }
            await Task.Delay(PollInterval * 10, cancellationToken);
        }

        return true;
    }

    /// <summary>Ends an applier that is halfway before something is changed that it stands against, and waits for that as long as it takes.</summary>
    private async Task EndApplierAsync(CancellationToken cancellationToken)
    {
        if (!_isHalfway)
        {
            return;
        }
        _isHalfway = false;
        await StopHalfwayAsync(cancellationToken);
        if (
            await TryEndApplierAsync(cancellationToken)
            || await HasApplierEndedAsync(HalfwayPatience, cancellationToken)
        )
        {
            return;
        }
        throw new InstanceOperationException(
            $"{Key}: the applier waits for the rest of a transaction that its source did not send completely, and does not stop"
        );
    }

    /// <summary>
    /// Forgets the source for good. While the applier has not ended the server cannot do that: until then it is pointed at a name that nobody has, which probes
    /// take for no source, so that a promotion need not wait. Should this process die, whoever probes the server next ends what it began.
    /// </summary>
    private async Task ForgetSourceAsync(CancellationToken cancellationToken)
    {
        if (!_isHalfway)
        {
            await DiscardRelayLogAsync("resetting replication", Dialect.ResetAll, source: null, cancellationToken);
            return;
        }

        await ChangeSourceAsync(
            [$"{Dialect.Source}_HOST = {SqlText.Quote(ChannelReader.NoSource)}"],
            source: null,
            cancellationToken
        );
        EndLater();
    }

    /// <summary>Over a connection of its own, because the session ends before.</summary>
    private void EndLater()
    {
        if (!_isHalfway)
        {
            return;
        }
        _isHalfway = false;
        _ = FinishAsync(Key, opener, options, probe, memory);
    }

    /// <summary>Ends an applier that is halfway, and forgets a source that the server could not forget before. Done twice, or with nothing left to do, it changes nothing.</summary>
    public static async Task FinishAsync(
        InstanceKey key,
        ConnectionOpener opener,
        MySqlEngineOptions options,
        InstanceProbe probe,
        InstanceMemory memory
    )
    {
        if (!memory.TryBeginFinishing())
        {
            return;
        }
        try
        {
            await using var later = new MySqlSession(
                key,
                await opener.OpenAsync(key, options.ConnectTimeout, CancellationToken.None),
                opener,
                options,
                probe,
                memory,
                withdrawFence: (_, _) => Task.CompletedTask
            );
            // Meanwhile somebody may have given it another source.
            if (await later.ReadChannelAsync(CancellationToken.None) is not { } channel)
            {
                return;
            }
            if (
                channel.Source.Host != ChannelReader.NoSource
                && !await later.IsHalfwayAsync(channel, CancellationToken.None)
            )
            {
                return;
            }
            await later.StopHalfwayAsync(CancellationToken.None);
            if (!await later.TryEndApplierAsync(CancellationToken.None))
            {
                await later.HasApplierEndedAsync(HalfwayPatience, CancellationToken.None);
            }
            if (
                await later.ReadChannelAsync(CancellationToken.None) is
                { Source.Host: ChannelReader.NoSource, Applier: ReplicationThreadState.Stopped }
            )
            {
                // The relay log was checked before the source got this name.
                await later.RunAsync("resetting replication", later.Dialect.ResetAll, CancellationToken.None);
            }
        }
        catch (Exception exception) when (exception is InstanceOperationException or InstanceUnreachableException)
        {
            // A source that is still to be forgotten is seen by the next probe.
        }
        finally
        {
            memory.EndFinishing();
        }
    }
}
