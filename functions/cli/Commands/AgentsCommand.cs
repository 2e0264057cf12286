using System.CommandLine;
using Ham4Db.Cli.Client;
using Ham4Db.Cli.Rendering;

namespace Ham4Db.Cli.Commands;

/// <summary><c>agents</c>: the registered agents.</summary>
internal static class AgentsCommand
{
    public static Command Create(CliEnvironment environment)
    {
        var cluster = ClusterArgument.Create("Show this cluster only.", isOptional: true);
        return ClientCommand.Create(
            "agents",
            "Show each agent's server, state, self-fencing and warnings.",
            environment,
            [
                cluster,
                ForgetPartCommand.Create("agent", "Its address and port, as 'ham4db agents' shows them.", environment),
            ],
            async (run, cancellationToken) =>
            {
                var query = run.Parsed.GetValue(cluster) is { } hint ? "?cluster=" + Uri.EscapeDataString(hint) : "";
                var answer = await run.Api.GetAsync(ApiClient.Path("v2", "agents") + query, cancellationToken);
                await run.ShowAsync(answer, _ => AgentsView.Show(run.Screen, answer.Read<List<AgentModel>>()));
            }
        );
    }
}
