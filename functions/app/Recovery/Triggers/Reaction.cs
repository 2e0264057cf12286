using System.Collections.Concurrent;
using Ham4Db.Core.Analysis;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Clusters;
using Ham4Db.Functions.History;
using Ham4Db.Functions.Inventory;
using Ham4Db.Functions.Managers;
using Ham4Db.Functions.Monitoring;
using Ham4Db.Functions.Recovery.Failover;
using Ham4Db.Functions.Recovery.Fencing;
using Ham4Db.Functions.Store;

namespace Ham4Db.Functions.Recovery.Triggers;

/// <summary>What follows from what a cluster's watch saw: rows, detections, fencing, recoveries, rejoins.</summary>
public sealed class Reaction(string clusterId, WatchServices services)
{
    private static readonly TimeSpan StopTime = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan FenceLockWait = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ReconnectWindow = TimeSpan.FromMilliseconds(800);
    private static readonly TimeSpan TellEvery = TimeSpan.FromMinutes(1);

    private readonly StartThrottle _starts = new(services.Time);
    private readonly Rejoins _rejoins = new(clusterId, services);
    private readonly FailoverForecast _forecast = new(clusterId, services);
    private readonly AnalysisRecorder _analysis = new(clusterId, services.Store, services.Time);
    private readonly TopologyRecorder _history = new(services.Store, services.Time);
    private ClusterTopology? _topology;
    private ClusterRecord? _written;
    private string? _described;
    private long? _beat;

    /// <summary>The cluster's decisions, as read at the beginning of the tick.</summary>
    public ClusterState State { get; set; } = new();

    /// <summary>Acts on findings.</summary>
    public async Task ReactAsync(
        ClusterTopology topology,
        IReadOnlyList<Finding> findings,
        ConcurrentDictionary<InstanceKey, InstanceProbeState> instances,
        DurableTaskClient client,
        CancellationToken cancellationToken)
    {
        // What began now would go on when there is room, by what was seen long before.
        if (services.Disk.WhyNotLately() is { } reason)
        {
            if (findings.FirstOrDefault(f => f.Action != FindingAction.None) is { } finding && _starts.May("disk", TellEvery)) Log.NotAnswered(services.Logger, $"{finding.Code}", finding.Instance, reason);
            return;
        }

        _topology = topology;
        var primary = topology.Primary;
        var names = ClusterNames.Of(services.Options, topology, _written?.Name);
        var record = new ClusterRecord
        {
            ClusterId = clusterId,
            Name = names.Name,
            Alias = names.Alias,
            Domain = primary?.Snapshot.ClusterDomain ?? "",
            Primary = primary?.Key,
            Durability = topology.Durability,
            Outlook = primary is { IsLastCheckValid: true } ? await _forecast.MakeAsync(topology, primary, names, State, cancellationToken) : null,
            Findings = findings,
        };
        await GoOnAsync(record, client, cancellationToken);
        await EndLeftAsync(client, cancellationToken);
        await ReturnRoleAsync(topology, client, cancellationToken);
        await RecoverAsync(record, topology, findings, instances, client, cancellationToken);
        await _analysis.RecordAsync(findings, cancellationToken);
        await WriteAsync(record, topology, instances, cancellationToken);
        await DetectAsync(record, topology, findings, client, cancellationToken);
        await SettleLostAsync(topology, client, cancellationToken);
        await _rejoins.StartAsync(topology, State, _starts, client, cancellationToken);
        await _history.RecordAsync(topology, cancellationToken);
    }

    /// <summary>Makes a demoted primary read-only when it shows up writable.</summary>
    /// <returns>Whether it was.</returns>
    public async Task<bool> FenceIfDemotedAsync(InstanceSnapshot snapshot, LivenessOutcome answer, CancellationToken cancellationToken)
    {
        if (answer.IsWritable != true || !State.Demoted.Any(d => d.Matches(snapshot)) || !await MustBeFencedAsync(snapshot, cancellationToken)) return false;
        Log.Fencing(services.Logger, snapshot.Key);
        var engine = services.Engines.For(snapshot.Key);
        if (engine.FenceStops)
        {
            if (await engine.TryFenceAsync(snapshot.Key, StopTime, cancellationToken))
                await AuditAsync("fence-demoted-primary", snapshot.Key, $"{snapshot.Key} came back writable after it was demoted and was stopped.", cancellationToken);
            return true;
        }

        try
        {
            await using var session = await engine.OpenSessionAsync(snapshot.Key, TimeSpan.FromSeconds(1), cancellationToken);
            // Whoever undoes the demotion holds the lock while it looks whether the instance is writable. One that a lost manager left behind must not keep two primaries writable.
            await session.TryLockAsync(FencingToken.LockNameOf(clusterId), FenceLockWait, cancellationToken);
            if (!await MustBeFencedAsync(snapshot, cancellationToken)) return false;
            var left = await services.Fence.CloseAsync(session, cancellationToken);
            var rest = left.Count == 0 ? "" : " " + WriteFence.Describe(snapshot.Key, left);
            await AuditAsync("fence-demoted-primary", snapshot.Key, $"{snapshot.Key} came back writable after it was demoted and was made read-only.{rest}", cancellationToken);
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            Log.FencingFailed(services.Logger, snapshot.Key, exception.Message);
        }

        return true;
    }

    private async Task<bool> MustBeFencedAsync(InstanceSnapshot snapshot, CancellationToken cancellationToken)
    {
        State = await services.Store.States.GetAsync(clusterId, cancellationToken);
        var demoted = State.Demoted.FirstOrDefault(d => d.Matches(snapshot));
        // While one of two primaries is looked at a last time, and while it is stopped, that is its recovery's alone: it may find that nothing is to be stopped.
        return demoted is not null
            && IsReplaced(demoted)
            && !(State.ActiveRecovery?.Uid == demoted.RecoveryUid
                && State.ActiveRecovery is { Kind: RecoveryKind.PlannedTakeover or RecoveryKind.DuplicatePrimary } or { IsBeingUndone: true });
    }

    // While the store cannot be reached others may have given it its role back: then one that lost it before that is left alone, unless there is a primary whom others follow.
    private bool IsReplaced(DemotedInstance demoted) =>
        services.Store.DetachedSince is not { } since
        || demoted.At > since
        || (!IsFollowed(demoted.Key) && _topology?.Members.Values.Any(m => m.Key != demoted.Key && m is { IsLastCheckValid: true, Snapshot.IsReadOnly: false } && IsFollowed(m.Key)) == true);

    private bool IsFollowed(InstanceKey key) => _topology?.ReplicasOf(key).Any(r => r is { IsLastCheckValid: true, Snapshot.Replication.IsRunning: true }) == true;

    /// <summary>Makes the replicas of a primary that does not answer connect to it anew, and waits until one has or none can.</summary>
    public async Task ReconnectReplicasAsync(
        InstanceKey primary, IReadOnlyList<InstanceProbeState> replicas, Func<IEnumerable<InstanceProbeState>, Task> probe, CancellationToken cancellationToken)
    {
        Log.Reconnecting(services.Logger, primary);
        await Task.WhenAll(replicas.Where(r => r.Member.IsLastCheckValid).Select(replica => ReconnectAsync(replica.Key, cancellationToken)));
        var end = services.Time.GetSteadyNow() + ReconnectWindow;
        do
        {
            await Task.Delay(TimeSpan.FromMilliseconds(100), services.Time, cancellationToken);
            await probe(replicas);
        }
        while (services.Time.GetSteadyNow() < end && !replicas.Any(r => r.Member is { IsLastCheckValid: true, Snapshot.Replication.IsRunning: true }));
        await AuditAsync("reconnect-replicas", primary, $"{primary} did not answer: its replicas were asked to connect anew.", cancellationToken);
    }

    private async Task ReconnectAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        try
        {
            await using var session = await services.Engines.For(key).OpenSessionAsync(key, TimeSpan.FromSeconds(1), cancellationToken);
            await session.ReconnectReceiverAsync(cancellationToken);
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            Log.ProbeFailed(services.Logger, key, exception.Message);
        }
    }

    private async Task RecoverAsync(
        ClusterRecord record,
        ClusterTopology topology,
        IReadOnlyList<Finding> findings,
        ConcurrentDictionary<InstanceKey, InstanceProbeState> instances,
        DurableTaskClient client,
        CancellationToken cancellationToken)
    {
        if (State.ActiveRecovery is not null) return;
        var now = services.Time.GetUtcNow();
        var requests = AutoRecoveryPolicy.Automatic(findings, services.Options, record.Name, record.Alias)
            .Where(c => State.Demoted.All(d => d.Key != c.Finding.Instance) && !IsOwnDoing(c.Finding, topology))
            .Select(c => Request(c.Kind, c.Finding, record, topology, instances))
            .ToList();
        // One that is held back must not keep another from its turn.
        if ((requests.FirstOrDefault(r => !IsHeldBack(r, now)) ?? requests.FirstOrDefault()) is not { } request) return;
        var isAboutALoss = request.Kind == RecoveryKind.DeadPrimary || request.Kind.ReplacesSource();
        if (isAboutALoss && !request.ReplacesLiving && !HasWitness(topology.ReplicasOf(request.Primary)))
        {
            await RefuseAsync(findings.First(f => f.Instance == request.Primary), client, cancellationToken);
            return;
        }

        if (await _starts.StartAsync(RecoverCluster.InstanceId(clusterId), DurableNames.RecoverCluster, request, client, cancellationToken) && !IsHeldBack(request, now))
            Log.Recovering(services.Logger, request.Primary, clusterId);
    }

    // What a manager had begun that is gone would keep the cluster from everything else. A recovery is gone on with from where it stood; who asked for an operation can ask again.
    private async Task GoOnAsync(ClusterRecord record, DurableTaskClient client, CancellationToken cancellationToken)
    {
        if (State.Work is not { } work || !services.Managers.IsGone(work.Manager)) return;
        if (State.ActiveRecovery?.Uid == work.Uid && work.Request is { } request)
        {
            var rest = request with { Uid = work.Uid, TakesOverFrom = work.Manager, SeenBy = "" };
            if (await _starts.StartAsync(RecoverCluster.InstanceId(clusterId), DurableNames.RecoverCluster, rest, client, cancellationToken))
                ManagerLog.GoesOn(services.Logger, work.Manager, work.Uid, record.Name);
        }
        else if (State.ActiveOperation?.Uid == work.Uid && _starts.May("operation:" + work.Uid))
        {
            await client.Entities.SignalEntityAsync(
                new EntityInstanceId(DurableNames.ClusterEntity, clusterId), ClusterOperations.AbandonOperation, work.Uid, cancellation: cancellationToken);
        }
    }

    // An orchestration that could not go on, as after an upgrade to one that takes other steps, leaves its recovery open, and that would keep the cluster from everything else.
    private async Task EndLeftAsync(DurableTaskClient client, CancellationToken cancellationToken)
    {
        if (State.ActiveRecovery is not { } active || !_starts.May("look:" + active.Uid)) return;
        if (await client.GetInstanceAsync(RecoverCluster.InstanceId(clusterId), cancellation: cancellationToken) is not { IsCompleted: true }) return;
        if ((await services.Store.States.GetAsync(clusterId, cancellationToken)).ActiveRecovery?.Uid != active.Uid) return;
        await client.Entities.SignalEntityAsync(
            new EntityInstanceId(DurableNames.ClusterEntity, clusterId), ClusterOperations.AbandonRecovery, active.Uid, cancellation: cancellationToken);
    }

    // What was left open had decided on another primary, and may have made one or not. A demoted one is not recovered, so that the cluster would stay without any.
    private async Task ReturnRoleAsync(ClusterTopology topology, DurableTaskClient client, CancellationToken cancellationToken)
    {
        if (State is not { ActiveRecovery: null, LastRecovery: { IsAbandoned: true, EndedAt: { } end } left } || topology.Primary is not { IsDemoted: true } primary) return;
        var demoted = State.Demoted.Where(d => d.RecoveryUid == left.Uid).Select(d => d.Key).ToList();
        if (!demoted.Contains(primary.Key)) return;
        var nobodyHasIt = topology.Members.Values.Where(m => m.Key != primary.Key).All(m => m.IsLastCheckValid
            ? m.Snapshot.IsReadOnly && m.LastChecked > end
            : m.Key != left.Plan?.Candidate && !demoted.Contains(m.Key));
        if (!nobodyHasIt || !_starts.May("return:" + left.Uid)) return;
        await client.Entities.SignalEntityAsync(
            new EntityInstanceId(DurableNames.ClusterEntity, clusterId), ClusterOperations.ReturnRole, left.Uid, cancellation: cancellationToken);
    }

    // openGauss restarts whoever hands a role over. A recovery of that would take the epoch from the work that causes it; a primary that dies during an operation still counts.
    private bool IsOwnDoing(Finding finding, ClusterTopology topology) =>
        topology.Members.GetValueOrDefault(finding.Instance)?.Snapshot is { Condition: not null } snapshot
        && (State.ActiveRecovery is { Kind: RecoveryKind.PlannedTakeover } || (State.ActiveOperation is not null && snapshot.IsReplica));

    private bool IsHeldBack(RecoveryRequest request, DateTimeOffset now)
    {
        var isOn = new GlobalSwitch(AreRecoveriesDisabled: false, "", now);
        return RecoveryGate.Refuse(State, request, isOn, TimeSpan.FromSeconds(services.Options.RecoveryPeriodBlockSeconds), now) is not null;
    }

    private RecoveryRequest Request(
        RecoveryKind kind, Finding finding, ClusterRecord record, ClusterTopology topology, ConcurrentDictionary<InstanceKey, InstanceProbeState> instances) => new()
        {
            ClusterId = clusterId,
            ClusterName = record.Name,
            ClusterAlias = record.Alias,
            Kind = kind,
            Code = finding.Code,
            Primary = finding.Instance,
            Replicas = [.. topology.ReplicasOf(finding.Instance).Select(r => r.Key)],
            SeenBy = Evidence.ThisProcess,
            NoticedAt = instances.TryGetValue(finding.Instance, out var watch) ? watch.TroubleSince : null,
        };

    // A stopped receiver says nothing of its source: at least one replica must have tried to reach it and failed.
    private static bool HasWitness(IReadOnlyList<ClusterMember> replicas) =>
        replicas.Any(r => r.IsLastCheckValid && r.Snapshot.Replication is { Receiver: ReplicationThreadState.Other } or { IsFailingToConnect: true });

    private async Task RefuseAsync(Finding finding, DurableTaskClient client, CancellationToken cancellationToken)
    {
        var reason = $"{finding.Instance} does not answer us, but none of its replicas says that it cannot reach it: their receivers are stopped. Start replication on one of them, or force a failover.";
        var now = services.Time.GetUtcNow();
        if (State.Block?.Reason == reason || !_starts.May("refuse")) return;
        await client.Entities.SignalEntityAsync(
            new EntityInstanceId(DurableNames.ClusterEntity, clusterId),
            ClusterOperations.Refuse,
            new BlockedRecovery(finding.Instance, finding.Code, reason, "", now, Until: null),
            cancellation: cancellationToken);
    }

    private async Task WriteAsync(
        ClusterRecord record, ClusterTopology topology, ConcurrentDictionary<InstanceKey, InstanceProbeState> instances, CancellationToken cancellationToken)
    {
        var changed = topology.Members.Values.Select(m => (Member: m, Text: FleetJson.Write(Settled(m))))
            .Where(m => instances.TryGetValue(m.Member.Key, out var watch) && watch.Written != m.Text).ToList();
        if (changed.Count > 0)
        {
            await services.Store.Members.SaveAsync(clusterId, changed.Select(m => m.Member), cancellationToken);
            foreach (var (member, text) in changed)
                if (instances.TryGetValue(member.Key, out var watch)) watch.Written = text;
        }

        // While a recovery runs it publishes the primary itself.
        var described = FleetJson.Write(record);
        if (State.ActiveRecovery is null && described != _described && (await services.Store.States.GetAsync(clusterId, cancellationToken)).ActiveRecovery is null)
        {
            await services.Store.Clusters.SaveAsync(record, cancellationToken);
            (_written, _described) = (record, described);
        }

        await BeatAsync(cancellationToken);
    }

    // Where each write is paid for one in a while must do; a round earlier rather than later.
    private async Task BeatAsync(CancellationToken cancellationToken)
    {
        var interval = services.Store.HeartbeatInterval;
        // By what no change of the clock moves.
        if (_beat is { } last && services.Time.GetElapsedTime(last) < interval - TimeSpan.FromSeconds(services.Options.InstancePollSeconds / 2.0)) return;
        var now = services.Time.GetTimestamp();
        await services.Store.Clusters.SaveHeartbeatAsync(clusterId, new Heartbeat(services.Time.GetUtcNow(), services.Managers.ProcessName, (int)interval.TotalSeconds), cancellationToken);
        _beat = now;
    }

    // What changes with every probe and means nothing.
    private static ClusterMember Settled(ClusterMember member) => member with
    {
        LastChecked = default,
        Snapshot = member.Snapshot with { SeenAt = default, UptimeSeconds = 0, ProbeDuration = default },
    };

    private async Task DetectAsync(
        ClusterRecord record, ClusterTopology topology, IReadOnlyList<Finding> findings, DurableTaskClient client, CancellationToken cancellationToken)
    {
        var now = services.Time.GetUtcNow();
        // Between two primaries there is a moment without one.
        var seen = findings.Where(f => f.Action != FindingAction.None && !f.IsSkippable && !IsOwnDoing(f, topology) && !(f.Code == AnalysisCode.NoWriteablePrimary && State.ActiveRecovery is not null))
            .Select(f => new Detection(f.Instance, f.Code, f.Description, now)
            {
                ClusterName = record.Name,
                ClusterAlias = record.Alias,
                Replicas = [.. topology.ReplicasOf(f.Instance).Select(r => r.Key)],
            }).ToList();
        var period = TimeSpan.FromMinutes(services.Options.FailureDetectionPeriodBlockMinutes);
        var isKnown = seen.Select(d => (d.Instance, d.Code)).ToHashSet().SetEquals(State.Detections.Select(d => (d.Instance, d.Code)));
        if (isKnown && !seen.Any(d => Detection.IsToBeAnnounced(State, d, period, now))) return;
        if (!_starts.May("detect")) return;
        foreach (var detection in seen) Log.Found(services.Logger, detection.Code.ToString(), detection.Instance, detection.Description);
        await client.Entities.SignalEntityAsync(
            new EntityInstanceId(DurableNames.ClusterEntity, clusterId), ClusterOperations.Detect, seen, cancellation: cancellationToken);
    }

    private async Task SettleLostAsync(ClusterTopology topology, DurableTaskClient client, CancellationToken cancellationToken)
    {
        var (well, now) = (LostInstances.Well(State, topology), services.Time.GetUtcNow());
        if (!LostInstances.IsUnsettled(State, well, services.Options, now) || !_starts.May("settle")) return;
        await client.Entities.SignalEntityAsync(
            new EntityInstanceId(DurableNames.ClusterEntity, clusterId), ClusterOperations.SettleLost, well, cancellation: cancellationToken);
    }

    private Task AuditAsync(string type, InstanceKey instance, string message, CancellationToken cancellationToken) =>
        services.Store.Audit.AddAsync(
            new AuditRecord(services.Time.GetUtcNow(), type, clusterId, instance, RecoveryRequest.AutomaticActor, message), cancellationToken);
}
