using System.CommandLine;
using Ham4Db.Cli.Client;
using Ham4Db.Cli.Rendering;
using Ham4Db.Cli.Snapshots;

namespace Ham4Db.Cli.Commands;

/// <summary><c>analysis</c>: what is wrong.</summary>
internal static class AnalysisCommand
{
    public static Command Create(CliEnvironment environment, SnapshotAnswer? fromSnapshot)
    {
        var cluster = ClusterArgument.Create("Show only this cluster.", isOptional: true);
        var snapshot = SnapshotOption.Create();
        return ClientCommand.Create(
            "analysis",
            "Show findings and warnings about the topology.",
            environment,
            fromSnapshot is null ? [cluster] : [cluster, snapshot],
            async (run, cancellationToken) =>
            {
                if (fromSnapshot is not null && run.Parsed.GetValue(snapshot) is { } file)
                {
                    var told = await fromSnapshot(file, run.Parsed.GetValue(cluster), cancellationToken);
                    await run.ShowAsync(told, answer =>
                        AnalysisView.Show(
                            run.Screen,
                            [.. answer.Read<List<ListedFindingModel>>().Select(f => f.Finding.ToAnalysis())]
                        )
                    );
                    return;
                }

                string[] hint = run.Parsed.GetValue(cluster) is { } given ? [given] : [];
                await run.ShowAsync(
                    await run.Api.GetAsync(ApiClient.Path(["replication-analysis", .. hint]), cancellationToken),
                    answer => AnalysisView.Show(run.Screen, answer.Read<List<AnalysisModel>>())
                );
                if (run.AsJson)
                {
                    return;
                }
                var instances = await run.Api.GetAsync(
                    ApiClient.Path("v2", "instances")
                        + (hint is [var one] ? "?cluster=" + Uri.EscapeDataString(one) : ""),
                    cancellationToken
                );
                RisksView.Show(
                    run.Screen,
                    instances
                        .Read<List<RiskyInstanceModel>>()
                        .SelectMany(i => (i.Snapshot.Risks ?? []).Select(risk => new InstanceRiskModel(i.Key, risk)))
                );
            }
        );
    }
}
