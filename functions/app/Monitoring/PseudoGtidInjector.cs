using System.Buffers.Binary;
using System.Security.Cryptography;
using Ham4Db.Core.Ports;
using Ham4Db.Core.PseudoGtid;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Monitoring;

/// <summary>
/// Writes Pseudo-GTID entries on a cluster's primary. An entry is a write that the manager makes, and its account can make it even where clients
/// cannot: so it is made only under the lock that a recovery or an operation would hold on the server, and only while no recovery is open.
/// </summary>
public sealed class PseudoGtidInjector(
    MonitoredCluster cluster,
    EngineRegistry engines,
    FleetStore store,
    Ham4DbOptions options,
    TimeProvider time,
    ILogger<PseudoGtidInjector> logger
)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Validity = TimeSpan.FromMinutes(60);
    private static readonly TimeSpan MarkEvery = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan WriteTimeout = TimeSpan.FromSeconds(1);

    private bool _isLoaded;
    private DateTimeOffset _next;
    private DateTimeOffset? _written;
    private DateTimeOffset _marked;
    private string _problem = "";
    private Task _writing = Task.CompletedTask;

    /// <summary>Whether entries were written within the last hour, so that servers of the cluster can be matched by them.</summary>
    public bool IsInUse => _written is { } at && time.GetUtcNow() - at < Validity;

    /// <summary>Reads what an earlier process wrote.</summary>
    public async Task LoadAsync(CancellationToken cancellationToken)
    {
        if (_isLoaded || !options.AutoPseudoGTID)
        {
            return;
        }
        _written = (await store.PseudoGtids.FindAsync(cluster.Id, cancellationToken))?.At;
        _isLoaded = true;
    }

    /// <summary>Begins to write an entry if it is time for one and a server may be written to; never waits for it.</summary>
    public void WriteIfDue(ClusterTopology topology, CancellationToken cancellationToken)
    {
        var now = time.GetSteadyNow();
        if (!options.AutoPseudoGTID || now < _next || !_writing.IsCompleted)
        {
            return;
        }
        if (ObserveOnly.Applies(options, topology) || PseudoGtidTarget.Find(topology) is not { } primary)
        {
            return;
        }
        _next = now + Interval;
        _writing = WriteAsync(primary.Snapshot, cancellationToken);
    }

    private async Task WriteAsync(InstanceSnapshot primary, CancellationToken cancellationToken)
    {
        try
        {
            await using var session = await engines
                .For(primary.Key)
                .OpenUncheckedAsync(primary.Key, ConnectTimeout, cancellationToken);
            // The holder of the lock may be about to demote this primary.
            if (!await session.TryLockAsync(EpochTicket.LockNameOf(cluster.Id), TimeSpan.Zero, cancellationToken))
            {
                return;
            }
            var state = await store.States.GetAsync(cluster.Id, cancellationToken);
            if (state.ActiveRecovery is not null || state.Demoted.Any(d => d.Matches(primary)))
            {
                return;
            }
            var unique = BinaryPrimitives.ReadUInt64LittleEndian(RandomNumberGenerator.GetBytes(sizeof(ulong)));
            var statement = PseudoGtidRules.Statement(time.GetUtcNow(), primary.ServerNumber, unique);
            if (await session.Binlog.TryWritePseudoGtidAsync(statement, WriteTimeout, cancellationToken))
            {
                await RememberAsync(cancellationToken);
            }
            _problem = "";
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            if (_problem != exception.Message)
            {
                Log.PseudoGtidNotWritten(logger, primary.Key, exception.Message);
            }
            _problem = exception.Message;
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            Log.WatchFailed(logger, exception, cluster.Id);
        }
    }

    private async Task RememberAsync(CancellationToken cancellationToken)
    {
        var (now, steady) = (time.GetUtcNow(), time.GetSteadyNow());
        _written = now;
        if (steady - _marked < MarkEvery)
        {
            return;
        }
        await store.PseudoGtids.UpsertAsync(cluster.Id, new PseudoGtidMark(now), cancellationToken);
        _marked = steady;
    }
}
