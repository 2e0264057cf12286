using System.Diagnostics;
using Ham4Db.Core.Gtid;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;

namespace Ham4Db.Engines.MySql.Sessions;

/// <content>
/// The relay log may hold the only copy of acknowledged transactions. Every statement that makes the server delete it
/// follows <see cref="CheckAppliedAsync"/>, which compares what was received with what was executed.
/// </content>
internal sealed partial class MySqlSession
{
    /// <summary>How long a source that is itself replicating gets to receive what this replica already has.</summary>
    private static readonly TimeSpan CopyPatience = TimeSpan.FromSeconds(5);

    private bool _mayDiscardRelayLog;
    private bool _hasDiscardedRelayLog;
    private (BinlogCoordinates Applier, BinlogCoordinates Receiver)? _knownUnapplied;

    /// <inheritdoc/>
    public void AllowDiscardingRelayLog() => _mayDiscardRelayLog = true;

    /// <summary>Runs a statement that deletes the relay log. The receiver must be stopped.</summary>
    /// <param name="what">The purpose, for messages.</param>
    /// <param name="sql">The statement.</param>
    /// <param name="source">The server from which unapplied transactions would be fetched again; null for none.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="InstanceOperationException">Transactions could be lost; the statement was not run.</exception>
    private async Task DiscardRelayLogAsync(
        string what,
        string sql,
        InstanceKey? source,
        CancellationToken cancellationToken
    )
    {
        var channel = _mayDiscardRelayLog || Dialect.IsBinlogServer ? null : await ReadChannelAsync(cancellationToken);
        if (channel is not null)
        {
            channel = await WithReceivedAsync(channel, cancellationToken);
            var applied = await CheckAppliedAsync(channel, cancellationToken);
            var isSafe = applied == Proof.Proven || await HasCopyAsync(source, channel, cancellationToken);
            if (!isSafe)
            {
                throw RelayLogNeeded(what, channel, applied, source);
            }
        }

        await RunAsync(what, sql, cancellationToken);
        _hasDiscardedRelayLog = true;
    }

    /// <summary>Starts replication threads. With GTIDs, MariaDB deletes its relay log if neither thread was running.</summary>
    private Task StartThreadsAsync(
        string what,
        string sql,
        ReplicationStatus channel,
        CancellationToken cancellationToken
    ) =>
        channel
            is {
                UsesMariaDbGtid: true,
                Receiver: ReplicationThreadState.Stopped,
                Applier: ReplicationThreadState.Stopped
            }
            ? DiscardRelayLogAsync(what, sql, channel.Source, cancellationToken)
            : RunAsync(what, sql, cancellationToken);

    /// <summary>
    /// MariaDB forgets at a restart what it has received, and shows stale coordinates until its receiver has started.
    /// The relay log is still there, so its transactions are read from it.
    /// </summary>
    private async Task<ReplicationStatus> WithReceivedAsync(
        ReplicationStatus channel,
        CancellationToken cancellationToken
    )
    {
        // MariaDB keeps showing the old Gtid_IO_Pos after CHANGE MASTER has deleted the relay log.
        if (Dialect.IsMariaDb && channel.Read.File.Length == 0)
        {
            channel = channel with { RetrievedGtidSet = "" };
        }

        var hasForgotten =
            channel is
            {
                UsesMariaDbGtid: true,
                RetrievedGtidSet: "",
                Receiver: ReplicationThreadState.Stopped,
                RelayLog.IsEmpty: false
            };

        // A restart ends the session, so none can have happened since this session deleted the relay log.
        if (!hasForgotten || _hasDiscardedRelayLog)
        {
            return channel;
        }

        var start = channel.RelayLog with { Position = 0 };
        var received = await RelayLogScan.ReadReceivedAsync(this, start, cancellationToken);
        if (received is null && channel.Read.File.Length > 0)
        {
            throw new InstanceOperationException(
                $"{Key}: the relay log cannot be read, and may hold transactions that are not applied"
            );
        }

        return channel with
        {
            RetrievedGtidSet = received ?? "",
        };
    }

    /// <summary>Whether every transaction that was received completely has been executed.</summary>
    private async Task<Proof> CheckAppliedAsync(ReplicationStatus channel, CancellationToken cancellationToken)
    {
        if (Dialect.IsMariaDb && channel is { Read.File: "", RetrievedGtidSet: "" })
        {
            return Proof.Proven;
        }

        var isReached =
            channel.UsesGtid && channel.RetrievedGtidSet.Length > 0
                ? await HasExecutedAsync(channel.RetrievedGtidSet, cancellationToken)
                : channel.Executed.CompareTo(channel.Read) >= 0;
        return isReached ? Proof.Proven : await CheckRelayLogAsync(channel, cancellationToken);
    }

    private async Task<bool> HasExecutedAsync(string gtidSet, CancellationToken cancellationToken)
    {
        var wanted = await WithoutOwnAsync(gtidSet, cancellationToken);
        if (wanted.Length == 0)
        {
            return true;
        }

        var answer = await RunAsync("comparing transactions", WaitFor(SqlText.Quote(wanted), 0), cancellationToken);
        return answer.Scalar == "1";
    }

    /// <summary>
    /// Looks for a complete transaction in the relay log. The positions alone never meet if the source died in the
    /// middle of sending a transaction; that transaction was not acknowledged and cannot be applied.
    /// </summary>
    private async Task<Proof> CheckRelayLogAsync(ReplicationStatus channel, CancellationToken cancellationToken)
    {
        if (channel.Receiver == ReplicationThreadState.Running || channel.RelayLog.IsEmpty)
        {
            return Proof.Unknown;
        }

        // A large transaction is not read again and again while the applier works on it.
        if (_knownUnapplied == (channel.RelayLog, channel.Read))
        {
            return Proof.Disproven;
        }

        var tail = await RelayLogScan.ReadAsync(this, channel.RelayLog, furtherEvents: 0, cancellationToken);
        if (tail.IsApplied == Proof.Disproven)
        {
            _knownUnapplied = (channel.RelayLog, channel.Read);
            return Proof.Disproven;
        }

        // The applier deletes the files that it has finished, so a missing file marks the end only if it has not moved.
        var after = await ReadChannelAsync(cancellationToken);
        var isUnchanged = after?.RelayLog.File == channel.RelayLog.File && after.Read == channel.Read;
        return isUnchanged ? tail.IsApplied : Proof.Unknown;
    }

    /// <summary>Whether <paramref name="source"/> has executed or received everything that this replica has not applied.</summary>
    private async Task<bool> HasCopyAsync(
        InstanceKey? source,
        ReplicationStatus channel,
        CancellationToken cancellationToken
    )
    {
        if (
            source is not { } key
            || !GtidSet.TryParse(channel.GtidKind, channel.RetrievedGtidSet, out var received)
            || received.IsEmpty
        )
        {
            return false;
        }

        var own = await ProbeAsync(cancellationToken);
        var unapplied = received.Subtract(GtidSet.Parse(received.Kind, own.ExecutedGtidSet));
        try
        {
            using var other = await opener.OpenAsync(key, options.ConnectTimeout, cancellationToken);
            var started = Stopwatch.GetTimestamp();
            while (true)
            {
                var (held, isReceiving) = await HeldTransactions.ReadAsync(
                    other,
                    received.Kind,
                    options.ConnectTimeout,
                    cancellationToken
                );
                if (held.Contains(unapplied))
                {
                    return true;
                }

                if (!isReceiving || Stopwatch.GetElapsedTime(started) > CopyPatience)
                {
                    return false;
                }

                await Task.Delay(PollInterval, cancellationToken);
            }
        }
        catch (InstanceUnreachableException)
        {
            return false;
        }
    }

    private InstanceOperationException RelayLogNeeded(
        string what,
        ReplicationStatus channel,
        Proof applied,
        InstanceKey? source
    )
    {
        var holds = applied == Proof.Disproven ? "holds" : "may hold";
        var received = channel.RetrievedGtidSet.Length > 0 ? channel.RetrievedGtidSet : channel.Read.ToString();
        var copy = source is null ? "" : $", and {source} is not known to have them";
        return new(
            $"{Key}: {what} would delete the relay log, which {holds} transactions that are not applied (received: {received}){copy}"
        );
    }
}
