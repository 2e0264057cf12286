using Ham4Db.Agent.Protocol;
using Ham4Db.Agents;
using Ham4Db.Core.Pausing;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Work;

/// <summary>How a cluster is taken back with the data of one host.</summary>
/// <param name="Source">That host.</param>
/// <param name="ClusterId">The cluster's ID, which it keeps.</param>
/// <param name="Pause">The pause; null if an earlier attempt has ended it, and only copies are missing.</param>
/// <param name="Setup">The steps that follow the pause.</param>
internal sealed record ResumePlan(JoinedHost Source, string ClusterId, ClusterPause? Pause, SetupPlan Setup)
{
    /// <summary>The hosts that get a copy.</summary>
    public List<JoinedHost> Others { get; } = [];

    /// <summary>The hosts that are removed instead.</summary>
    public List<JoinedHost> Dropped { get; } = [];

    public List<string> Losses { get; } = [];

    /// <summary>What a server without settings inherits from the source.</summary>
    public SharedSettings Shared { get; set; } = new();

    /// <summary>The steps before those of <see cref="Setup"/>.</summary>
    public IEnumerable<string> FirstSteps =>
        Pause is null
            ? []
            :
            [
                .. Others.Select(host => $"Let {host.Name} accept and acknowledge no commits."),
                $"Make {Source.Name} the primary, and restore Ham4Db's settings and accounts there.",
            ];
}

/// <summary>Plans <c>ham4db resume --from</c> from what the hosts report now. It needs no shared store, and changes nothing.</summary>
internal sealed class ResumePlanner(
    Enrollment enrollment,
    ManagedMembers members,
    SetupAgents agents,
    AgentPauses pauses,
    EngineRegistry engines,
    FleetStore store,
    Ham4DbOptions options
)
{
    private const uint FirstRevision = 2;

    /// <exception cref="OperationException">The request makes no sense.</exception>
    public async Task<ResumePlan> PlanAsync(
        string name,
        string source,
        IReadOnlyList<string> without,
        bool arePoweredOff,
        CancellationToken cancellationToken
    )
    {
        var settings = await enrollment.ReadAsync(cancellationToken);
        var cluster = settings.FindCluster(name);
        if (cluster?.Accounts is null || await members.ProbeAsync(cluster.Hosts, cancellationToken) is not { } topology)
        {
            throw OperationException.NotFound(
                $"No cluster {AgentFailures.Clean(name)} was made by 'ham4db create' or 'ham4db protect'."
            );
        }

        // A repeated request finds the hosts that it leaves out removed already.
        var stranger = without
            .Where(host => settings.FindHost(host) is not { RemovedAt: not null })
            .Prepend(source)
            .FirstOrDefault(host => !cluster.Hosts.Contains(host));
        if (stranger is not null || without.Contains(source))
        {
            throw OperationException.Invalid(
                stranger is null
                    ? $"{source} cannot be both the source and left out."
                    : $"{AgentFailures.Clean(stranger)} is not a host of {name}, which has {string.Join(", ", cluster.Hosts)}."
            );
        }

        var hosts = cluster.Hosts.Select(host => settings.FindHost(host)!).ToList();
        var staying = hosts.FindAll(host => !without.Contains(host.Name));
        await pauses.ReadAsync(staying.Select(host => host.Key));
        var pause = options.Pauses.Find(hosts.Select(host => host.Key));
        var plan = Begin(cluster, settings.FindHost(source)!, topology, pause);
        plan.Dropped.AddRange(hosts.Except(staying));
        plan.Others.AddRange(
            staying.Where(host => host != plan.Source && (pause is not null || !topology.Members.ContainsKey(host.Key)))
        );
        plan.Setup.Hosts.AddRange(staying.Select(host => host.Name));
        plan.Setup.Installed.RemoveAll(without.Contains);
        if (pause is not null)
        {
            var leftOut = plan.Dropped.ConvertAll(host => host.Key);
            if (ResumeRules.WhyNotLeaveOut(topology, leftOut, pause.Source, arePoweredOff) is { } reason)
            {
                plan.Setup.Refusals.Add(reason);
            }

            await CheckHostsAsync(plan, cancellationToken);
            await CompareAsync(plan, topology, cancellationToken);
        }

        if (staying.Count > 1)
        {
            await CheckSwitchesAsync(plan, cancellationToken);
        }

        AddSteps(plan, cluster);
        return plan;
    }

    // Only the reconciler lets commits wait for the new copies, and these switches stop it.
    private async Task CheckSwitchesAsync(ResumePlan plan, CancellationToken cancellationToken)
    {
        const string Refusal = "The cluster cannot become protected while automatic recoveries are disabled.";
        if ((await store.GlobalSwitch.GetAsync(cancellationToken)).AreRecoveriesDisabled)
        {
            plan.Setup.Refusals.Add($"{Refusal} Run 'ham4db recoveries enable' first.");
        }

        if ((await store.States.GetAsync(plan.ClusterId, cancellationToken)).AreRecoveriesDisabled)
        {
            plan.Setup.Refusals.Add($"{Refusal} Run 'ham4db recoveries enable --cluster {plan.Setup.Name}' first.");
        }
    }

    private static ResumePlan Begin(
        ManagedCluster cluster,
        JoinedHost source,
        ClusterTopology topology,
        ClusterPause? pause
    )
    {
        var unfinished = UnfinishedOf(cluster);
        if (pause is null && unfinished?.Source != source.Name)
        {
            throw OperationException.Refused(
                $"{cluster.Name} is not paused. To replace the data of its servers, run 'ham4db pause {cluster.Name}' first."
            );
        }

        var acknowledgers = Math.Max(pause?.Acknowledgers ?? 0, unfinished?.Acknowledgers ?? 0);
        var setup = new SetupPlan(cluster.Name, SetupAction.Add, [.. cluster.Hosts.Except([source.Name])], cluster)
        {
            IsConfirmed = true,
            DropsOtherAccounts = true,
            Resumption = new(
                source.Name,
                pause?.HoldsApplications ?? unfinished!.HoldsApplications,
                acknowledgers,
                pause?.At ?? unfinished!.PausedAt
            ),
        };
        return new(source, topology.ClusterId, pause, setup);
    }

    private static Resumption? UnfinishedOf(ManagedCluster cluster) =>
        cluster.Run.State == SetupState.Succeeded ? null : cluster.Run.Resumption;

    private static void AddSteps(ResumePlan plan, ManagedCluster cluster)
    {
        var setup = plan.Setup;
        var degraded = cluster.DataLoss is { } policy ? policy == DataLossPolicy.Prefer : cluster.Run.Degrades;
        setup.Degrades = setup.Hosts.Count == 2 && degraded;
        setup.UpdateAgents(setup.Hosts);
        foreach (var host in plan.Others)
        {
            setup.Add(SetupTaskKind.Copy, $"Copy the data to {host.Name}, and keep its old data aside.", host.Name);
            if (host == plan.Others[0] && plan.Others.Count > 1)
            {
                setup.Add(SetupTaskKind.Durability, $"Let commits wait for {host.Name}.");
            }
        }

        setup.Add(SetupTaskKind.DropAccounts, "Disable any of Ham4Db's older accounts that came with the data.");
        if (setup.Hosts.Count > 1)
        {
            setup.Add(SetupTaskKind.Durability, "Let every commit wait for a replica.");
            setup.Add(SetupTaskKind.Verify, "Verify the cluster.");
        }

        if (setup.Hosts.Count < 3)
        {
            setup.Notes.Add(
                $"With fewer than three servers, {setup.Name} is not protected. Add one with 'ham4db replica add'."
            );
        }

        if (plan.Dropped.Count > 0)
        {
            setup.Notes.Add(
                $"A host that was left out is not fenced, so keep its server stopped. It still knows Ham4Db's passwords, so run 'ham4db rotate-passwords {setup.Name}'."
            );
        }
    }

    private async Task CheckHostsAsync(ResumePlan plan, CancellationToken cancellationToken)
    {
        var refusals = plan.Setup.Refusals;
        var asked = plan.Others.Prepend(plan.Source).ToList();
        var answers = await Task.WhenAll(asked.Select(host => SurveyAsync(host, plan, cancellationToken)));
        refusals.AddRange(answers.Select(answer => answer.Refusal).OfType<string>());
        if (answers[0].Answer is not { } source)
        {
            return;
        }

        refusals.AddRange(source.Problems.Select(problem => SetupAgents.Describe(plan.Source, problem)));
        if (source.Problems.Count == 0 && (source.Shared is null || source.IsRestoring))
        {
            refusals.Add(
                source.IsRestoring
                    ? $"{plan.Source.Name} has not reached its recovery target yet. Wait for that."
                    : $"The server of {plan.Source.Name} is not running. Start it."
            );
        }

        plan.Shared = source.Shared ?? new();
        refusals.AddRange(
            asked
                .Zip(answers, (host, answer) => (Host: host, Version: answer.Answer?.Version ?? ""))
                .Where(other =>
                    other.Version.Length > 0 && source.Version.Length > 0 && other.Version != source.Version
                )
                .Select(other =>
                    $"{other.Host.Name} runs version {AgentFailures.Clean(other.Version)}, and {plan.Source.Name} runs {AgentFailures.Clean(source.Version)}. Start a server of that version there, and run 'ham4db-agent refresh'."
                )
        );
    }

    private async Task<(SetupAnswer? Answer, string? Refusal)> SurveyAsync(
        JoinedHost host,
        ResumePlan plan,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var answer = await agents.AskAsync(host, new() { Step = SetupStep.SetupSurvey }, cancellationToken);
            return answer.Revision >= FirstRevision
                ? (answer, null)
                : (null, $"The agent of {host.Name} is too old for this. Upgrade ham4db-agent there.");
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            var instead = host == plan.Source ? "" : $" If the host is gone for good, add '--without {host.Name}'.";
            return (null, $"{exception.Message.TrimEnd('.')}. Start ham4db-agent on {host.Name}.{instead}");
        }
    }

    // The source is probed last, so that it has whatever its replicas have received.
    private async Task CompareAsync(ResumePlan plan, ClusterTopology topology, CancellationToken cancellationToken)
    {
        var key = plan.Source.Key;
        var source = (await engines.For(key).ProbeAsync(key, ProbeTimeouts.Patient, cancellationToken)).Snapshot;
        var restored = await RestoredServers.FindAsync(engines, topology, plan.Pause!.Data, cancellationToken);

        // The source of an abandoned resumption may have been restored before this pause.
        var abandoned = plan.Pause.Source?.Host ?? UnfinishedOf(plan.Setup.Existing!)?.Source;
        bool IsEitherRestored(JoinedHost other) =>
            restored.Contains(key) || restored.Contains(other.Key) || other.Name == abandoned;
        plan.Losses.AddRange(
            plan.Others.Select(host =>
                topology.Members.TryGetValue(host.Key, out var member)
                    ? ResumeRules.DescribeLoss(member, source, IsEitherRestored(host))
                    : $"{host.Key} is no member at present, and loses whatever {key} lacks."
            )
        );
        plan.Losses.AddRange(
            plan.Dropped.Select(host =>
                ResumeRules.DescribeLeftOut(
                    host.Key,
                    topology.Members.GetValueOrDefault(host.Key),
                    source,
                    IsEitherRestored(host)
                )
            )
        );
        plan.Setup.Notes.AddRange(
            topology
                .Members.Keys.Where(member => !plan.Setup.Existing!.Hosts.Contains(member.Host))
                .Select(member =>
                    $"{member} has not joined, so it is forgotten and left as it is. Stop it, or add it again."
                )
        );
    }
}
