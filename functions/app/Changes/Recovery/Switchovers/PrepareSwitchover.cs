using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Publishing;

namespace Ham4Db.Functions.Changes;

/// <summary>Plans a planned takeover on a fresh look at every instance, and checks everything that can be checked before anything is made read-only.</summary>
public sealed class PrepareSwitchover(
    EngineRegistry engines,
    TopologyReader reader,
    EpochSessionFactory guard,
    ReplicationCredentialSource credentials,
    SwitchoverPreflight preflight,
    RouterReach routers
)
{
    // This outlasts one lost packet, and clients still write meanwhile.
    private static readonly TimeSpan RouterPatience = TimeSpan.FromSeconds(2);

    /// <summary>Runs the activity. It changes no setting, but PostgreSQL servers reload their files.</summary>
    [Function(DurableNames.PrepareSwitchover)]
    public async Task<PreparedRecovery> RunAsync([ActivityTrigger] RecoveryStepInput input, FunctionContext context)
    {
        var cancellationToken = context.CancellationToken;
        var topology = await reader.ProbeAsync(
            input.Ticket.ClusterId,
            ProbeTimeouts.Patient,
            dead: null,
            cancellationToken
        );
        var unreached = await routers.FindUnreachedAsync(topology, RouterPatience, cancellationToken);
        var choice = SwitchoverChoice.Of(input.Request) with { Unreached = unreached };
        var plan = await preflight.PlanAsync(topology, choice, cancellationToken);
        var serverId = topology.Members.TryGetValue(plan.OldPrimary, out var old)
            ? DirectoryEntry.IdentityOf(old.Snapshot)
            : "";
        if (plan.OldPrimary != input.Request.Primary && plan.IsExecutable)
        {
            return new PreparedRecovery(
                plan,
                serverId,
                $"The switchover was requested while {input.Request.Primary} was the primary; now {plan.OldPrimary} is. Nothing was changed."
            );
        }

        if (plan is { IsExecutable: true, OldPrimary.Engine: DatabaseEngine.PostgreSql })
        {
            var streaming = new StreamingPreflight(engines.For(plan.OldPrimary), plan);
            plan = await streaming.ProveReloadsAsync(cancellationToken);
        }

        if (!plan.IsExecutable)
        {
            return new PreparedRecovery(plan, serverId, plan.ExplainBlockers());
        }

        var problems = await Task.WhenAll(
            plan.Steps.Select(s => s.Target).Distinct().Select(key => ReachAsync(input.Ticket, key, cancellationToken))
        );
        if (problems.OfType<string>().FirstOrDefault() is { } problem)
        {
            return new PreparedRecovery(plan, serverId, problem);
        }
        if (old?.Snapshot.Replication is null && await credentials.FindAsync(topology, cancellationToken) is null)
        {
            return new PreparedRecovery(
                plan,
                serverId,
                $"{plan.OldPrimary} has no replication account and none can be read from its replicas: set MySQLReplicationUser and MySQLReplicationPassword, or ReplicationCredentialsQuery. Nothing was changed."
            );
        }

        return new PreparedRecovery(plan, serverId, "") { Desired = topology.Desired };
    }

    private async Task<string?> ReachAsync(EpochTicket ticket, InstanceKey key, CancellationToken cancellationToken)
    {
        try
        {
            await using var instance = await guard.OpenAsync(ticket, key, cancellationToken);
            return null;
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            return $"{exception.Message} Nothing was changed.";
        }
    }
}
