using Ham4Db.Core.Analysis;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Publishing;
using Ham4Db.Storage;

namespace Ham4Db.Functions.Monitoring;

/// <summary>Writes down what has changed of a monitored cluster: its row, its members, their history, and the heartbeat that says that all this is current.</summary>
public sealed class ClusterStateWriter(
    MonitoredCluster cluster,
    FailoverForecast forecast,
    PeriodicAccessCheck access,
    DiskWatch disks,
    SetupWatch setups,
    ElectionWatch elections,
    ElectionCharter charter,
    QuietRounds quiet,
    OwnParts parts,
    VirtualIpWatch virtualIps,
    FleetStore store,
    ManagerHeartbeats managers,
    Ham4DbOptions options,
    TimeProvider time
)
{
    // The managers return to the store within this time of each other, and then stop probing each other's clusters.
    private static readonly TimeSpan MergeTime = TimeSpan.FromSeconds(5);

    private readonly AnalysisRecorder _analysis = new(cluster.Id, store, time);
    private readonly TopologyRecorder _history = new(store, time);
    private ClusterRecord? _written;
    private string? _described;
    private (long At, TimeSpan Interval)? _heartbeat;
    private DateTimeOffset _rewrittenAt;

    /// <summary>Whether the next write includes a heartbeat. It comes a round early rather than late.</summary>
    public bool IsHeartbeatDue =>
        _heartbeat is not var (at, interval)
        || interval != HeartbeatInterval
        || time.GetElapsedTime(at) >= interval - TimeSpan.FromSeconds(options.InstancePollSeconds / 2.0);

    private TimeSpan HeartbeatInterval => quiet.ArePossible ? QuietRounds.Longest : store.HeartbeatInterval;

    /// <summary>Makes the cluster's row.</summary>
    public async Task<ClusterRecord> DescribeAsync(
        ClusterTopology topology,
        IReadOnlyList<Finding> findings,
        CancellationToken cancellationToken
    )
    {
        var primary = topology.Primary;
        var names = ClusterNames.Of(options, topology, _written?.Name);
        var unroutable = await RouterFindings.FindUnroutableAsync(store, options, topology, cancellationToken);
        return new ClusterRecord
        {
            ClusterId = cluster.Id,
            Name = names.Name,
            Alias = names.Alias,
            Domain = primary?.Snapshot.ClusterDomain ?? "",
            Primary = primary?.Key,
            Durability = topology.Durability,
            Outlook = primary is { IsLastCheckValid: true }
                ? await forecast.MakeAsync(topology, primary, names, cluster.State, unroutable, cancellationToken)
                : null,
            Pause = options.Pauses.Find(topology)?.ToNotice(time.GetUtcNow()),
            ElectionWait = elections.Wait,
            ElectionObstacle = charter.Obstacle,
            Unroutable = unroutable,
            Findings = findings,
            FailedChecks =
            [
                .. access.FailuresOf(topology),
                .. disks.FindingsOf(topology),
                .. parts.Check(topology),
                .. parts.CheckLoad(cluster.Id),
                .. await RouterFindings.ReadAsync(store, options, topology, cancellationToken),
                .. virtualIps.Check(topology),
            ],
            Setups = setups.SetupsOf(topology),
        };
    }

    /// <summary>Writes it.</summary>
    public async Task WriteAsync(ClusterRecord record, ClusterTopology topology, CancellationToken cancellationToken)
    {
        ForgetWrittenAfterMerge();
        await _analysis.RecordAsync(record.Findings, cancellationToken);
        var changed = topology
            .Members.Values.Select(m => new StoredMember(m))
            .Where(m => cluster.Instances.TryGetValue(m.Member.Key, out var instance) && !m.IsSameAs(instance.Written))
            .ToList();
        if (changed.Count > 0)
        {
            await store.Members.SaveAsync(
                cluster.Id,
                changed.Select(m => m.Member),
                ReplicationOf(changed),
                cancellationToken
            );
            foreach (var written in changed)
            {
                if (cluster.Instances.TryGetValue(written.Member.Key, out var instance))
                {
                    instance.Written = written;
                }
            }
        }

        // While a recovery runs it publishes the primary itself.
        var described = FleetJson.Write(record);
        if (described != _described && (record.Pause is not null || await IsBetweenRecoveriesAsync(cancellationToken)))
        {
            await store.Clusters.SaveAsync(record, cancellationToken);
            (_written, _described) = (record, described);
        }

        await WriteHeartbeatAsync(cancellationToken);
        await _history.RecordAsync(topology, cancellationToken);
    }

    private async Task<bool> IsBetweenRecoveriesAsync(CancellationToken cancellationToken) =>
        cluster.State.ActiveRecovery is null
        && (await store.States.GetAsync(cluster.Id, cancellationToken)).ActiveRecovery is null;

    // A store on this cluster moves its positions with every logged write, so logging them would never end.
    private RowReplication ReplicationOf(List<StoredMember> changed)
    {
        if (!store.AllowsUnloggedRows)
        {
            return RowReplication.Full;
        }

        changed.ForEach(m => m.CompareProgress(cluster.Instances.GetValueOrDefault(m.Member.Key)?.Written));
        return changed.TrueForAll(m => m.IsProgressOnly) ? RowReplication.FeedOnly : RowReplication.Full;
    }

    // A manager that returns to the store merges what it saw while it was cut off, over rows that have not changed.
    private void ForgetWrittenAfterMerge()
    {
        if (managers.LastReturn is not { } returned || _rewrittenAt > returned + MergeTime)
        {
            return;
        }

        _rewrittenAt = time.GetSteadyNow();
        _described = null;
        foreach (var instance in cluster.Instances.Values)
        {
            instance.Written = null;
        }
    }

    private async Task WriteHeartbeatAsync(CancellationToken cancellationToken)
    {
        // A busy manager discards its first probes, and must not vouch for the rows that it has only loaded.
        if (cluster.Instances.Values.All(instance => instance is { WasProbed: false, Failures: 0 }))
        {
            return;
        }

        if (!IsHeartbeatDue)
        {
            return;
        }

        var (now, interval) = (time.GetTimestamp(), HeartbeatInterval);
        await store.Heartbeats.UpsertAsync(
            cluster.Id,
            new Heartbeat(time.GetUtcNow(), managers.ProcessName, (int)interval.TotalSeconds),
            cancellationToken
        );
        _heartbeat = (now, interval);
    }
}
