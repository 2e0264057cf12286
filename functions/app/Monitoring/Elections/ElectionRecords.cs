using Ham4Db.Election;
using Ham4Db.Election.Managers;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Publishing;

namespace Ham4Db.Functions.Monitoring;

/// <summary>Tells the store and the routers what the agents have decided. No pass waits for any of this.</summary>
public sealed class ElectionRecords(
    MonitoredCluster cluster,
    StartThrottle starts,
    PrimaryAnnouncer announcer,
    BackgroundTasks background,
    FleetStore store
)
{
    private static readonly TimeSpan Again = TimeSpan.FromSeconds(1);

    private Task _following = Task.CompletedTask;
    private Task _opening = Task.CompletedTask;
    private RecoveryRequest? _owed;

    /// <summary>Starts the recovery for an election.</summary>
    public void Open(RecoveryRequest request, DurableTaskClient client, CancellationToken cancellationToken)
    {
        if (_opening.IsCompleted)
        {
            var id = RecoverCluster.InstanceId(cluster.Id, cluster.State.Generation);
            var isRecorded = cluster.State.RecentRecoveries.Any(recent => recent.Uid == request.Uid);
            _opening = starts.StartAsync(
                id,
                DurableNames.RecoverCluster,
                isRecorded ? request with { Uid = "" } : request,
                client,
                cancellationToken,
                Again
            );
            background.Observe(_opening);
        }
    }

    /// <summary>Notes an election that has not waited for its recovery. The history and the hooks still need that.</summary>
    public void Owe(RecoveryRequest request) => _owed = request with { HasTermEnded = true };

    /// <summary>Stores why a failover waits.</summary>
    public void Refuse(BlockedRecovery block, DurableTaskClient client, CancellationToken cancellationToken)
    {
        if (cluster.State.Block?.Reason != block.Reason && starts.May("refuse"))
        {
            background.Observe(cluster.SignalAsync(client, ClusterOperations.Refuse, block, cancellationToken));
        }
    }

    /// <summary>Stores that the agents hold no more elections.</summary>
    public void End(DurableTaskClient client, CancellationToken cancellationToken)
    {
        if (starts.May("end-elections", Again))
        {
            background.Observe(
                cluster.SignalAsync(
                    client,
                    ClusterOperations.SetElections,
                    new SetElections(cluster.State.Epoch, Election: null),
                    cancellationToken
                )
            );
        }
    }

    /// <summary>Brings the stored term, the former primaries and the route up to a term that is being led.</summary>
    public void Follow(Keep kept, Survey seen, DurableTaskClient client, CancellationToken cancellationToken)
    {
        if (_following.IsCompleted)
        {
            _following = FollowAsync(kept, seen, client, cancellationToken);
            background.Observe(_following);
        }
    }

    private async Task FollowAsync(
        Keep kept,
        Survey seen,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        var (state, record) = (cluster.State, kept.Record);
        if (state.Term is not { Election: { } known } term || record.Term < known.Number)
        {
            return;
        }

        var primary = AgentVoters.KeyOf(record.Primary, term.Key.Engine);
        if (record.Term > known.Number || state.Demoted.Any(demoted => demoted.Key == primary))
        {
            var elected = new ElectedTerm(primary, record.Term, record.MayLoseCommits);
            await CallClusterEntity.CallAsync<bool>(
                store,
                client,
                cluster.Id,
                ClusterOperations.FollowElection,
                elected,
                cancellationToken
            );
            state = await cluster.ReadStateAsync(isToAct: true, cancellationToken);
            cluster.Instances.Values.ToList().ForEach(instance => instance.ProbeSoon());
        }

        if (
            kept.IsOpen
            && (state.ActiveRecovery is not null || record.Term > known.Number || !cluster.Topology.IsPrimary(primary))
        )
        {
            await announcer.ObservedAsync(cluster.Id, primary, state.Epoch);
        }

        PayOwed(state, primary, client, cancellationToken);
        foreach (var report in seen.Reports.Where(report => report.Promised == record.Term))
        {
            await NoteMemberAsync(
                state,
                report,
                AgentVoters.KeyOf(report.Name, primary.Engine),
                client,
                cancellationToken
            );
        }
    }

    private void PayOwed(
        ClusterState state,
        InstanceKey primary,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        if (_owed is not { } owed || state.ActiveRecovery is not null)
        {
            return;
        }

        if (
            state.LastRecovery is { } last
            && (last.Uid == owed.Uid || (last.Successor == primary && last.Failed == owed.Primary))
        )
        {
            _owed = null;
        }
        else
        {
            Open(owed, client, cancellationToken);
        }
    }

    private async Task NoteMemberAsync(
        ClusterState state,
        Report report,
        InstanceKey key,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        var demotion = state.Demoted.FirstOrDefault(demoted => demoted.Key == key);
        if (
            report.NeedsRebuild
            && demotion is not { AwaitsDecision: true }
            && !state.IsRebuilding(key)
            && starts.May($"misfit:{key}", Again)
        )
        {
            await cluster.SignalAsync(client, ClusterOperations.NoteMisfit, key, cancellationToken);
        }
        else if (report.Activity == Activity.Following && demotion is not null && starts.May($"rejoined:{key}", Again))
        {
            await cluster.SignalAsync(
                client,
                ClusterOperations.ReportRejoin,
                new RejoinReport(key, "", ""),
                cancellationToken
            );
        }

        // A probe from before the agent's change would show the member as stopped until the next poll.
        var isShownFollowing =
            cluster.Instances.GetValueOrDefault(key)?.Member is
            { IsLastCheckValid: true, Snapshot.Replication.IsConnected: true };
        if (
            report.Activity == Activity.Following
            && !isShownFollowing
            && report.StalledFor < Again * 2
            && starts.May($"linked:{key}", Again * 2)
        )
        {
            cluster.Instances.GetValueOrDefault(key)?.ProbeSoon();
        }
    }
}
