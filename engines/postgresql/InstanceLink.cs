using Ham4Db.Core.Model;
using Ham4Db.Engines.PostgreSql.Connections;
using Ham4Db.Engines.PostgreSql.Liveness;
using Ham4Db.Engines.PostgreSql.Probing;
using Microsoft.Extensions.Logging;

namespace Ham4Db.Engines.PostgreSql;

/// <summary>What is kept towards one instance: connections, and what was learnt of it.</summary>
internal sealed class InstanceLink : IDisposable
{
    private readonly FenceCarriers _carriers;
    private ServerConnection? _probe;

    public InstanceLink(InstanceKey key, ConnectionOpener opener, PostgreSqlEngineOptions options, ILogger logger)
    {
        Key = key;
        _carriers = new(key, opener);
        Liveness = new(key, opener, _carriers, options, logger);
        Sessions = new(key, opener);
    }

    /// <summary>The instance.</summary>
    public InstanceKey Key { get; }

    /// <summary>Liveness questions.</summary>
    public HeartbeatConnections Liveness { get; }

    /// <summary>Connections for changes.</summary>
    public SessionConnections Sessions { get; }

    /// <summary>What was learnt.</summary>
    public InstanceMemory Memory { get; } = new();

    /// <summary>Withdraws the fence requests of all managers, over a session's connection.</summary>
    public Task WithdrawFenceAsync(ServerConnection connection, CancellationToken cancellationToken) =>
        Liveness.WithdrawFenceAsync(
            includeOwn => _carriers.EndAsync(connection, includeOwn, cancellationToken),
            cancellationToken
        );

    /// <summary>Withdraws them over a new connection. Our own are stopped even if that cannot be opened.</summary>
    public Task WithdrawFenceAsync(TimeSpan connectTimeout, CancellationToken cancellationToken) =>
        Liveness.WithdrawFenceAsync(
            async includeOwn =>
            {
                using var connection = await Sessions.TakeAsync(connectTimeout, cancellationToken);
                await _carriers.EndAsync(connection, includeOwn, cancellationToken);
            },
            cancellationToken
        );

    /// <summary>Takes the kept connection of probes; null when there is none or another probe uses it.</summary>
    public ServerConnection? TakeProbe() => Interlocked.Exchange(ref _probe, null);

    /// <summary>Gives a connection back for the next probe.</summary>
    public void GiveProbe(ServerConnection connection)
    {
        if (!connection.IsUsable || Interlocked.CompareExchange(ref _probe, connection, null) is not null)
        {
            connection.Dispose();
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        TakeProbe()?.Dispose();
        Liveness.Dispose();
    }
}
