using System.CommandLine;
using Ham4Db.Cli.Client;
using Ham4Db.Cli.Rendering;

namespace Ham4Db.Cli.Commands;

/// <summary><c>status</c>, and <c>ham4db</c> alone: how things are.</summary>
internal static class StatusCommand
{
    public const string Name = "status";

    public static Command Create(CliEnvironment environment) =>
        ClientCommand.Create(
            Name,
            "Show what needs attention, and what to run next. The default command.",
            environment,
            [],
            async (run, cancellationToken) =>
            {
                await run.ShowAsync(
                    await run.Api.GetAsync(ApiClient.Path("v2", "clusters"), cancellationToken),
                    answer => StatusView.ShowClusters(run.Screen, answer.Read<List<ClusterModel>>())
                );
                if (run.AsJson)
                {
                    return;
                }
                var open = await run.Api.GetAsync(
                    ApiClient.Path("v2", "recoveries") + $"?unacknowledged=true&size={StatusView.Most + 1}",
                    cancellationToken
                );
                StatusView.ShowRecoveries(run.Screen, open.Read<List<RecoveryModel>>());
                StatusView.ShowSeeds(
                    run.Screen,
                    await run.ReadOptionalAsync<FailedSeedModel>("failed-seeds", cancellationToken)
                );
                AgentsView.ShowUnmatched(
                    run.Screen,
                    await run.ReadOptionalAsync<AgentModel>("agents", cancellationToken)
                );
            }
        );
}
