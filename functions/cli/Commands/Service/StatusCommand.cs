using System.CommandLine;
using Ham4Db.Cli.Client;
using Ham4Db.Cli.Rendering;

namespace Ham4Db.Cli.Commands;

/// <summary><c>status</c>, and <c>ham4db</c> alone: how things are.</summary>
internal static class StatusCommand
{
    public const string Name = "status";

    public static Command Create(CliEnvironment environment)
    {
        var cluster = ClusterArgument.Create("The cluster; all clusters if omitted.", isOptional: true);
        return ClientCommand.Create(
            Name,
            "Show what needs attention, and what to run next. The default command.",
            environment,
            [cluster],
            (run, cancellationToken) =>
                run.Parsed.GetValue(cluster) is { } named
                    ? ShowClusterAsync(run, named, cancellationToken)
                    : ShowFleetAsync(run, cancellationToken)
        );
    }

    private static async Task ShowClusterAsync(CommandRun run, string name, CancellationToken cancellationToken) =>
        await run.ShowAsync(await run.Api.GetAsync(ApiClient.Path("v2", "clusters", name), cancellationToken), answer =>
            StatusView.ShowCluster(run.Screen, answer.Read<ClusterDetailModel>().Cluster, name)
        );

    private static async Task ShowFleetAsync(CommandRun run, CancellationToken cancellationToken)
    {
        var answer = await run.Api.GetAsync(ApiClient.Path("v2", "clusters"), cancellationToken);
        if (run.AsJson)
        {
            await run.Environment.Output.WriteLineAsync(answer.Text, CancellationToken.None);
            return;
        }

        var clusters = answer.Read<List<ClusterModel>>();
        StatusView.ShowClusters(run.Screen, clusters);
        var open = await run.Api.GetAsync(
            ApiClient.Path("v2", "recoveries") + $"?unacknowledged=true&size={StatusView.Most + 1}",
            cancellationToken
        );
        StatusView.ShowRecoveries(run.Screen, open.Read<List<RecoveryModel>>());
        StatusView.ShowSeeds(
            run.Screen,
            await run.ReadOptionalAsync<FailedSeedModel>("failed-seeds", cancellationToken)
        );
        AgentsView.ShowUnmatched(run.Screen, await run.ReadOptionalAsync<AgentModel>("agents", cancellationToken));
        StatusView.ShowProtection(run.Screen, clusters);
    }
}
