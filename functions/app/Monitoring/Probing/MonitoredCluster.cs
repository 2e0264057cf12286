using System.Collections.Concurrent;
using Ham4Db.Core.Analysis;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Monitoring;

/// <summary>What the parts of a <see cref="ClusterMonitor"/> share: the cluster's instances as last probed, and the decisions about it as last read.</summary>
public sealed class MonitoredCluster(EngineRegistry engines, FleetStore store, TopologyReader reader, TimeProvider time)
{
    // The time that another manager needs to take over from one that failed together with the primary.
    private static readonly TimeSpan Handover = TimeSpan.FromSeconds(10);

    private Composed? _composed;
    private IReadOnlyList<DirectoryEntry>? _loaded;
    private long _stateReadAt;
    private int _membersVersion;

    /// <summary>The cluster.</summary>
    public string Id { get; internal set; } = "";

    /// <summary>Its instances.</summary>
    public ConcurrentDictionary<InstanceKey, InstanceProbeState> Instances { get; } = new();

    /// <summary>The decisions.</summary>
    public ClusterState State { get; set; } = new();

    /// <summary>Its instances as last probed.</summary>
    public IEnumerable<ClusterMember> Members => Instances.Values.Select(i => i.Member);

    /// <summary>Who replicates from whom. What passes with time, such as a downtime, may be out of date.</summary>
    public ClusterTopology Topology =>
        _composed is { } last && last.MembersVersion == _membersVersion && ReferenceEquals(last.State, State)
            ? last.Topology
            : Compose();

    private double PollPhase => (uint)StableHash.Of(Id) / (double)uint.MaxValue;

    /// <summary>Makes <see cref="Topology"/> out of date.</summary>
    public void MembersChanged() => Interlocked.Increment(ref _membersVersion);

    /// <summary>Whether an instance has lost the primary's role and not rejoined.</summary>
    public bool IsDemoted(InstanceSnapshot snapshot) => State.Demoted.Any(d => d.Matches(snapshot));

    /// <summary>The topology at this moment.</summary>
    public ClusterTopology Compose()
    {
        var (version, state) = (_membersVersion, State);
        var topology = reader.Compose(Id, [.. Members], state);
        _composed = new Composed(version, state, topology);
        return topology;
    }

    /// <summary>Whether a finding rests on one slow probe, and on nothing that other servers say.</summary>
    public bool RestsOnOneTimeout(Finding finding) =>
        finding.Code
            is AnalysisCode.UnreachablePrimary
                or AnalysisCode.UnreachableCoPrimary
                or AnalysisCode.UnreachableIntermediatePrimary
                or AnalysisCode.DeadPrimaryAndReplicas
                or AnalysisCode.DeadIntermediatePrimaryAndReplicas
        && Instances.GetValueOrDefault(finding.Instance) is { HasTimedOutOnce: true };

    /// <summary>Takes in new instances, and drops forgotten ones.</summary>
    public async Task LoadAsync(IReadOnlyList<DirectoryEntry> directory, CancellationToken cancellationToken)
    {
        if (ReferenceEquals(directory, _loaded))
        {
            return;
        }
        // A look at all addresses may be older than what was found since.
        if (Instances.Keys.Except(directory.Select(d => d.Key)).Any())
        {
            directory = (await store.Directory.GetAsync(cancellationToken)).Of(Id);
        }
        foreach (var gone in Instances.Keys.Except(directory.Select(d => d.Key)).ToList())
        {
            Instances.TryRemove(gone, out _);
            MembersChanged();
            await engines.For(gone).ForgetAsync(gone);
            // An evaluation that began before it was forgotten may have written it once more.
            await store.Members.RemoveAsync(Id, gone, cancellationToken);
        }

        if (directory.Any(d => !Instances.ContainsKey(d.Key)))
        {
            var heartbeat = await store.Heartbeats.FindAsync(Id, cancellationToken);
            foreach (var member in await store.Members.ListAsync(Id, cancellationToken))
            {
                if (directory.Any(d => d.Key == member.Key))
                {
                    Instances.TryAdd(
                        member.Key,
                        new InstanceProbeState(member, PollPhase)
                        {
                            ConfirmedAt = Inherited(member, heartbeat),
                            WasProbed = member.IsLastCheckValid && member.Clock?.Process == time.GetClockMark().Process,
                        }
                    );
                }
                MembersChanged();
            }
        }

        if (directory.All(d => Instances.ContainsKey(d.Key)))
        {
            _loaded = directory;
        }
    }

    /// <summary>Takes in what was discovered since the tick began.</summary>
    public async Task ReloadAsync(CancellationToken cancellationToken) =>
        await LoadAsync((await store.Directory.GetAsync(cancellationToken)).Of(Id), cancellationToken);

    /// <summary>Closes everything that is open towards the cluster.</summary>
    public Task ForgetAsync() => Task.WhenAll(Instances.Keys.Select(key => engines.For(key).ForgetAsync(key)));

    /// <summary>Who only looks takes what all clusters' rounds share, unless it is older than what was read to act upon: nothing that was once seen is forgotten again.</summary>
    public async Task<ClusterState> ReadStateAsync(bool isToAct, CancellationToken cancellationToken)
    {
        if (!isToAct)
        {
            return await store.States.GetRecentAsync(Id, Volatile.Read(ref _stateReadAt), cancellationToken);
        }
        var state = await store.States.GetAsync(Id, cancellationToken);
        Volatile.Write(ref _stateReadAt, time.GetTimestamp());
        return state;
    }

    /// <summary>Asks the cluster's entity for a change, without waiting for it.</summary>
    public Task SignalAsync(
        DurableTaskClient client,
        string operation,
        object input,
        CancellationToken cancellationToken
    ) =>
        client.Entities.SignalEntityAsync(
            new DurableKey(Id, State.Generation).Entity,
            operation,
            input,
            cancellation: cancellationToken
        );

    /// <summary>Records what the monitor did to an instance.</summary>
    public Task AuditAsync(string type, InstanceKey instance, string message, CancellationToken cancellationToken) =>
        store.Audit.AddAsync(
            new AuditRecord(time.GetUtcNow(), type, Id, instance, RecoveryRequest.AutomaticActor, message),
            cancellationToken
        );

    // Only the wall clock tells how old another process's knowledge is. It decides nothing but whether to doubt it.
    private DateTimeOffset Inherited(ClusterMember member, Heartbeat? heartbeat)
    {
        var step = time.GetClockMark().StepSince(member.Clock);
        var confirmed = member.Snapshot.SeenAt + step;

        // A heartbeat does not show on which side of a step it was written.
        if (step == TimeSpan.Zero && member.IsLastCheckValid && heartbeat is not null && heartbeat.At > confirmed)
        {
            confirmed = heartbeat.At + TimeSpan.FromSeconds(heartbeat.IntervalSeconds);
        }

        return time.GetSteadyNow() - (time.GetUtcNow() - confirmed) + Handover;
    }

    private sealed record Composed(int MembersVersion, ClusterState State, ClusterTopology Topology);
}
