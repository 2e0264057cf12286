using System.Diagnostics;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.MySql.Connections;
using Ham4Db.Engines.MySql.Dialects;
using Ham4Db.Engines.MySql.Probing;

namespace Ham4Db.Engines.MySql.Sessions;

/// <content>Waiting for transactions, in slices, so that a failing applier is noticed.</content>
internal sealed partial class MySqlSession
{
    private static readonly TimeSpan WaitSlice = TimeSpan.FromSeconds(1);

    /// <inheritdoc/>
    public Task<bool> WaitForGtidSetAsync(string gtidSet, TimeSpan timeout, CancellationToken cancellationToken) =>
        WaitForGtidSetAsync(gtidSet, (_, _) => Task.FromResult(false), timeout, cancellationToken);

    private async Task<bool> WaitForGtidSetAsync(
        string gtidSet,
        Func<ReplicationStatus, CancellationToken, Task<bool>> isGoodEnough,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var wanted = await WithoutOwnAsync(gtidSet, cancellationToken);
        return wanted.Length == 0 || await WaitAsync(IsReachedAsync, timeout, cancellationToken);

        async Task<bool> IsReachedAsync(int seconds) =>
            (
                await RunAsync(
                    "waiting for transactions",
                    WaitFor(SqlText.Quote(wanted), seconds),
                    cancellationToken,
                    TimeSpan.FromSeconds(seconds)
                )
            ).Scalar == "1"
            || (await ReadChannelAsync(cancellationToken) is { } now && await isGoodEnough(now, cancellationToken));
    }

    private async Task<string> WithoutOwnAsync(string gtidSet, CancellationToken cancellationToken)
    {
        var wanted = ChannelReader.OneLine(gtidSet);
        if (!Dialect.IsMariaDb || wanted.Length == 0)
        {
            return wanted;
        }

        var answer = await RunAsync(
            "reading positions",
            "SELECT @@global.server_id, @@global.gtid_binlog_pos",
            cancellationToken
        );
        return MariaDbGtid.WithoutOwn(wanted, answer.Tables[0].At(0, 0), answer.Tables[0].At(0, 1));
    }

    private async Task<bool> HasNothingLeftAsync(ReplicationStatus channel, CancellationToken cancellationToken) =>
        await CheckRelayLogAsync(channel, cancellationToken) == Proof.Proven;

    /// <inheritdoc/>
    public async Task<bool> WaitForRelayLogAppliedAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        var channel = await ReadChannelAsync(cancellationToken);
        if (channel is null)
        {
            return true;
        }
        if (channel.RetrievedGtidSet.Length == 0)
        {
            channel = await WithReceivedAsync(channel, cancellationToken);
        }
        if (channel.UsesGtid && channel.RetrievedGtidSet.Length > 0)
        {
            return await WaitForGtidSetAsync(channel.RetrievedGtidSet, HasNothingLeftAsync, timeout, cancellationToken);
        }
        return await WaitForPositionAsync(channel.Read, HasNothingLeftAsync, timeout, cancellationToken);
    }

    /// <inheritdoc/>
    public Task<bool> WaitForPositionAsync(
        BinlogCoordinates position,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) => WaitForPositionAsync(position, (_, _) => Task.FromResult(false), timeout, cancellationToken);

    private Task<bool> WaitForPositionAsync(
        BinlogCoordinates position,
        Func<ReplicationStatus, CancellationToken, Task<bool>> isGoodEnough,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var literal = SqlText.Quote(position.File);
        var isFirst = true;
        return WaitAsync(IsPastAsync, timeout, cancellationToken);

        async Task<bool> IsPastAsync(int seconds)
        {
            // Zero seconds mean for ever to these functions. Where there is nothing to wait for, that is seen first.
            if (seconds > 0 && !isFirst)
            {
                await RunAsync(
                    "waiting for a position",
                    $"SELECT {Dialect.PositionWait}({literal}, {position.Position}, {seconds}{ChannelArgument()})",
                    cancellationToken,
                    TimeSpan.FromSeconds(seconds)
                );
            }
            isFirst = false;
            // A replica that somebody has reset meanwhile has not reached the position.
            var now = await RequireChannelAsync(cancellationToken);
            return now.Executed.CompareTo(position) >= 0 || await isGoodEnough(now, cancellationToken);
        }
    }

    /// <inheritdoc/>
    public async Task<bool> ApplyUntilAsync(
        BinlogCoordinates position,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        await RequireChannelAsync(cancellationToken);
        await StopAsync("stopping replication", Dialect.Stop, cancellationToken);
        var stopped = await RequireChannelAsync(cancellationToken);
        if (stopped.Executed.CompareTo(position) >= 0)
        {
            return true;
        }
        await StartThreadsAsync(
            "starting replication up to a position",
            Dialect.StartUntil(SqlText.Quote(position.File), position.Position),
            stopped,
            cancellationToken
        );
        var isThere = await IsThereInTimeAsync(position, timeout, cancellationToken);
        await StopAsync("stopping replication", Dialect.Stop, cancellationToken);
        return isThere;
    }

    private async Task<bool> IsThereInTimeAsync(
        BinlogCoordinates position,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var started = Stopwatch.GetTimestamp();
        while (true)
        {
            var channel = await RequireChannelAsync(cancellationToken);
            if (channel.Executed.CompareTo(position) >= 0)
            {
                return true;
            }
            if (channel.ApplierErrorNumber != 0)
            {
                throw NotStarted("applier", channel.ApplierErrorNumber, channel.ApplierError);
            }
            if (channel.ReceiverErrorNumber != 0)
            {
                throw NotStarted("receiver", channel.ReceiverErrorNumber, channel.ReceiverError);
            }
            if (Stopwatch.GetElapsedTime(started) > timeout)
            {
                return false;
            }
            await Task.Delay(PollInterval, cancellationToken);
        }
    }

    /// <summary>Asks the server to wait in slices of whole seconds; in the last, shorter slice it is asked again and again.</summary>
    private async Task<bool> WaitAsync(
        Func<int, Task<bool>> isReachedAsync,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var started = Stopwatch.GetTimestamp();
        while (true)
        {
            var left = timeout - Stopwatch.GetElapsedTime(started);
            var isWholeSlice = left >= WaitSlice - PollInterval;
            if (await isReachedAsync(isWholeSlice ? 1 : 0))
            {
                return true;
            }
            if (await ReadChannelAsync(cancellationToken) is { Applier: ReplicationThreadState.Stopped } channel)
            {
                throw new InstanceOperationException(
                    channel.ApplierErrorNumber == 0
                        ? $"{Key}: the applier is stopped"
                        : $"{Key}: the applier stopped with error {channel.ApplierErrorNumber}: {FailureClassifier.Clean(channel.ApplierError)}"
                );
            }

            if (left <= TimeSpan.Zero)
            {
                return false;
            }
            if (!isWholeSlice)
            {
                await Task.Delay(PollInterval, cancellationToken);
            }
        }
    }

    private string WaitFor(string literal, int seconds) =>
        Dialect.GtidWait switch
        {
            GtidWaitFunction.MasterGtidWait => $"SELECT IF(MASTER_GTID_WAIT({literal}, {seconds}) = 0, 1, 0)",
            GtidWaitFunction.WaitUntilSqlThreadAfterGtids => seconds > 0
                ? $"SELECT IF(WAIT_UNTIL_SQL_THREAD_AFTER_GTIDS({literal}, {seconds}) >= 0, 1, GTID_SUBSET({literal}, @@global.gtid_executed))"
                : $"SELECT GTID_SUBSET({literal}, @@global.gtid_executed)",
            _ => seconds > 0
                ? $"SELECT IF(WAIT_FOR_EXECUTED_GTID_SET({literal}, {seconds}) = 0, 1, 0)"
                : $"SELECT GTID_SUBSET({literal}, @@global.gtid_executed)",
        };

    private string ChannelArgument() => Dialect.ForChannel.Length == 0 ? "" : $", {SqlText.Quote(_channel ?? "")}";
}
