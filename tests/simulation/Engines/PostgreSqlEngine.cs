using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.PostgreSql.SetBack;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Engines;

/// <summary>Takes the place of the PostgreSQL engine. What that engine does through agents is its real code.</summary>
internal sealed class PostgreSqlEngine : SqlEngine<PostgreSqlServer>
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(2);

    private readonly PostgreSqlSetBack? _setBack;
    private readonly HashSet<(int Server, DateTimeOffset StartedAt)> _startsAheadOfClock = [];

    public PostgreSqlEngine(World world, SimProcess process, PostgreSqlSetBack? setBack)
        : base(world, process)
    {
        _setBack = setBack;
        setBack?.AdmitAsync = AdmitAsync;
        setBack?.FinishAsync = FinishRejoinAsync;
    }

    public override DatabaseEngine Engine => DatabaseEngine.PostgreSql;

    public override int DefaultPort => 5432;

    public override IStandbyRebuilder? SetBack => _setBack;

    public override ICleanShutdown? CleanShutdown => _setBack?.CleanShutdown;

    public override Task WithdrawFenceAsync(InstanceKey key, CancellationToken cancellationToken) =>
        Task.WhenAll(
            EndFenceRequestsAsync(key, cancellationToken),
            _setBack?.UnfencePrimaryAsync(key, cancellationToken) ?? Task.CompletedTask
        );

    public override InstanceSnapshot Snapshot(PostgreSqlServer server)
    {
        var snapshot = PostgreSqlSnapshot.Of(server);
        if (server.IsStandby)
        {
            return snapshot;
        }

        // Once the real probe has seen a primary's clock behind its start, it gives no mark until the next start.
        var start = (server.Number, server.StartedAt);
        if (server.UptimeSeconds < 0)
        {
            _startsAheadOfClock.Add(start);
        }

        return _startsAheadOfClock.Contains(start) ? snapshot with { XidMark = null } : snapshot;
    }

    protected override LivenessOutcome Ping(PostgreSqlServer server)
    {
        var areCommitsBlocked = FencedStandbyNames.IsIn(server.StandbyNames);
        if (areCommitsBlocked)
        {
            server.DisconnectClients();
        }

        var isWritable = !server.IsStandby && !server.IsDefaultReadOnly;
        return new(IsAlive: true, isWritable, Failure: null)
        {
            IsReadOnlyOverridable = !isWritable && !server.IsStandby && !areCommitsBlocked,
        };
    }

    protected override void Fence(PostgreSqlServer server)
    {
        if (server.IsStandby)
        {
            return;
        }

        if (!server.IsDefaultReadOnly || !FencedStandbyNames.IsIn(server.StandbyNames))
        {
            World.TellChange(Process.Host, server, "fence");
        }

        server.SetDefaultReadOnly(true);
        server.SetStandbyNames(FencedStandbyNames.Around(server.StandbyNames));
        server.DisconnectClients();
    }

    protected override IInstanceSession NewSession(PostgreSqlServer server, SimProcess peer) =>
        new PostgreSqlSession(this, server, peer);

    protected override bool SaysItIsRestarting(PostgreSqlServer server) =>
        server is { Phase: ServerPhase.Starting or ServerPhase.Stopping, Process.IsRunning: true };

    private async Task<PostgreSqlSession> OpenAsync(InstanceKey key, CancellationToken cancellationToken) =>
        (PostgreSqlSession)await OpenSessionAsync(key, ConnectTimeout, cancellationToken);

    private async Task AdmitAsync(InstanceKey source, string standby, CancellationToken cancellationToken)
    {
        await using var session = await OpenAsync(source, cancellationToken);
        await session.AdmitAsync(standby, cancellationToken);
    }

    private async Task FinishRejoinAsync(InstanceKey source, InstanceKey standby, CancellationToken cancellationToken)
    {
        await using var there = await OpenAsync(standby, cancellationToken);
        await AdmitAsync(source, Find(standby)!.Host.Name, cancellationToken);
        await there.UnblockCommitsAsync(cancellationToken);
    }
}
