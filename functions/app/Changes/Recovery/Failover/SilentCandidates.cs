using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>Settles a resumed promotion without its candidate, by the evidence of <see cref="SilentCandidate"/>.</summary>
public sealed class SilentCandidates(
    EngineRegistry engines,
    TopologyReader reader,
    EpochSessionFactory sessions,
    AgentTestimony agents,
    FleetStore store
)
{
    /// <summary>Gives the candidate its term if a replica proves the promotion. An ordinary failover then replaces it.</summary>
    /// <returns>Null without such proof.</returns>
    public async Task<PromotionResult?> TryCompleteAsync(
        RecoveryStepInput input,
        PrimaryClaim claim,
        CancellationToken cancellationToken
    )
    {
        if (
            input.Request is not { IsResumed: true, IsUndone: false }
            || (await FindAsync(input, cancellationToken))?.FindProof() is not { } held
        )
        {
            return null;
        }

        await claim.TakenAsync();

        // No replica is repointed, because that discards a relay log, which may now hold the only copy of a commit.
        var problem = $"{input.Plan!.Candidate} was promoted, and has failed since.";
        return PromotionResult.Promoted with
        {
            Repointed = new RepointResult([], [problem]),
            FinalGtidSet = held,
            Rejoined = new RejoinReport(
                input.Plan.OldPrimary,
                $"{input.Plan.OldPrimary} rejoins once the cluster has a working primary.",
                ErrantGtidSet: null
            ),
        };
    }

    /// <summary>Takes every acknowledger from the candidate.</summary>
    /// <returns>Whether the candidate has completed no commit, and never will.</returns>
    public async Task<bool> TryStarveAsync(
        RecoveryStepInput input,
        PrimaryClaim claim,
        CancellationToken cancellationToken
    )
    {
        if (
            !input.Request.IsUndone
            || await FindAsync(input, cancellationToken) is not { } silent
            || !silent.HasCommittedNothing()
        )
        {
            return false;
        }

        try
        {
            await claim.TakenAsync();
            await EnsureOldPrimaryStayedAsync(input, silent, cancellationToken);
            await Task.WhenAll(
                silent.ToCutOff.Select(replica => CutOffAsync(input.Ticket, silent, replica, cancellationToken))
            );
            return true;
        }
        catch (Exception exception)
            when (exception is InstanceUnreachableException or InstanceOperationException or RecoveryStoppedException)
        {
            // The promotion stays in doubt, and is judged again.
            return false;
        }
    }

    private static async Task EnsureNothingAcknowledgedAsync(
        IUncheckedSession session,
        SilentCandidate silent,
        CancellationToken cancellationToken
    )
    {
        var replica = silent.Topology.Members[session.Key] with
        {
            Snapshot = await session.ProbeAsync(cancellationToken),
        };
        if (!silent.HasAcknowledgedNothing(replica))
        {
            throw new InstanceOperationException(
                $"{replica.Key} may have acknowledged commits of {silent.Plan.Candidate}."
            );
        }
    }

    private async Task<SilentCandidate?> FindAsync(RecoveryStepInput input, CancellationToken cancellationToken)
    {
        var state = await store.States.GetAsync(input.Ticket.ClusterId, cancellationToken);
        if (state is not { Term.IsProtected: true, ActiveRecovery: { } recovery })
        {
            return null;
        }

        var topology = await reader.ProbeAsync(
            input.Ticket.ClusterId,
            FailoverTimeouts.Probe,
            dead: null,
            cancellationToken
        );
        return SilentCandidate.Find(topology, input.Plan!, recovery.StartedAt, agents.HasSuspended(recovery.Failed));
    }

    // Only the agent can tell a server that the switchover shut down from one that has rejoined and then failed.
    private async Task EnsureOldPrimaryStayedAsync(
        RecoveryStepInput input,
        SilentCandidate silent,
        CancellationToken cancellationToken
    )
    {
        var old = silent.Topology.Members[silent.Plan.OldPrimary];
        if (
            silent.IsOldShutDown
            && await engines.For(old.Key).SetBack!.LookAsync(old.Snapshot, Switchover.OrderOf(input), cancellationToken)
                is not { IsStandby: false, IsUnderWay: false }
        )
        {
            throw new InstanceOperationException($"{old.Key} may have followed {silent.Plan.Candidate}.");
        }
    }

    // The session's lock also proves that no move of the interrupted run is still on its way to this replica.
    private async Task CutOffAsync(
        EpochTicket ticket,
        SilentCandidate silent,
        ClusterMember member,
        CancellationToken cancellationToken
    )
    {
        var (candidate, old) = (silent.Plan.Candidate, silent.Plan.OldPrimary);
        await using var replica = await sessions.OpenAsync(ticket, member.Key, cancellationToken);
        var snapshot = await replica.Session.ProbeAsync(cancellationToken);
        if (await reader.SourceOfAsync(ticket.ClusterId, snapshot, cancellationToken) == candidate)
        {
            await replica.ChangeAsync(
                RecoveryTimeline.CutOff,
                $"{candidate} does not respond: stop {member.Key} receiving from it.",
                StopAsync,
                cancellationToken
            );
        }

        async Task StopAsync(IInstanceSession session)
        {
            await session.StopReceiverAsync(cancellationToken);
            await EnsureNothingAcknowledgedAsync(session, silent, cancellationToken);

            // MySQL and MariaDB start a stopped receiver again when they restart.
            if (member.Key.Engine == DatabaseEngine.MySql)
            {
                var acknowledges = silent.Topology.FindReplicaSide(member.Key, old) ?? snapshot.SemiSync.ReplicaEnabled;
                var change = new SourceChange(old) { Acknowledges = acknowledges };
                await Repointing.RunAsync(session, change, cancellationToken);
            }
        }
    }
}
