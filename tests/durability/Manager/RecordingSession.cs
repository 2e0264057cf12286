using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;

namespace Ham4Db.Durability.Tests.Manager;

/// <summary>A session that reports its changes.</summary>
internal sealed partial class RecordingSession(IInstanceSession session, Breakpoints breakpoints)
    : IInstanceSession,
        IBinlogSession
{
    public InstanceKey Key => session.Key;

    public Task<bool> TryLockAsync(string name, TimeSpan wait, CancellationToken cancellationToken) =>
        session.TryLockAsync(name, wait, cancellationToken);

    public void ActFor(string uid, long epoch) => session.ActFor(uid, epoch);

    public void AllowDiscardingRelayLog() => session.AllowDiscardingRelayLog();

    public Task ReleaseLockAsync(string name, CancellationToken cancellationToken) =>
        session.ReleaseLockAsync(name, cancellationToken);

    public Task LimitSilenceAsync(TimeSpan silence, CancellationToken cancellationToken) =>
        session.LimitSilenceAsync(silence, cancellationToken);

    public Task<string> DescribeLockHolderAsync(string name, CancellationToken cancellationToken) =>
        session.DescribeLockHolderAsync(name, cancellationToken);

    public Task<bool> EndLockHoldersAsync(IReadOnlyList<string> names, CancellationToken cancellationToken) =>
        session.EndLockHoldersAsync(names, cancellationToken);

    public void ExpectReplicas(IReadOnlyList<InstanceKey> replicas) => session.ExpectReplicas(replicas);

    public void ExpectSwitchover() => session.ExpectSwitchover();

    public Task RetainLogForAsync(InstanceKey predecessor, CancellationToken cancellationToken) =>
        session.RetainLogForAsync(predecessor, cancellationToken);

    public Task<InstanceSnapshot> ProbeAsync(CancellationToken cancellationToken) =>
        session.ProbeAsync(cancellationToken);

    public Task StopReplicationAsync(CancellationToken cancellationToken) =>
        breakpoints.AroundAsync(Key, "server stop replication", () => session.StopReplicationAsync(cancellationToken));

    public Task StopReceiverAsync(CancellationToken cancellationToken) =>
        breakpoints.AroundAsync(Key, "server stop receiver", () => session.StopReceiverAsync(cancellationToken));

    public Task StartReplicationAsync(CancellationToken cancellationToken) =>
        breakpoints.AroundAsync(Key, "server start replication", () =>
            session.StartReplicationAsync(cancellationToken)
        );

    public Task ReconnectReceiverAsync(CancellationToken cancellationToken) =>
        session.ReconnectReceiverAsync(cancellationToken);

    public Task<ReceiverProgress?> ReadReceiverProgressAsync(CancellationToken cancellationToken) =>
        session.ReadReceiverProgressAsync(cancellationToken);

    public Task ResetReplicationAsync(CancellationToken cancellationToken) =>
        breakpoints.AroundAsync(Key, "server reset replication", () =>
            session.ResetReplicationAsync(cancellationToken)
        );

    public Task RepointAsync(InstanceKey source, RepointOptions options, CancellationToken cancellationToken) =>
        breakpoints.AroundAsync(Key, "server repoint", () => session.RepointAsync(source, options, cancellationToken));

    public Task SetReadOnlyAsync(bool readOnly, CancellationToken cancellationToken) =>
        breakpoints.AroundAsync(Key, readOnly ? "server read-only" : "server writable", () =>
            session.SetReadOnlyAsync(readOnly, cancellationToken)
        );

    public Task<ServerActivity?> ReadActivityAsync(CancellationToken cancellationToken) =>
        session.ReadActivityAsync(cancellationToken);

    public Task<UnreplicatedWork?> FindUnreplicatedWorkAsync(CancellationToken cancellationToken) =>
        session.FindUnreplicatedWorkAsync(cancellationToken);

    public Task StopWritesAsync(TimeSpan budget, CancellationToken cancellationToken) =>
        breakpoints.AroundAsync(Key, "server read-only", () => session.StopWritesAsync(budget, cancellationToken));

    public Task BlockCommitsAsync(CancellationToken cancellationToken) => session.BlockCommitsAsync(cancellationToken);

    public Task<ArchiveUse?> ReadArchiveUseAsync(CancellationToken cancellationToken) =>
        session.ReadArchiveUseAsync(cancellationToken);

    public Task BypassArchiveAsync(TimeSpan duration, bool isCandidate, CancellationToken cancellationToken) =>
        session.BypassArchiveAsync(duration, isCandidate, cancellationToken);

    public Task VerifyWriteStopAsync(TimeSpan budget, bool isStrict, CancellationToken cancellationToken) =>
        session.VerifyWriteStopAsync(budget, isStrict, cancellationToken);

    public Task<EndedClients> KillClientConnectionsAsync(CancellationToken cancellationToken) =>
        breakpoints.AroundAsync(Key, "server end clients", () => session.KillClientConnectionsAsync(cancellationToken));

    public void RecallEvents(IReadOnlyList<KnownEvent> events) => session.RecallEvents(events);

    public Task SetEventsAsync(bool enabled, CancellationToken cancellationToken) =>
        session.SetEventsAsync(enabled, cancellationToken);

    public Task<bool> WaitForGtidSetAsync(string gtidSet, TimeSpan timeout, CancellationToken cancellationToken) =>
        session.WaitForGtidSetAsync(gtidSet, timeout, cancellationToken);

    public Task<bool> WaitForRelayLogAppliedAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
        session.WaitForRelayLogAppliedAsync(timeout, cancellationToken);

    public Task SetSemiSyncSourceAsync(bool enabled, CancellationToken cancellationToken) =>
        breakpoints.AroundAsync(Key, "server semi-sync source", () =>
            session.SetSemiSyncSourceAsync(enabled, cancellationToken)
        );

    public Task SetSemiSyncWaitCountAsync(int count, CancellationToken cancellationToken) =>
        breakpoints.AroundAsync(Key, "server semi-sync wait count", () =>
            session.SetSemiSyncWaitCountAsync(count, cancellationToken)
        );

    public Task SetSemiSyncReplicaAsync(bool enabled, CancellationToken cancellationToken) =>
        breakpoints.AroundAsync(Key, "server semi-sync replica", () =>
            session.SetSemiSyncReplicaAsync(enabled, cancellationToken)
        );

    public Task<ReplicationCredentials?> ReadReplicationCredentialsAsync(CancellationToken cancellationToken) =>
        session.ReadReplicationCredentialsAsync(cancellationToken);

    public ValueTask DisposeAsync() => session.DisposeAsync();

    public Task TurnAwayReplicasAsync(IReadOnlyList<InstanceKey> replicas, CancellationToken cancellationToken) =>
        session.TurnAwayReplicasAsync(replicas, cancellationToken);

    public Task SetSemiSyncSafetyAsync(SemiSyncSafety safety, CancellationToken cancellationToken) =>
        session.SetSemiSyncSafetyAsync(safety, cancellationToken);

    public Task SetStandbyNamesAsync(string names, CancellationToken cancellationToken) =>
        session.SetStandbyNamesAsync(names, cancellationToken);

    public Task<bool> HasOwnCommitsAsync(
        InstanceKey successor,
        long firstOwnXid,
        CancellationToken cancellationToken
    ) => session.HasOwnCommitsAsync(successor, firstOwnXid, cancellationToken);
}
