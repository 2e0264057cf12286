using Ham4Db.Core.Model;

namespace Ham4Db.Core.Ports;

/// <summary>
/// One connection to one instance on which changes are made. Every operation may be repeated: run twice, it ends in the same state.
/// All throw <see cref="InstanceOperationException"/> when the server refuses and <see cref="InstanceUnreachableException"/> when it is gone.
/// A step that safety depends on has no default body, so that no engine can lack it unnoticed.
/// </summary>
public partial interface IInstanceSession : IUncheckedSession
{
    /// <summary>Its binary logs and GTIDs. A server that has none lists none, and refuses changes.</summary>
    new IBinlogSession Binlog => this as IBinlogSession ?? new NoBinlogSession(Key);

    /// <summary>Tells which replicas the instance is about to have, before acknowledgements are switched on: where commits wait for replicas by name, those are meant.</summary>
    void ExpectReplicas(IReadOnlyList<InstanceKey> replicas);

    /// <summary>Announces that the coming promotion is planned, so that an engine with its own switchover uses it.</summary>
    void ExpectSwitchover();

    /// <summary>Makes a server that is about to be promoted retain the log that its predecessor needs to rejoin. A refusal is not an error.</summary>
    Task RetainLogForAsync(InstanceKey predecessor, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>
    /// Keeps absent replicas from replicating from this former primary when they return. Only PostgreSQL needs it: a
    /// read-only primary still writes WAL, and a standby that replays it cannot follow the successor.
    /// </summary>
    Task TurnAwayReplicasAsync(IReadOnlyList<InstanceKey> replicas, CancellationToken cancellationToken);

    /// <summary>
    /// Lets this session delete a relay log that holds unapplied transactions, because an operator asked for it or the
    /// caller knows of another copy. Otherwise resetting, repointing, detaching and restarting a replica throw
    /// <see cref="InstanceOperationException"/> unless everything received is applied or the source has it.
    /// </summary>
    void AllowDiscardingRelayLog() { }

    /// <summary>Stops both replication threads.</summary>
    Task StopReplicationAsync(CancellationToken cancellationToken);

    /// <summary>Stops the receiver only, so that what was received is still applied; an applier that stands still without an error is started for that.</summary>
    Task StopReceiverAsync(CancellationToken cancellationToken);

    /// <summary>Like <see cref="StopReceiverAsync"/>, but does not wait for a standby to reach the end of its WAL archive.</summary>
    Task StopStreamingAsync(CancellationToken cancellationToken) => StopReceiverAsync(cancellationToken);

    /// <summary>Starts both replication threads and waits until they run or report an error.</summary>
    Task StartReplicationAsync(CancellationToken cancellationToken);

    /// <summary>Resumes the paused replay of a PostgreSQL standby, unless that would shut the server down.</summary>
    Task ResumeReplayAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Forgets the source for good.</summary>
    Task ResetReplicationAsync(CancellationToken cancellationToken);

    /// <summary>Points the instance at <paramref name="source"/>, by GTID or at the given position, and keeps its TLS settings and, unless given, its credentials. Replication is left stopped.</summary>
    Task RepointAsync(InstanceKey source, RepointOptions options, CancellationToken cancellationToken);

    /// <summary>Makes the instance read-only or writable, in the strongest way that the server has.</summary>
    Task SetReadOnlyAsync(bool readOnly, CancellationToken cancellationToken);

    /// <summary>
    /// Lets the server run its scheduled events as a primary, or keeps them from writing as on a replica. Those that were off as a primary stay off.
    /// Nothing happens on servers that have none.
    /// </summary>
    Task SetEventsAsync(bool enabled, CancellationToken cancellationToken);

    /// <summary>Gives <see cref="SetEventsAsync"/> the stored states of events, newest first.</summary>
    void RecallEvents(IReadOnlyList<KnownEvent> events) { }

    /// <summary>Switches the source side of semi-synchronous replication; nothing happens where it is not available.</summary>
    Task SetSemiSyncSourceAsync(bool enabled, CancellationToken cancellationToken);

    /// <summary>Sets how many acknowledgements a commit waits for; nothing happens on servers that always wait for one.</summary>
    Task SetSemiSyncWaitCountAsync(int count, CancellationToken cancellationToken);

    /// <summary>Sets the semi-synchronous timeout, and the lossless wait point if asked; nothing happens on servers without them.</summary>
    Task SetSemiSyncSafetyAsync(SemiSyncSafety safety, CancellationToken cancellationToken);

    /// <summary>Sets synchronous_standby_names; nothing happens on servers that have no such list.</summary>
    Task SetStandbyNamesAsync(string names, CancellationToken cancellationToken);

    /// <summary>Switches the replica side of semi-synchronous replication; nothing happens where it is not available.</summary>
    Task SetSemiSyncReplicaAsync(bool enabled, CancellationToken cancellationToken);

    /// <summary>Ends the statement that a connection runs; the connection stays. Nothing happens where it is gone.</summary>
    /// <param name="connectionId">Number of the connection (MySQL: process id).</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>Whether there was such a connection.</returns>
    Task<bool> KillQueryAsync(long connectionId, CancellationToken cancellationToken);

    /// <summary>
    /// Puts the replica aside: its source's host gets <see cref="InstanceKey.DetachedPrefix"/> in front, so that it cannot reconnect by accident.
    /// Port, account, TLS settings and the way it positions itself stay. Replication is left stopped; what was received and not yet applied is
    /// fetched again after <see cref="ReattachAsync"/>. Nothing happens where the replica is detached already.
    /// </summary>
    Task DetachAsync(CancellationToken cancellationToken);

    /// <summary>Takes the mark of <see cref="DetachAsync"/> away again. Replication is left stopped. Nothing happens where there is no mark.</summary>
    Task ReattachAsync(CancellationToken cancellationToken);

    /// <summary>Makes the replica apply everything <paramref name="seconds"/> later than its source; 0 is at once. The applier is left stopped, and the receiver too where the server wants that.</summary>
    Task SetDelayAsync(long seconds, CancellationToken cancellationToken);
}
