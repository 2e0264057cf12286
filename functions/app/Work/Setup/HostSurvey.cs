using Ham4Db.Agent.Protocol;
using Ham4Db.Agents;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Work;

/// <summary>Asks the hosts of a plan what they run, and refuses the plan if they cannot form a cluster.</summary>
internal sealed class HostSurvey(SetupAgents agents, PortSurvey ports, INameService names, Ham4DbOptions options)
{
    public static string Changes(SetupAnswer answer) =>
        answer.Changes.Count == 0
            ? "its running settings stay as they are"
            : string.Join(", ", answer.Changes.Select(AgentFailures.Clean));

    /// <summary>A rolling restart needs a replica that could be promoted, so one that could not cannot wait for it.</summary>
    /// <remarks>An older agent does not say so itself.</remarks>
    public static bool RestartsFirst(SetupAnswer answer) =>
        answer.RestartsFirst
        || (answer.IsReplica && answer.Changes.Any(change => change is "log_bin=ON" or "log_slave_updates=ON"));

    /// <summary>Whether commits may wait for standbys by their present names, which must then stay.</summary>
    public static bool KeepsNames(IEnumerable<SetupAnswer> answers) =>
        answers.Any(answer => answer.CommitsWait || answer.Problems.Count > 0);

    /// <param name="plan">Gets the refusals.</param>
    /// <param name="installs">The hosts that are to get their address, identity and TLS.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>The answer of each host, unless the plan is refused.</returns>
    public async Task<Dictionary<string, SetupAnswer>> RunAsync(
        SetupPlan plan,
        IReadOnlyList<string> installs,
        CancellationToken cancellationToken
    )
    {
        plan.Refusals.AddRange(plan.Hosts.Select(name => WhyUnusable(name, plan)).OfType<string>());
        if (plan.Refusals.Count > 0)
        {
            return [];
        }

        var hosts = plan.Hosts.ConvertAll(name => options.Stored.FindHost(name)!);
        if (hosts.DistinctBy(host => host.Product).Count() > 1)
        {
            plan.Refusals.Add(
                $"The hosts run different products: {string.Join(", ", hosts.Select(host => $"{host.Name} runs {host.Product}"))}."
            );
            return [];
        }

        // A member that is down must not keep a replacement from being added.
        var needed = plan.Action == SetupAction.Protect ? plan.Hosts : installs;
        var asked = await AskAllAsync(keepsNames: false);
        if (plan.Action == SetupAction.Protect && KeepsNames(asked))
        {
            asked = await AskAllAsync(keepsNames: true);
        }

        var answers = plan.Hosts.Zip(asked).ToDictionary();
        plan.Refusals.AddRange(
            hosts
                .Where(host => needed.Contains(host.Name))
                .SelectMany(host => answers[host.Name].Problems, SetupAgents.Describe)
        );
        if (plan.Refusals.Count > 0)
        {
            return [];
        }

        var running = hosts.FindAll(host => answers[host.Name].Problems.Count == 0);
        if (running.DistinctBy(host => answers[host.Name].Version).Count() > 1)
        {
            var versions = running.Select(host =>
                $"{host.Name} runs {AgentFailures.Clean(answers[host.Name].Version)}"
            );
            plan.Refusals.Add($"The servers need the same major version: {string.Join(", ", versions)}.");
        }

        plan.Refusals.AddRange(await ports.FindClosedAsync(running, cancellationToken));
        return answers;

        Task<SetupAnswer[]> AskAllAsync(bool keepsNames) =>
            Task.WhenAll(
                hosts.Select(host =>
                    AskAsync(
                        host,
                        new()
                        {
                            Step = SetupStep.SetupSurvey,
                            Installs = installs.Contains(host.Name) || plan.Installed.Contains(host.Name),
                            KeepsName = keepsNames,
                        },
                        cancellationToken
                    )
                )
            );
    }

    /// <summary>Asks hosts that are known to be usable.</summary>
    /// <exception cref="InstanceUnreachableException">An agent has not answered.</exception>
    public async Task<Dictionary<string, SetupAnswer>> AskAsync(
        IEnumerable<JoinedHost> hosts,
        CancellationToken cancellationToken
    )
    {
        var asked = hosts.ToDictionary(
            host => host.Name,
            host => agents.AskAsync(host, new() { Step = SetupStep.SetupSurvey }, cancellationToken)
        );
        return asked.Keys.Zip(await Task.WhenAll(asked.Values)).ToDictionary();
    }

    /// <inheritdoc cref="SourceNames.FindAsync"/>
    public Task<Dictionary<string, string>> FindSourceNamesAsync(
        Dictionary<string, SetupAnswer> answers,
        CancellationToken cancellationToken
    ) =>
        SourceNames.FindAsync(
            names,
            [.. answers.Keys],
            answers.Values.SelectMany(answer => answer.Sources),
            cancellationToken
        );

    private string? WhyUnusable(string name, SetupPlan plan) =>
        options.Stored.FindHost(name) switch
        {
            null or { RemovedAt: not null } =>
                $"{AgentFailures.Clean(name)} has not joined. Run 'ham4db-agent join' there; 'ham4db hosts' lists the hosts that have.",
            { Product: "opengauss" } when plan.Action != SetupAction.Protect =>
                $"{name} runs openGauss, whose replication must be set up manually. Then run 'ham4db protect'.",
            _ when options.Stored.ClusterOf(name) is { } other && other.Name != plan.Name =>
                $"{name} is in the cluster {other.Name}.",
            _ => null,
        };

    private async Task<SetupAnswer> AskAsync(JoinedHost host, SetupRequest request, CancellationToken cancellationToken)
    {
        try
        {
            return await agents.AskAsync(host, request, cancellationToken);
        }
        catch (InstanceUnreachableException exception)
        {
            var advice =
                $"Check that ham4db-agent runs there, that port {HostJoining.AgentPort} is open to the managers, and that the name {host.Name} leads to the host that joined with it.";
            return new() { Problems = { $"{exception.Message.TrimEnd('.')}. {advice}" } };
        }
    }
}
