using Ham4Db.Agent.Protocol;
using Ham4Db.Agents;
using Ham4Db.Core.Rebuilding;

namespace Ham4Db.Functions.Work;

/// <summary>Plans a change of settings from what the hosts report now, so a repeated request skips what is done.</summary>
internal sealed class SettingsPlanner(
    Enrollment enrollment,
    ManagedMembers members,
    HostChoices choices,
    RestartChecks restarts,
    Random random
)
{
    /// <summary>The hosts of a cluster that are members of it.</summary>
    /// <exception cref="OperationException">There is no such cluster, or its setup is changing.</exception>
    public async Task<(ClusterTopology Topology, List<JoinedHost> Hosts)> FindAsync(
        string name,
        CancellationToken cancellationToken
    )
    {
        var stored = await enrollment.ReadSharedAsync(cancellationToken);
        var cluster = stored.FindCluster(name);
        if (cluster?.Accounts is null || await members.ProbeAsync(cluster.Hosts, cancellationToken) is not { } topology)
        {
            throw OperationException.NotFound(
                $"No cluster {AgentFailures.Clean(name)} was made by 'ham4db create' or 'ham4db protect'."
            );
        }

        if (cluster.Run is { State: SetupState.Running } run)
        {
            throw SetupAttempt.NotYet($"Another change of {name} is running: {run.Steps[run.Completed].Description}");
        }

        return (topology, [.. stored.HostsBeside(cluster.Hosts).Where(host => topology.Members.ContainsKey(host.Key))]);
    }

    /// <exception cref="OperationException">Ham4Db or a server refuses the settings, or a restart would not be safe.</exception>
    public async Task<SettingsChange> PlanAsync(
        string name,
        SettingsEdit edit,
        string actor,
        CancellationToken cancellationToken
    )
    {
        var (topology, hosts) = await FindAsync(name, cancellationToken);
        var primary = hosts.Find(host => host.Key == RebuildRules.WorkingPrimary(topology)?.Key)?.Name
            ?? throw SetupAttempt.NotYet($"{name} has no writable primary on a joined host.");
        var present = HostChoices.LatestOf((await choices.PreviewAsync(hosts, wanted: null, cancellationToken)).Values);
        var wanted = edit.ApplyTo(present);
        var answers = await choices.PreviewAsync(hosts, wanted, cancellationToken);
        var steps = Order(edit, wanted, primary, answers);
        if (steps.Exists(step => step.Kind != SettingsStepKind.Apply))
        {
            await restarts.PlanAsync(topology.ClusterId, actor, cancellationToken);
        }

        var running = answers[primary].Previews.DistinctBy(preview => preview.Name);
        return new()
        {
            Name = name,
            ClusterId = topology.ClusterId,
            Uid = random.NewId(),
            Actor = actor,
            Wanted = wanted,
            Former = present with { Version = wanted.Version + 1 },
            Differences = [.. edit.Describe(present, running.ToDictionary(now => now.Name, now => now.Running))],
            Steps = steps,
        };
    }

    private static List<SettingsStep> Order(
        SettingsEdit edit,
        ServerChoices wanted,
        string primary,
        Dictionary<string, SetupAnswer> answers
    )
    {
        // A server may round a value, which must not cause a restart at every later change of another setting.
        var named = answers.ToDictionary(
            answer => answer.Key,
            answer => answer.Value.Previews.Where(preview => edit.Names.Contains(preview.Name)).ToList()
        );
        var restarting = named.Keys.Where(host => named[host].Exists(preview => preview.NeedsRestart)).ToList();
        var lacking = answers
            .Keys.Where(host =>
                restarting.Contains(host) || !HostChoices.AreSame(HostChoices.Of(answers[host]), wanted)
            )
            .Order(StringComparer.Ordinal)
            .ToList();
        var replicas = lacking.FindAll(host => host != primary);
        if (named[primary].Find(preview => preview.LowersStandbyLimit) is not { } lowered)
        {
            return SettingsOrder.ReplicaFirst(replicas, lacking.Contains(primary) ? primary : null, restarting);
        }

        return named[primary].Find(preview => preview is { NeedsRestart: true, LowersStandbyLimit: false }) is { } other
            ? throw OperationException.Refused(
                $"A lower {lowered.Name} needs the primary to restart first, but a replica must try {other.Name} first. Set them in two commands."
            )
            : SettingsOrder.PrimaryFirst(replicas, primary, restarting);
    }
}
