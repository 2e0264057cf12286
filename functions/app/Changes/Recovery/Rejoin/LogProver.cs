using Ham4Db.Core.Ports;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>Finds out whether a client can have seen the commits succeed that only a former primary has. It changes nothing.</summary>
public sealed class LogProver(FleetStore store, TopologyReader reader)
{
    private const string MayHaveAcknowledged = "may have acknowledged its last commits";

    /// <summary>The proof for a server whose commits waited for a standby, under a primary that has kept its log.</summary>
    /// <exception cref="InstanceOperationException">A member that could complete the proof has not connected yet.</exception>
    public async Task<LogProof> ProveAsync(
        string clusterId,
        DemotedInstance demotion,
        InstanceKey primary,
        CancellationToken cancellationToken
    )
    {
        var recoveries = await store
            .Recoveries.ListAsync(cancellationToken)
            .Where(recovery => recovery.ClusterId == clusterId)
            .ToListAsync(cancellationToken);
        if (!Succession.IsLossless(demotion, primary, recoveries))
        {
            return LogProof.None;
        }

        // The other engines have a complete export instead, and their rejoin must not wait for further members.
        var isProven =
            !Succession.HasStalePrimary(demotion, recoveries)
            || (
                demotion.Key.Engine == DatabaseEngine.OpenGauss
                && await DoAllOthersFollowAsync(clusterId, demotion.Key, primary, cancellationToken)
            );
        return isProven ? LogProof.NeverAcknowledged : LogProof.None;
    }

    // A restored primary reuses positions, so no failover can see what it committed with an equally old standby. But the
    // present primary would refuse that standby.
    private async Task<bool> DoAllOthersFollowAsync(
        string clusterId,
        InstanceKey key,
        InstanceKey primary,
        CancellationToken cancellationToken
    )
    {
        var topology = await reader.ProbeAsync(clusterId, ProbeTimeouts.Patient, dead: key, cancellationToken);
        var followers = topology
            .DescendantsOf(primary)
            .Where(member => member is { IsLastCheckValid: true, Snapshot.Replication.IsConnected: true })
            .Select(member => member.Key);
        var others = topology.Members.Keys.Except([key, primary, .. followers]).ToList();
        var state = await store.States.GetAsync(clusterId, cancellationToken);
        if (others.Count == 0 || others.Exists(IsStuck))
        {
            return others.Count == 0;
        }

        throw new InstanceOperationException(
            $"{others[0]} {MayHaveAcknowledged}, and does not follow {primary} yet. To go on without it, run 'ham4db rebuild {key}'."
        );

        // Two diverged former primaries would otherwise wait for each other.
        bool IsStuck(InstanceKey other) =>
            state.Demoted.Any(demoted =>
                demoted.Key == other
                && (demoted.AwaitsDecision || demoted.Problem.Contains(MayHaveAcknowledged, StringComparison.Ordinal))
            );
    }
}
