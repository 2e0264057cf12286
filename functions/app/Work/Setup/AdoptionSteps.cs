using Ham4Db.Agent.Protocol;

namespace Ham4Db.Functions.Work;

/// <summary>The steps that give a cluster that was built by hand the replication of a protected one, while it runs.</summary>
internal sealed class AdoptionSteps(SetupAgents agents, ClusterSteps clusters)
{
    // One of them is left to acknowledge commits after a failover.
    private const int FewestDirectReplicas = 2;

    /// <summary>Takes every MySQL server through each stage before any takes the next, the primary last.</summary>
    public async Task EnableGtidModeAsync(SetupAttempt attempt)
    {
        var hosts = attempt.Hosts.OrderBy(host => host.Name == attempt.Step.Host).ToList();
        var awaited = "";
        foreach (var stage in Enum.GetValues<GtidStage>().Skip(1))
        {
            foreach (var host in hosts)
            {
                var isPrimary = host == hosts[^1];
                var request = new SetupRequest
                {
                    Step = SetupStep.SetupEnableGtids,
                    GtidStage = stage,
                    AwaitedGtids = awaited,
                    Confirmed = isPrimary,
                };
                var answer = await agents.AskAsync(host, request, attempt.Cancellation);
                if (answer.Problems is [var problem, ..])
                {
                    throw SetupAttempt.NotYet(SetupAgents.Describe(host, problem));
                }

                awaited = isPrimary ? answer.LoggedGtids : awaited;
            }
        }
    }

    /// <summary>Makes one change after another, each from fresh probes.</summary>
    public async Task AlignReplicasAsync(SetupAttempt attempt)
    {
        HashSet<(string, InstanceKey, InstanceKey?)> done = [];
        while (FindNext(await clusters.ProbeAsync(attempt)) is var (kind, replica, target))
        {
            if (!done.Add((kind, replica, target)))
            {
                throw SetupAttempt.NotYet($"The operation {kind} has had no effect on {replica} yet.");
            }

            await clusters.OperateAsync(attempt, kind, replica, target);
        }
    }

    private static (string Kind, InstanceKey Replica, InstanceKey? Target)? FindNext(ClusterTopology topology)
    {
        var primary = topology.Primary?.Key ?? throw SetupAttempt.NotYet("The cluster has no reachable primary.");
        var replicas = topology
            .Members.Values.Where(member => member is { IsLastCheckValid: true, Snapshot.Replication: not null })
            .OrderBy(member => member.Key)
            .ToList();
        foreach (var replica in replicas.Where(replica => replica.Key.Engine == DatabaseEngine.MySql))
        {
            var source = topology.SourceOf(replica.Key)?.Key;
            var kind = replica.Snapshot switch
            {
                { IsReadOnly: false } => "set-read-only",
                { Replication.Source: var named } when source is { } known && !IsSame(named, known) => "repoint",
                { Replication.UsesGtid: false } => "enable-gtid",
                _ => null,
            };
            if (kind is not null)
            {
                return (kind, replica.Key, kind == "repoint" ? source : null);
            }
        }

        var indirect = replicas.FindAll(replica => topology.SourceOf(replica.Key)?.Key != primary);
        return replicas.Count - indirect.Count < FewestDirectReplicas && indirect is [var first, ..]
            ? ("relocate", first.Key, primary)
            : null;
    }

    private static bool IsSame(InstanceKey named, InstanceKey known) =>
        named.Host.Equals(known.Host, StringComparison.OrdinalIgnoreCase);
}
