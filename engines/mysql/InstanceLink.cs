using Ham4Db.Core.Model;
using Ham4Db.Engines.MySql.Connections;
using Ham4Db.Engines.MySql.Liveness;
using Ham4Db.Engines.MySql.Probing;
using Microsoft.Extensions.Logging;

namespace Ham4Db.Engines.MySql;

/// <summary>All that is kept towards one instance. Two probes at once do not wait for each other: the second opens a connection of its own.</summary>
internal sealed class InstanceLink : IDisposable
{
    private ServerConnection? _probe;
    private volatile bool _isClosed;

    public InstanceLink(InstanceKey key, ConnectionOpener opener, MySqlEngineOptions options, ILogger logger)
    {
        Key = key;
        Carriers = new(key, opener);
        Liveness = new(key, opener, Carriers, options, logger);
    }

    /// <summary>The instance.</summary>
    public InstanceKey Key { get; }

    /// <summary>Opens the connections that are kept, any of which may carry a fence request.</summary>
    public FenceCarriers Carriers { get; }

    /// <summary>What is remembered from probe to probe.</summary>
    public InstanceMemory Memory { get; } = new();

    /// <summary>The connections of liveness.</summary>
    public HeartbeatConnections Liveness { get; }

    /// <summary>Withdraws the fence requests of all managers, over a session's connection.</summary>
    public Task WithdrawFenceAsync(ServerConnection connection, CancellationToken cancellationToken) =>
        Liveness.WithdrawFenceAsync(
            includeOwn => Carriers.EndAsync(connection, includeOwn, cancellationToken),
            cancellationToken
        );

    /// <summary>Takes the kept connection of full probes, if it is idle.</summary>
    public ServerConnection? TakeProbe() => Interlocked.Exchange(ref _probe, null);

    /// <summary>Gives a connection back; it is kept if it is whole and none is kept yet.</summary>
    public void GiveProbe(ServerConnection connection)
    {
        if (_isClosed || !connection.IsUsable || Interlocked.CompareExchange(ref _probe, connection, null) is not null)
        {
            connection.Dispose();
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _isClosed = true;
        TakeProbe()?.Dispose();
        Liveness.Dispose();
    }
}
