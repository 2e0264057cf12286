using System.Text.RegularExpressions;
using Ham4Db.Agent.Protocol;
using Ham4Db.Agents;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Core.Rebuilding;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Work;

/// <summary>Plans a change of the setup from what the hosts report now, so a repeated request skips what is done.</summary>
internal sealed partial class SetupPlanner(
    Enrollment enrollment,
    ManagedMembers members,
    HostSurvey survey,
    EngineRegistry engines,
    FleetStore store,
    Ham4DbOptions options
)
{
    private const uint AttachingRevision = 4;

    [GeneratedRegex("^[a-z][a-z0-9_-]{0,29}$", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex NamePattern { get; }

    /// <exception cref="OperationException">The request makes no sense.</exception>
    public async Task<SetupPlan> PlanAsync(
        string name,
        SetupAction action,
        IReadOnlyList<string> named,
        ShortfallPolicy? whenTooFew,
        bool isConfirmed,
        bool attaches,
        CancellationToken cancellationToken
    )
    {
        if (!NamePattern.IsMatch(name) || name.EndsWith('\n'))
        {
            throw OperationException.Invalid(
                "A cluster's name has up to 30 lowercase letters, digits, '-' and '_', and begins with a letter."
            );
        }

        var existing = (await enrollment.ReadSharedAsync(cancellationToken)).FindCluster(name);
        var topology = await members.ProbeAsync(existing?.Hosts ?? [], cancellationToken);
        if (
            action is not (SetupAction.Create or SetupAction.Protect)
            && (existing?.Accounts is null || topology is null)
        )
        {
            throw OperationException.NotFound($"No cluster {name} was made by 'ham4db create' or 'ham4db protect'.");
        }

        var plan = new SetupPlan(name, action, named, existing)
        {
            IsConfirmed = isConfirmed && action == SetupAction.Add,
            Attaches = attaches,
        };
        switch (action)
        {
            case SetupAction.Create or SetupAction.Add:
                await PlanCopiesAsync(plan, topology, cancellationToken);
                PlanProtection(plan, whenTooFew);
                plan.Notes.AddRange(DescribeFailed(plan, topology));
                break;
            case SetupAction.Protect:
                await PlanProtectAsync(plan, cancellationToken);
                PlanProtection(plan, whenTooFew);
                break;
            case SetupAction.Remove:
                PlanRemoval(plan, topology!);
                break;
            default:
                plan.Hosts.AddRange(existing!.Hosts);
                PlanRotation(plan, topology!, leaving: "");
                break;
        }

        return plan;
    }

    private static IEnumerable<string> WhyNotAdd(
        SetupPlan plan,
        string host,
        SetupAnswer answer,
        bool isFirst,
        bool isMonitored,
        bool isPostgreSql
    )
    {
        if (isMonitored || (isFirst && answer.IsReplica))
        {
            yield return $"{host} replicates or is monitored already. Use 'ham4db protect' for an existing cluster.";
        }
        else if (plan.Attaches)
        {
            if (answer.Revision < AttachingRevision)
            {
                yield return $"The agent of {host} is too old to keep its data. Upgrade it.";
            }
            else if (!answer.IsReplica && (isPostgreSql || !answer.HoldsData))
            {
                yield return $"{host} is no replica with the cluster's data, so it needs a copy. Use --confirm instead of --attach.";
            }
        }
        else if (!isFirst && (answer.HoldsData || answer.IsReplica) && !plan.IsConfirmed)
        {
            var advice =
                plan.Action == SetupAction.Add
                    ? "Add --attach if that is this cluster's data, or --confirm to replace it with a copy."
                    : "Only the first host of a new cluster can hold data. Use 'ham4db protect' for an existing cluster.";
            yield return $"{host} holds data. {advice}";
        }
    }

    private static void PlanReplica(SetupPlan plan, string host)
    {
        if (plan.Attaches)
        {
            // A standby's agent needs the replication account before it can configure the source.
            plan.UpdateAgents([host]);
            plan.Add(SetupTaskKind.Install, $"Configure {host} under its own name, and restart it if necessary.", host);
            plan.Add(SetupTaskKind.Copy, $"Let {host} replicate with the data that it has.", host);
            return;
        }

        plan.Add(SetupTaskKind.Install, $"Configure {host}, with the primary's limits and SQL behavior.", host);
        plan.UpdateAgents([host]);
        plan.Add(SetupTaskKind.Copy, $"Copy the data to {host}, and let it replicate.", host);
    }

    // When a clone connects with its original's server_id, the original's receiver stops, and MariaDB shows no error.
    private static void PlanOriginal(SetupPlan plan, string clone, SetupAnswer answer, ClusterTopology? topology)
    {
        var original = topology?.Members.Values.FirstOrDefault(member =>
            member is { IsLastCheckValid: true, Snapshot: { IsReplica: true, ServerNumber: > 0 } }
            && member.Snapshot.ServerNumber == answer.ServerNumber
            && plan.Hosts.Contains(member.Key.Host)
        );
        if (original?.Key.Host is { } host)
        {
            plan.Add(
                SetupTaskKind.Open,
                $"Start replication on {host}, which its clone {clone} may have stopped.",
                host
            );
        }
    }

    private static IEnumerable<string> DescribeFailed(SetupPlan plan, ClusterTopology? topology) =>
        (topology?.Members.Values ?? [])
            .Where(member => !member.IsLastCheckValid && !plan.Named.Contains(member.Key.Host))
            .Select(member =>
                $"{member.Key} does not respond. {plan.Name} is not protected until it returns, or you run 'ham4db hosts remove {member.Key.Host}'."
            );

    private static void PlanProtection(SetupPlan plan, ShortfallPolicy? whenTooFew)
    {
        var isPair = plan.Hosts.Count == 2;
        var degraded = plan.Existing?.DataLoss is null or DataLossPolicy.Prefer;
        plan.Degrades = isPair && (whenTooFew is null ? degraded : whenTooFew == ShortfallPolicy.Degrade);
        if (plan.Hosts.Count < 2)
        {
            plan.Refusals.Add("A cluster needs at least two hosts, and three to be protected.");
        }
        else if (!isPair && whenTooFew == ShortfallPolicy.Degrade)
        {
            plan.Refusals.Add("A protected cluster never degrades. Leave out --when-too-few.");
        }
        else if (isPair)
        {
            plan.Notes.Add(
                plan.Degrades
                    ? "Two servers cannot be protected. While one is down, the other commits alone, and loses those commits if it fails too. With --when-too-few block, commits wait instead."
                    : "Two servers cannot be protected. While one is down, commits wait for it. With --when-too-few degrade, the other commits alone instead."
            );
        }

        plan.Add(SetupTaskKind.Durability, "Let every commit wait for a replica.");
        plan.Add(SetupTaskKind.Verify, isPair ? "Verify the cluster." : "Verify that the cluster is protected.");
    }

    private static void PlanRotation(SetupPlan plan, ClusterTopology topology, string leaving)
    {
        var staying = plan
            .Hosts.Where(host => host != leaving && topology.Members.Keys.Any(key => key.Host == host))
            .ToList();
        if (leaving.Length == 0)
        {
            plan.Refusals.AddRange(
                topology
                    .Members.Values.Where(member => !member.IsLastCheckValid)
                    .Select(member =>
                        $"{member.Key} does not respond, and would miss the new passwords. Start it, or run 'ham4db hosts remove {member.Key.Host}'."
                    )
            );
        }

        // An interrupted rotation may have left the accounts of the other set in use.
        plan.Add(SetupTaskKind.DropAccounts, "Disable the accounts that an earlier rotation has left.");
        plan.Add(SetupTaskKind.AddAccounts, "Create accounts with new passwords.");
        plan.Add(SetupTaskKind.AwaitAccounts, "Wait until every server has them.");
        plan.UpdateAgents(staying);
        plan.Add(SetupTaskKind.SwapAccounts, "Let the managers, agents and replicas use the new accounts.");
        plan.Add(SetupTaskKind.DropAccounts, "Disable the old accounts.");
    }

    private static void PlanRemoval(SetupPlan plan, ClusterTopology topology)
    {
        if (plan.Named is not [var host])
        {
            throw OperationException.Invalid("Name exactly one host to remove.");
        }

        var isResumed = plan.Existing!.Run is { Action: SetupAction.Remove, Named: [var earlier] } && earlier == host;
        if (!plan.Existing.Hosts.Contains(host) && !isResumed)
        {
            throw OperationException.NotFound($"{AgentFailures.Clean(host)} is not a host of {plan.Name}.");
        }

        plan.Hosts.AddRange(plan.Existing.Hosts);
        foreach (var key in topology.Members.Keys.Where(key => key.Host == host))
        {
            plan.Refusals.AddRange(RebuildRules.WhyNeeded(topology, key));
        }

        if (topology.Primary?.Key.Host == host)
        {
            plan.Refusals.Add($"Run 'ham4db switchover {plan.Name}' first.");
        }

        if (plan.Hosts.Count(other => other != host) < 3)
        {
            plan.Notes.Add(
                $"With fewer than three servers, {plan.Name} is not protected. Add one with 'ham4db replica add'."
            );
        }

        if (
            topology.Members.Values.Any(member =>
                member is { Key.Engine: DatabaseEngine.PostgreSql, IsLastCheckValid: false } && member.Key.Host == host
            )
        )
        {
            plan.Notes.Add(
                $"{host} does not respond, so its replication slot is unknown. If it has one, drop it afterward, because it retains WAL until the disk is full."
            );
        }

        plan.Add(SetupTaskKind.Leave, $"Detach {host}, and revoke its certificate and token. It keeps its data.", host);
        PlanRotation(plan, topology, host);
    }

    private async Task PlanCopiesAsync(SetupPlan plan, ClusterTopology? topology, CancellationToken cancellationToken)
    {
        var present = (plan.Existing?.Hosts ?? [])
            .Where(host => topology?.Members.Keys.Any(key => key.Host == host) == true)
            .ToList();
        plan.Hosts.AddRange(present.Union(plan.Named));
        var added = plan.Hosts.Except(present).ToList();
        var first = topology is null ? added.FirstOrDefault() : null;
        var copies = added.Where(host => host != first).ToList();
        await EnsureNameIsFreeAsync(plan, topology?.ClusterId, cancellationToken);
        var answers = await survey.RunAsync(plan, added, cancellationToken);
        if (plan.Refusals.Count > 0 || plan.Hosts.Count == 0)
        {
            return;
        }

        var directory = await store.Directory.GetAsync(cancellationToken);
        var primary = answers.GetValueOrDefault(first ?? topology?.Primary?.Key.Host ?? "");
        foreach (var host in added)
        {
            var key = options.Stored.FindHost(host)!.Key;
            var isPostgreSql = key.Engine == DatabaseEngine.PostgreSql;
            plan.Refusals.AddRange(
                WhyNotAdd(plan, host, answers[host], isFirst: host == first, directory.Contains(key), isPostgreSql)
            );
            var unequal = answers[host]
                .Shared?.Fixed.Where(setting =>
                    primary?.Shared?.Fixed.GetValueOrDefault(setting.Key, setting.Value) is { } other
                    && other != setting.Value
                )
                ?? [];
            plan.Refusals.AddRange(
                unequal.Select(setting =>
                    SetupAgents.Describe(
                        options.Stored.FindHost(host)!,
                        $"{setting.Key} is {setting.Value}, and {primary!.Shared.Fixed[setting.Key]} on the primary. Initialize the server with that value."
                    )
                )
            );
        }

        plan.Installed.AddRange(added.Except(plan.Installed));
        if (first is not null)
        {
            plan.UsesTls = true;
            if (plan.Existing is not { Accounts: not null, Hosts: [var earlier, ..] } || earlier != first)
            {
                plan.Add(
                    SetupTaskKind.AddAccounts,
                    $"Create Ham4Db's accounts on {first}, with generated passwords.",
                    first
                );
                plan.Add(SetupTaskKind.SwapAccounts, "Use those accounts.");
            }

            plan.Add(
                SetupTaskKind.Install,
                $"Configure and restart {first}: {HostSurvey.Changes(answers[first])}.",
                first
            );
            plan.UpdateAgents([first]);
        }

        if (plan.Existing?.DataLoss is null)
        {
            plan.Add(SetupTaskKind.Discover, $"Monitor the cluster as {plan.Name}.", plan.Hosts[0]);
            plan.Add(SetupTaskKind.Open, "Make the primary writable.");
        }

        foreach (var host in copies)
        {
            PlanReplica(plan, host);
            PlanOriginal(plan, host, answers[host], topology);
        }

        if (copies.Count > 0 && primary is { HoldsData: true })
        {
            plan.Notes.Add(
                $"Memory sizes, plugins and other tuning in the primary's own files are not copied. Give them to every server with 'ham4db set {plan.Name} NAME=VALUE'."
            );
        }

        if (copies.Count > 0 && plan.Existing is { } routed && routed.AllRouters().Any())
        {
            var kind = routed.Routers.Count > 0 ? "--haproxy" : "--pgbouncer";
            plan.Notes.Add(
                $"Repeat 'ham4db router add {plan.Name} {kind}' on each router, so that it lists the new server."
            );
        }
    }

    private async Task PlanProtectAsync(SetupPlan plan, CancellationToken cancellationToken)
    {
        var clusters = await store.Clusters.ListAsync(cancellationToken);
        var directory = await store.Directory.GetAsync(cancellationToken);
        var clusterId = clusters.FirstOrDefault(cluster => cluster.Alias == plan.Name)?.ClusterId;
        var monitored = directory
            .Where(entry => entry.ClusterId == clusterId)
            .Select(entry => entry.Key.Host.ToLowerInvariant());
        plan.Hosts.AddRange(
            plan.Named.Union(monitored).Union(plan.Existing?.DataLoss is null ? [] : plan.Existing.Hosts)
        );
        if (plan.Hosts.Count == 0)
        {
            throw OperationException.NotFound($"No cluster is called {plan.Name}. Name its hosts too.");
        }

        var answers = await survey.RunAsync(plan, installs: [], cancellationToken);
        if (plan.Refusals.Count > 0)
        {
            return;
        }

        if (plan.Hosts.FindAll(host => !answers[host].IsReplica) is not [var primary] || !answers[primary].IsWritable)
        {
            var roots = plan.Hosts.FindAll(host => !answers[host].IsReplica).DefaultIfEmpty("none");
            plan.Refusals.Add(
                $"These hosts are not one writable primary and its replicas. Hosts without a source: {string.Join(", ", roots)}. Leave out a former primary, and add it afterward. For a new cluster, use 'ham4db create'."
            );
            return;
        }

        var obstacles = new AdoptionObstacles(answers, primary);
        var sourceNames = await survey.FindSourceNamesAsync(answers, cancellationToken);
        var administrators = options.AdministratorAccounts.Concat(ClusterAccounts.PrivilegedNames);
        plan.Refusals.AddRange(obstacles.Find(administrators, plan.Hosts.Concat(sourceNames.Keys)));
        plan.Refusals.AddRange(plan.Existing?.DataLoss is null ? obstacles.FindDiverged() : []);
        plan.Notes.AddRange(obstacles.FindDifferences());
        if (answers.Values.Any(answer => answer is { ServerUuid.Length: > 0, GtidStage: not GtidStage.On }))
        {
            plan.Add(SetupTaskKind.EnableGtid, "Enable GTIDs on every server, without a restart.", primary);
        }

        // A new store does not know what 'ham4db create' has done.
        plan.Installed.AddRange(plan.Hosts.Where(host => answers[host].IsInstalled).Except(plan.Installed).ToList());
        plan.UsesTls |= answers.Values.All(answer => answer.IsInstalled);
        foreach (var host in plan.Hosts)
        {
            var action = HostSurvey.RestartsFirst(answers[host]) ? "Configure and restart" : "Configure";
            plan.Add(SetupTaskKind.Configure, $"{action} {host}: {HostSurvey.Changes(answers[host])}.", host);
        }

        // The managers never log in to openGauss, and its standbys choose their own source.
        var engine = options.Stored.FindHost(primary)!.Key.Engine;
        if (engine != DatabaseEngine.OpenGauss)
        {
            await PlanAccountsAsync(plan, primary, answers[primary], cancellationToken);
            plan.UpdateAgents(plan.Hosts);
        }

        plan.Add(SetupTaskKind.Discover, $"Monitor the cluster as {plan.Name}.");
        if (engine != DatabaseEngine.OpenGauss)
        {
            plan.Add(
                SetupTaskKind.EnableGtid,
                engine == DatabaseEngine.PostgreSql
                    ? "Let at least two standbys stream directly from the primary."
                    : "Let every replica be read-only and use GTIDs, and at least two replicate directly from the primary."
            );
        }

        if (plan.DropsOtherAccounts)
        {
            plan.Add(SetupTaskKind.DropAccounts, "Disable the accounts whose passwords the managers had lost.");
        }

        if (answers.Values.Any(answer => answer.NeedsRestart))
        {
            plan.Add(
                SetupTaskKind.Restart,
                "Restart the servers one at a time. A switchover precedes the primary's restart."
            );
            plan.Notes.Add(SetupPlan.PrimaryChanges);
        }
    }

    // After a restore or a loss of the store, the agents and replicas keep their accounts until the other set works.
    private async Task PlanAccountsAsync(
        SetupPlan plan,
        string primary,
        SetupAnswer answer,
        CancellationToken cancellationToken
    )
    {
        plan.DropsOtherAccounts = plan.Existing?.Run is { DropsOtherAccounts: true, State: not SetupState.Succeeded };
        if (plan.Existing?.Accounts is not null && !await IsRefusedAsync(primary, cancellationToken))
        {
            return;
        }

        if (ClusterAccounts.Beside(answer.AgentAccount) is { } unused)
        {
            plan.NewAccounts = unused.Encrypt(enrollment.Keys.Secrets);
            plan.DropsOtherAccounts = true;
        }

        plan.Add(
            SetupTaskKind.AddAccounts,
            $"Create Ham4Db's accounts on {primary}, with generated passwords.",
            primary
        );
        plan.Add(SetupTaskKind.AwaitAccounts, "Wait until every server has them.");
        plan.Add(SetupTaskKind.SwapAccounts, "Use those accounts.");
    }

    private async Task<bool> IsRefusedAsync(string host, CancellationToken cancellationToken)
    {
        var key = options.Stored.FindHost(host)!.Key;
        var probe = await engines.For(key).ProbeAsync(key, ProbeTimeouts.Patient, cancellationToken);
        return probe.Failure?.Kind == ProbeFailureKind.AccessDenied;
    }

    private async Task EnsureNameIsFreeAsync(SetupPlan plan, string? ownId, CancellationToken cancellationToken)
    {
        var clusters = await store.Clusters.ListAsync(cancellationToken);
        if (clusters.Any(cluster => cluster.Alias == plan.Name && cluster.ClusterId != ownId))
        {
            plan.Refusals.Add($"Another cluster is called {plan.Name}.");
        }
    }
}
