using Ham4Db.Core.Gtid;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.PostgreSql.Connections;
using Ham4Db.Engines.PostgreSql.Probing;
using Ham4Db.Engines.PostgreSql.Slots;
using Npgsql;

namespace Ham4Db.Engines.PostgreSql.Sessions;

/// <content>
/// Following a source. All of it is in primary_conninfo, which is changed in postgresql.auto.conf and read again: no restart, and it outlives one.
/// What has been received is replayed in any case; the startup process has no stop that would keep it back but a pause.
/// </content>
internal sealed partial class PostgreSqlSession
{
    private IReadOnlyList<LeftSlot> _left = [];

    /// <inheritdoc/>
    public async Task ReconnectReceiverAsync(CancellationToken cancellationToken)
    {
        // A receiver can be ended by superusers alone. It begins anew by itself when its settings change, be it by one that says nothing;
        // that is one change, so that a process which dies here leaves no standby stopped.
        if (await ReadFactsAsync(cancellationToken) is { IsInRecovery: true } facts)
        {
            await SetSourceAsync(facts.PrimaryConnInfo.Touched(), cancellationToken);
        }
    }

    /// <inheritdoc/>
    /// <remarks>An idle source keeps no period: its silence proves nothing.</remarks>
    public async Task<ReceiverProgress?> ReadReceiverProgressAsync(CancellationToken cancellationToken) =>
        await ScalarAsync(
            "SELECT last_msg_receipt_time::text FROM pg_stat_wal_receiver WHERE status = 'streaming'",
            cancellationToken
        )
            is { Length: > 0 } heard
            ? new(key, heard, HeartbeatPeriod: null)
            : null;

    /// <inheritdoc/>
    public async Task ResetReplicationAsync(CancellationToken cancellationToken)
    {
        if (await ReadFactsAsync(cancellationToken) is not { IsInRecovery: true } facts)
        {
            return;
        }
        RememberSource(facts);
        await SetSourceAsync(facts.PrimaryConnInfo.WithoutSource(), cancellationToken);
    }

    /// <inheritdoc/>
    public async Task RepointAsync(InstanceKey source, RepointOptions repoint, CancellationToken cancellationToken)
    {
        if (repoint.Position is not null)
        {
            throw new InstanceOperationException(
                $"{key} is a PostgreSQL server: it takes no position, because it determines its starting point automatically."
            );
        }
        var facts = await StandbyAsync(cancellationToken);
        var settings = facts.PrimaryConnInfo.To(source);
        if (repoint.Credentials is { } account)
        {
            settings = settings.As(account);
        }
        if (facts.ClusterName.Length > 0 && settings.ApplicationName.Length == 0)
        {
            settings = settings.With("application_name", facts.ClusterName);
        }
        if (repoint.UseTls is { } useTls)
        {
            settings = settings.With("sslmode", useTls ? "require" : "disable");
        }
        if (facts.PrimarySlotName.Length > 0)
        {
            var others = LeftBy(facts).Where(left => left.Source != source);
            var createdAt = await KeepSlotAsync(source, facts.PrimarySlotName, cancellationToken);
            var slotStart = Math.Max(createdAt, FindNotedPosition(facts, source));
            // If the standby moves on before it gets that far, only this note shows that the slot is its own.
            var isSlotAhead = slotStart > Math.Max(facts.Received, facts.Replayed);
            settings = settings.Leaving(isSlotAhead ? others.Prepend(new(source, slotStart)) : others);
        }

        await SetSourceAsync(settings.Stopped(), cancellationToken);
        await EndStreamAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public async Task DetachAsync(CancellationToken cancellationToken)
    {
        var facts = await StandbyAsync(cancellationToken);
        await SetSourceAsync(facts.PrimaryConnInfo.Started().Detached(), cancellationToken);
        await EndStreamAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public async Task ReattachAsync(CancellationToken cancellationToken) =>
        await SetSourceAsync(
            (await StandbyAsync(cancellationToken)).PrimaryConnInfo.Reattached().Stopped(),
            cancellationToken
        );

    /// <inheritdoc/>
    public Task SetDelayAsync(long seconds, CancellationToken cancellationToken) =>
        SetMillisecondsAsync("recovery_min_apply_delay", seconds * 1000, cancellationToken);

    /// <inheritdoc/>
    public async Task<ReplicationCredentials?> ReadReplicationCredentialsAsync(CancellationToken cancellationToken)
    {
        var settings = (await ReadFactsAsync(cancellationToken)).PrimaryConnInfo;
        return settings.User.Length > 0 ? new ReplicationCredentials(settings.User, settings.Password) : null;
    }

    // A promotion needs the standby's former name, and drops its slot on its former source.
    private void RememberSource(ServerFacts facts)
    {
        _formerName = facts.StandbyName;
        if (facts.PrimarySlotName.Length > 0)
        {
            _left =
            [
                .. LeftBy(facts).Select(left => new LeftSlot(left, facts.PrimarySlotName, facts.SystemIdentifier, key)),
            ];
        }
    }

    private async Task<ServerFacts> StandbyAsync(CancellationToken cancellationToken)
    {
        var facts = await ReadFactsAsync(cancellationToken);
        return facts.IsInRecovery
            ? facts
            : throw new InstanceOperationException(
                $"{key} runs as a primary. To follow another server it must be stopped, rewound with pg_rewind (or rebuilt with pg_basebackup) and started as a standby, which SQL cannot do: the agent on its host can."
            );
    }

    /// <summary>Sources that a standby has left once it follows another or none.</summary>
    private static IEnumerable<LeftSource> LeftBy(ServerFacts facts)
    {
        var source = facts.PrimaryConnInfo.Reattached().Source;
        var before = facts.PrimaryConnInfo.Left.Where(left => left.Source != source);
        var position = Math.Max(FindNotedPosition(facts, source), Math.Max(facts.Received, facts.Replayed));
        return source.IsValid ? before.Prepend(new LeftSource(source, position)) : before;
    }

    private static ulong FindNotedPosition(ServerFacts facts, InstanceKey source) =>
        facts.PrimaryConnInfo.Left.FirstOrDefault(left => left.Source == source).Position;

    private Task SetSourceAsync(ConnInfo settings, CancellationToken cancellationToken) =>
        SetAsync("primary_conninfo", settings.WithoutTermName().ToString(), cancellationToken);

    private async Task TryKeepSlotAsync(InstanceKey source, string slot, CancellationToken cancellationToken)
    {
        try
        {
            await KeepSlotAsync(source, slot, cancellationToken);
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            // Whether the standby streams is what is told.
        }
    }

    /// <summary>Creates the standby's slot on its new source, which could otherwise remove WAL that the standby needs.</summary>
    /// <returns>The position of the new slot; 0 if one existed, because that may be another client's.</returns>
    private async Task<ulong> KeepSlotAsync(InstanceKey source, string slot, CancellationToken cancellationToken)
    {
        using var there = await opener.OpenAsync(source, options.ConnectTimeout, cancellationToken);
        try
        {
            var name = SqlText.Literal(slot);
            var answers = await there.AskAsync(
                [
                    // An invalidated slot retains no WAL, and from version 18 a standby cannot use it.
                    $"SELECT pg_drop_replication_slot(slot_name)::text FROM pg_replication_slots WHERE slot_name = {name} AND slot_type = 'physical' AND NOT active AND wal_status = 'lost'",
                    $"SELECT (pg_create_physical_replication_slot({name}, true)).lsn::text WHERE NOT EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = {name})",
                ],
                options.OperationTimeout,
                cancellationToken
            );
            return answers[^1] is [[{ } text]] && WalSet.TryParsePosition(text, out var position) ? position : 0;
        }
        catch (PostgresException exception) when (exception.SqlState == PostgresErrorCodes.DuplicateObject)
        {
            // Another session has just created it.
            return 0;
        }
        catch (PostgresException exception)
        {
            throw new InstanceOperationException(
                $"The replication slot '{slot}' of {key} cannot be created on {source}: {FailureClassifier.Clean(exception.MessageText)}",
                exception
            );
        }
    }
}
