using System.Diagnostics;
using Ham4Db.Core.Gtid;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.PostgreSql.Access;
using Ham4Db.Engines.PostgreSql.Connections;
using Ham4Db.Engines.PostgreSql.Probing;
using Npgsql;

namespace Ham4Db.Engines.PostgreSql.Sessions;

/// <content>
/// Stops and starts the WAL receiver. The startup process acts on primary_conninfo only when it needs more WAL, which a
/// delay, a pause, a conflict, a backlog or a slow restore_command can put off indefinitely.
/// </content>
internal sealed partial class PostgreSqlSession
{
    private static readonly TimeSpan ConnectPatience = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ArchivePatience = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan SlotPatience = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SlotRefusal = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan BacklogPatience = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan SenderPatience = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SourceCheckInterval = TimeSpan.FromMilliseconds(300);

    /// <inheritdoc/>
    public Task StopReplicationAsync(CancellationToken cancellationToken) => StopStreamingAsync(cancellationToken);

    /// <inheritdoc/>
    public async Task StopStreamingAsync(CancellationToken cancellationToken)
    {
        var facts = await ReadFactsAsync(cancellationToken);
        if (facts.IsInRecovery)
        {
            await SetSourceAsync(facts.PrimaryConnInfo.Stopped(), cancellationToken);
            await EndStreamAsync(cancellationToken);
        }
    }

    /// <inheritdoc/>
    /// <remarks>The position is final only at the end of the archive. A standby whose replay is held back is not waited for.</remarks>
    public async Task StopReceiverAsync(CancellationToken cancellationToken)
    {
        if (ArchiveBypass.Parse(await ScalarAsync("SHOW restore_command", cancellationToken)) is { } bypass)
        {
            await EndArchiveBypassAsync(bypass, cancellationToken);
        }

        await StopStreamingAsync(cancellationToken);
        var facts = await ReadFactsAsync(cancellationToken);
        if (
            facts
            is not {
                HasArchive: true,
                IsReplayPaused: false,
                ApplyDelaySeconds: 0,
                Startup: not StartupState.InConflict
            }
        )
        {
            return;
        }

        var isFinal = await WaitForReplayAsync(progress => progress.IsAtEnd, ArchivePatience, cancellationToken);
        if (!isFinal)
        {
            throw new InstanceOperationException(
                $"{key} no longer streams but still replays from its archive (restore_command): its position is not final after {ArchivePatience.TotalSeconds:F0} s."
            );
        }
    }

    /// <inheritdoc/>
    public async Task StartReplicationAsync(CancellationToken cancellationToken)
    {
        var facts = await StandbyAsync(cancellationToken);
        if (!facts.PrimaryConnInfo.HasSource)
        {
            throw new InstanceOperationException(
                $"{key} has no source that it could replicate from (primary_conninfo is empty)."
            );
        }
        if (facts.PrimaryConnInfo.Source.IsDetached)
        {
            throw new InstanceOperationException($"{key} is detached; reattach it first.");
        }

        if (!facts.IsStreaming && !facts.PrimaryConnInfo.IsStopped)
        {
            // Unchanged settings cause no reload, and the standby would sleep for wal_retrieve_retry_interval.
            await AskAsync("SELECT pg_reload_conf()::text", cancellationToken);
        }

        var settings = await new ReplicationPassword(opener, options).RenewAsync(
            facts.PrimaryConnInfo.Started(),
            cancellationToken
        );
        await SetSourceAsync(settings, cancellationToken);
        if (facts.IsReplayPaused)
        {
            await ResumeReplayAsync(cancellationToken);
        }

        var isStreaming = await WaitForStreamAsync(facts, cancellationToken);
        if (isStreaming)
        {
            memory.SlotsLeft.Add(facts);
            cleaner.Begin(memory.SlotsLeft);
        }
    }

    /// <inheritdoc/>
    public async Task ResumeReplayAsync(CancellationToken cancellationToken)
    {
        var facts = await StandbyAsync(cancellationToken);
        if (facts.ReplayError.Length > 0)
        {
            throw new InstanceOperationException($"Replay on {key} stays paused. {facts.ReplayError}");
        }

        await AskAsync("SELECT pg_wal_replay_resume()::text", cancellationToken);
    }

    /// <returns>False for a delayed standby, which connects when it has replayed what it has.</returns>
    private async Task<bool> WaitForStreamAsync(ServerFacts facts, CancellationToken cancellationToken)
    {
        var source = facts.PrimaryConnInfo.Source;
        var (isStreaming, hasTried, startup) = (false, false, facts.Startup);
        var idleSince = Stopwatch.GetTimestamp();
        var isSettled = await UntilAsync(LookAsync, SlotPatience, Pause, cancellationToken);
        if (!isSettled)
        {
            // A standby that returns to a former source may find that its slot there was dropped just now.
            if (facts.PrimarySlotName.Length > 0)
            {
                await TryKeepSlotAsync(source, facts.PrimarySlotName, cancellationToken);
            }

            // A standby pauses between attempts to connect, and a reload wakes it.
            await AskAsync("SELECT pg_reload_conf()::text", cancellationToken);
            isSettled = await UntilAsync(LookAsync, ConnectPatience - SlotPatience, Pause, cancellationToken);
        }

        // A new timeline takes several calls of restore_command.
        if (!isSettled && facts.HasArchive && startup.Obstacle() is null)
        {
            isSettled = await UntilAsync(LookAsync, ArchivePatience, Pause, cancellationToken);
        }

        if (isSettled)
        {
            return isStreaming;
        }

        if (hasTried)
        {
            throw new InstanceOperationException(
                $"{key} does not stream from {source} within {ConnectPatience.TotalSeconds:F0} s; its server log says why."
            );
        }

        var cause = startup.Obstacle() ?? "it is replaying WAL or running restore_command";
        throw new InstanceOperationException($"{key} is set to follow {source} and has not connected yet: {cause}.")
        {
            MayStillHappen = true,
        };

        async Task<bool> LookAsync()
        {
            var progress = await ReadProgressAsync(cancellationToken);
            startup = progress.Startup;

            // Between two attempts the startup process asks the archive, so only without one does an earlier look count.
            hasTried = startup.AwaitsWal() || (hasTried && !facts.HasArchive && startup == StartupState.Working);
            isStreaming = progress.IsStreaming && await KeepsStreamingAsync(facts, progress, cancellationToken);

            // From the manager's host the address can lead elsewhere, so the standby must have failed to connect too.
            if (!hasTried || progress.ReceiverProcess is not null)
            {
                idleSince = Stopwatch.GetTimestamp();
            }
            else if (Stopwatch.GetElapsedTime(idleSince) > SourceCheckInterval)
            {
                await ThrowIfDownAsync(source, cancellationToken);
                idleSince = Stopwatch.GetTimestamp();
            }

            return isStreaming || startup == StartupState.Delayed;
        }
    }

    // Waiting for a dead source would delay the failover that replaces it.
    private async Task ThrowIfDownAsync(InstanceKey source, CancellationToken cancellationToken)
    {
        try
        {
            using var there = await opener.OpenAsync(source, SourceCheckInterval, cancellationToken);
        }
        catch (InstanceUnreachableException exception)
        {
            if (exception.Failure is { Kind: ProbeFailureKind.Refused, IsRestarting: false })
            {
                throw new InstanceOperationException(
                    $"{key} does not stream from {source}, which refuses connections."
                );
            }
        }
    }

    // A receiver calls itself streaming before its source has told it that there is no such slot.
    private async Task<bool> KeepsStreamingAsync(
        ServerFacts facts,
        ReplayProgress before,
        CancellationToken cancellationToken
    )
    {
        if (facts.PrimarySlotName.Length == 0)
        {
            return true;
        }

        await Task.Delay(SlotRefusal, cancellationToken);
        var now = await ReadProgressAsync(cancellationToken);
        return now.IsStreaming && now.ReceiverProcess == before.ReceiverProcess;
    }

    /// <summary>Returns when the receiver has ended. The caller has set a primary_conninfo that leads nowhere.</summary>
    private async Task EndStreamAsync(CancellationToken cancellationToken)
    {
        var started = Stopwatch.GetTimestamp();
        var nextAttempt = TimeSpan.Zero;
        var problem = "";
        while (true)
        {
            var progress = await ReadProgressAsync(cancellationToken);
            if (!progress.IsStreaming)
            {
                return;
            }

            var waited = Stopwatch.GetElapsedTime(started);
            if (waited > options.OperationTimeout)
            {
                throw new InstanceOperationException($"The WAL receiver of {key} does not stop.{problem}");
            }

            var patience = progress.Received > progress.Replayed ? BacklogPatience : SenderPatience;
            var isHeld = progress.Startup.Obstacle() is not null || waited > patience;
            if (isHeld && waited >= nextAttempt)
            {
                problem = await TryEndSenderAsync(cancellationToken);
                nextAttempt = Stopwatch.GetElapsedTime(started) + SenderPatience;
            }

            await Task.Delay(Pause, cancellationToken);
        }
    }

    /// <summary>
    /// SQL cannot signal a WAL receiver, but it can end the WAL sender on the source. Of several standbys with one name,
    /// the one with the nearest replay position is chosen. If that is the wrong one, it reconnects.
    /// </summary>
    /// <returns>A sentence to append to the error if the sender could not be ended; otherwise empty.</returns>
    private async Task<string> TryEndSenderAsync(CancellationToken cancellationToken)
    {
        var facts = await ReadFactsAsync(cancellationToken);
        if (!facts.IsStreaming)
        {
            return "";
        }

        var statement = $"""
            WITH sender AS MATERIALIZED (
              SELECT pid FROM pg_stat_replication LEFT JOIN pg_replication_slots ON active_pid = pid
              WHERE application_name = {SqlText.Literal(
                facts.StandbyName
            )}::name AND replay_lsn IS NOT NULL AND slot_type IS DISTINCT FROM 'logical'
              ORDER BY coalesce(slot_name, '') <> {SqlText.Literal(
                facts.PrimarySlotName
            )}, abs(replay_lsn - '{WalSet.Position(facts.Replayed)}'::pg_lsn) LIMIT 1)
            SELECT pg_terminate_backend(pid)::text FROM sender
            """;
        try
        {
            using var there = await opener.OpenAsync(facts.Source, options.ConnectTimeout, cancellationToken);
            var system = await there.AskAsync(
                "SELECT system_identifier::text FROM pg_control_system()",
                options.ConnectTimeout,
                cancellationToken
            );

            // From the manager's host, the same address can lead to another server.
            if (system[0][0] == facts.SystemIdentifier)
            {
                await there.AskAsync(statement, options.ConnectTimeout, cancellationToken);
            }

            return "";
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or PostgresException)
        {
            return $" Its WAL sender on {facts.Source} cannot be terminated: {FailureClassifier.Clean(exception.Message)}";
        }
    }
}
