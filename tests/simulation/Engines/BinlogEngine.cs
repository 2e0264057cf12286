using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Engines;

/// <summary>Takes the place of the MySQL engine.</summary>
internal sealed class BinlogEngine(World world, SimProcess process) : SqlEngine<BinlogServer>(world, process)
{
    private readonly Dictionary<InstanceKey, string?> _blockingCommits = [];

    public override DatabaseEngine Engine => DatabaseEngine.MySql;

    public override int DefaultPort => 3306;

    /// <remarks>The first probe behind a commit that blocks MariaDB's log times out. Later ones skip the position.</remarks>
    public override async Task<ProbeOutcome> ProbeAsync(
        InstanceKey key,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var outcome = await base.ProbeAsync(key, timeout, cancellationToken);
        if (outcome.Succeeded && !await HasSpaceAsync(key, timeout))
        {
            return new(Snapshot: null, CallFailure.Timeout.At(key) with { IsPartial = true });
        }

        if (
            outcome.Snapshot?.SemiSync.WaitingCommit is not { } commit
            || _blockingCommits.GetValueOrDefault(key) == commit
        )
        {
            return outcome;
        }

        var isFree = await World.Scheduler.UntilAsync(
            () => Find(key) is not MariaDbServer { IsLogLocked: true },
            timeout
        );
        if (isFree)
        {
            return outcome;
        }

        _blockingCommits[key] = commit;
        return new(Snapshot: null, CallFailure.Timeout.At(key) with { IsPartial = true });
    }

    public override async Task<bool> TryFenceAsync(
        InstanceKey key,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) => await HasSpaceAsync(key, timeout) && await base.TryFenceAsync(key, timeout, cancellationToken);

    /// <summary>Waits as a statement does behind a commit that has filled the disk.</summary>
    public async Task<bool> HasSpaceAsync(InstanceKey key, TimeSpan timeout) =>
        Find(key) is not { IsOutOfSpace: true } server
        || await World.Scheduler.UntilAsync(() => !server.IsOutOfSpace, timeout);

    public override InstanceSnapshot Snapshot(BinlogServer server) => BinlogSnapshot.Of(server);

    protected override LivenessOutcome Ping(BinlogServer server) =>
        new(IsAlive: true, !server.IsReadOnly, Failure: null);

    protected override void Fence(BinlogServer server)
    {
        if (!server.IsReadOnly)
        {
            World.TellChange(Process.Host, server, "fence");
        }

        server.SetReadOnly(true);
    }

    protected override IInstanceSession NewSession(BinlogServer server, SimProcess peer) =>
        new BinlogSession(this, server, peer);
}
