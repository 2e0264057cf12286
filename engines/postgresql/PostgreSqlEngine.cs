using System.Collections.Concurrent;
using System.Diagnostics;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.PostgreSql.Access;
using Ham4Db.Engines.PostgreSql.Connections;
using Ham4Db.Engines.PostgreSql.Probing;
using Ham4Db.Engines.PostgreSql.Sessions;
using Ham4Db.Engines.PostgreSql.SetBack;
using Ham4Db.Engines.PostgreSql.Slots;
using Microsoft.Extensions.Logging;

namespace Ham4Db.Engines.PostgreSql;

/// <summary>PostgreSQL 13 and later, through SQL. Safe for concurrent use; keeps connections towards the instances that it is asked about until they are forgotten.</summary>
/// <param name="options">Settings.</param>
/// <param name="timeProvider">Clock of snapshots.</param>
/// <param name="logger">Receives event ids 4100 to 4199.</param>
/// <param name="setBack">Sets former primaries back; null where nothing can.</param>
/// <param name="control">Starts and stops whole instances; null where no agents are known.</param>
public sealed class PostgreSqlEngine(
    PostgreSqlEngineOptions options,
    TimeProvider timeProvider,
    ILogger<PostgreSqlEngine> logger,
    IStandbyRebuilder? setBack = null,
    IInstanceControl? control = null
) : IDatabaseEngine, IDisposable
{
    /// <summary>Port where an address names none.</summary>
    public const int StandardPort = 5432;

    private readonly ConcurrentDictionary<InstanceKey, InstanceLink> _links = new();
    private readonly ConnectionOpener _opener = new(options);
    private readonly InstanceProbe _probe = new(options, timeProvider);
    private readonly SlotCleaner _cleaner = new(new ConnectionOpener(options), options, logger);

    /// <inheritdoc/>
    public DatabaseEngine Engine => DatabaseEngine.PostgreSql;

    /// <inheritdoc/>
    public int DefaultPort => StandardPort;

    /// <inheritdoc/>
    public bool FenceStops => false;

    /// <inheritdoc/>
    public IAccessCheck Access => new PostgreSqlAccessCheck(_opener, options);

    /// <inheritdoc/>
    public ISlotKeeper Slots => new SlotKeeper(_opener, options, key => Link(key).Memory, logger);

    /// <inheritdoc/>
    public IStandbyRebuilder? SetBack
    {
        get
        {
            if (setBack is PostgreSqlSetBack { AdmitAsync: null } own)
            {
                own.AdmitAsync = AdmitAsync;
                own.FinishAsync = FinishRejoinAsync;
            }
            return setBack;
        }
    }

    /// <inheritdoc/>
    public ICleanShutdown? CleanShutdown => (setBack as PostgreSqlSetBack)?.CleanShutdown;

    /// <inheritdoc/>
    public IInstanceControl? Control => control;

    /// <inheritdoc/>
    public async Task<ProbeOutcome> ProbeAsync(InstanceKey key, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var started = Stopwatch.GetTimestamp();
        TimeSpan Left() => timeout - Stopwatch.GetElapsedTime(started);

        var link = Link(key);
        try
        {
            if (link.TakeProbe() is { } kept)
            {
                try
                {
                    return new(await ProbeOverAsync(kept, link, Left(), cancellationToken), null);
                }
                catch (InstanceUnreachableException exception)
                    when (exception.Failure.Kind == ProbeFailureKind.Disconnected && Left() > TimeSpan.Zero)
                {
                    // A kept connection may have been ended by the server for reasons of its own; a new one tells whether the server lives.
                }
            }

            var connection = await _opener.OpenAsync(key, Left(), cancellationToken);
            return new(await ProbeOverAsync(connection, link, Left(), cancellationToken), null);
        }
        catch (InstanceUnreachableException exception)
        {
            return new(null, await link.Liveness.ExplainAsync(exception.Failure, Left(), cancellationToken));
        }
    }

    /// <inheritdoc/>
    public Task<LivenessOutcome> PingAsync(InstanceKey key, TimeSpan timeout, CancellationToken cancellationToken) =>
        Link(key).Liveness.PingAsync(timeout, cancellationToken);

    /// <inheritdoc/>
    public Task WhenDisconnected(InstanceKey key) => Link(key).Liveness.WhenDisconnected();

    /// <inheritdoc/>
    public Task<bool> TryFenceAsync(InstanceKey key, TimeSpan timeout, CancellationToken cancellationToken) =>
        Link(key).Liveness.TryFenceAsync(timeout, cancellationToken);

    /// <inheritdoc/>
    public Task WithdrawFenceAsync(InstanceKey key, CancellationToken cancellationToken) =>
        Task.WhenAll(
            Link(key).WithdrawFenceAsync(options.ConnectTimeout, cancellationToken),
            (setBack as PostgreSqlSetBack)?.UnfencePrimaryAsync(key, cancellationToken) ?? Task.CompletedTask
        );

    /// <inheritdoc/>
    public async Task<IInstanceSession> OpenSessionAsync(
        InstanceKey key,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) => await OpenAsync(key, timeout, cancellationToken);

    /// <inheritdoc/>
    public Task ForgetAsync(InstanceKey key)
    {
        if (_links.TryRemove(key, out var link))
        {
            link.Dispose();
        }
        return Task.CompletedTask;
    }

    /// <summary>Closes all connections.</summary>
    public void Dispose()
    {
        foreach (var link in _links.Values)
        {
            link.Dispose();
        }
        _links.Clear();
    }

    private async Task<PostgreSqlSession> OpenAsync(
        InstanceKey key,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) =>
        new(
            key,
            await Link(key).Sessions.TakeAsync(timeout, cancellationToken),
            Link(key).Sessions,
            _opener,
            options,
            _probe,
            Link(key).Memory,
            new StandbyLookup(other => Link(other).Memory, _opener),
            _cleaner,
            Link(key).WithdrawFenceAsync
        )
        {
            HasAgent = other => setBack is PostgreSqlSetBack own && own.HasAgent(other),
        };

    private async Task AdmitAsync(InstanceKey source, string standby, CancellationToken cancellationToken)
    {
        await using var session = await OpenAsync(source, options.ConnectTimeout, cancellationToken);
        await session.AdmitAsync(standby, cancellationToken);
    }

    private async Task FinishRejoinAsync(InstanceKey source, InstanceKey standby, CancellationToken cancellationToken)
    {
        await using var there = await OpenAsync(standby, options.ConnectTimeout, cancellationToken);
        await using var session = await OpenAsync(source, options.ConnectTimeout, cancellationToken);
        await session.FinishRejoinAsync(there, cancellationToken);
    }

    // A source that was down is back with slots of standbys that have moved meanwhile.
    private void CleanSlotsAt(InstanceMemory source)
    {
        if (source.IdleSlots.Count == 0)
        {
            return;
        }
        foreach (var link in _links.Values)
        {
            if (link.Memory.SlotsLeft.Open.Any(slot => source.IdleSlots.Contains(slot.Name)))
            {
                _cleaner.Begin(link.Memory.SlotsLeft);
            }
        }
    }

    private InstanceLink Link(InstanceKey key) =>
        _links.GetOrAdd(key, _ => new InstanceLink(key, _opener, options, logger));

    private async Task<InstanceSnapshot> ProbeOverAsync(
        ServerConnection connection,
        InstanceLink link,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var snapshot = await _probe.RunAsync(connection, link.Key, link.Memory, timeout, cancellationToken);
            CleanSlotsAt(link.Memory);
            if (link.Memory.HasOvergrownRetention)
            {
                _cleaner.BeginLimitingRetention(link.Key);
            }
            return snapshot;
        }
        finally
        {
            link.GiveProbe(connection);
        }
    }
}
