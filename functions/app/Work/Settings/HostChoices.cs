using Ham4Db.Agent.Protocol;
using Ham4Db.Core.Ports;

namespace Ham4Db.Functions.Work;

/// <summary>Reads, validates and replaces the chosen settings on a cluster's hosts, which keep them.</summary>
internal sealed class HostChoices(SetupAgents agents)
{
    /// <summary>The settings of the host with the highest version. Another one has missed a change.</summary>
    public static ServerChoices LatestOf(IEnumerable<SetupAnswer> answers) =>
        answers.Select(Of).MaxBy(choices => choices.Version)!;

    public static ServerChoices Of(SetupAnswer answer)
    {
        var chosen = answer.Shared?.Chosen ?? new();
        return new((long)chosen.Version, new Dictionary<string, string>(chosen.Values), [.. chosen.AccessRules]);
    }

    public static bool AreSame(ServerChoices one, ServerChoices other) =>
        one.Values.Count == other.Values.Count
        && !one.Values.Except(other.Values).Any()
        && one.AccessRules.SequenceEqual(other.AccessRules);

    /// <param name="hosts">The hosts.</param>
    /// <param name="wanted">The settings to validate; null to describe each host's own.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="OperationException">A host does not respond, or refuses the settings.</exception>
    public async Task<Dictionary<string, SetupAnswer>> PreviewAsync(
        IReadOnlyList<JoinedHost> hosts,
        ServerChoices? wanted,
        CancellationToken cancellationToken
    )
    {
        var request = new SetupRequest { Step = SetupStep.SetupPreviewSettings, Chosen = ToMessage(wanted) };
        var answers = await Task.WhenAll(hosts.Select(AskAsync));
        return hosts.Select(host => host.Name).Zip(answers).ToDictionary();

        async Task<SetupAnswer> AskAsync(JoinedHost host)
        {
            try
            {
                return await agents.ChangeAsync(host, request, cancellationToken);
            }
            catch (InstanceUnreachableException exception)
            {
                throw SetupAttempt.NotYet(
                    $"{exception.Message} Every host must be up, because it would miss the change. If {host.Name} is gone for good, run 'ham4db hosts remove {host.Name}'."
                );
            }
        }
    }

    /// <exception cref="InstanceUnreachableException">The agent has not answered, and may have applied them.</exception>
    /// <exception cref="OperationException">The host has refused them.</exception>
    public Task ApplyAsync(JoinedHost host, ServerChoices choices, CancellationToken cancellationToken) =>
        agents.ChangeAsync(
            host,
            new() { Step = SetupStep.SetupApplySettings, Chosen = ToMessage(choices) },
            cancellationToken
        );

    private static ChosenSettings? ToMessage(ServerChoices? choices) =>
        choices is null
            ? null
            : new()
            {
                Version = (ulong)choices.Version,
                Values = { choices.Values.ToDictionary() },
                AccessRules = { choices.AccessRules },
            };
}
