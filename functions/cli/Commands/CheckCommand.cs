using System.CommandLine;
using Ham4Db.Cli.Client;
using Ham4Db.Cli.Rendering;

namespace Ham4Db.Cli.Commands;

/// <summary><c>check</c>: whether a failover would work now, and what it would lose.</summary>
internal static class CheckCommand
{
    // A manager that has just taken a cluster over, as after a join or an upgrade, needs a few seconds to inspect it.
    private static readonly TimeSpan InspectionPatience = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan AskEvery = TimeSpan.FromSeconds(1);

    public static Command Create(CliEnvironment environment)
    {
        var cluster = ClusterArgument.Create("The cluster; all clusters if omitted.", isOptional: true);
        var strict = new Option<bool>("--strict") { Description = "Exit with 1 on a warning too." };
        var skipLogin = new Option<bool>("--skip-login")
        {
            Description = "Do not log in with the replication account.",
        };
        return ClientCommand.Create(
            "check",
            "Check whether a failover would work now, and what it would lose.",
            environment,
            [cluster, strict, skipLogin],
            async (run, cancellationToken) =>
            {
                var ids = run.Parsed.GetValue(cluster) is { } named ? [named] : await ListAsync(run, cancellationToken);
                var query = run.Parsed.GetValue(skipLogin) ? "?login=false" : "";
                var began = run.Environment.Time.GetTimestamp();
                List<ApiAnswer> answers = [];
                foreach (var id in ids)
                {
                    var path = ApiClient.Path("v2", "clusters", id, "check") + query;
                    answers.Add(await CheckAsync(run, path, began, cancellationToken));
                }

                await ShowAsync(run, answers);
                ThrowIfFailed(answers, run.Parsed.GetValue(strict));
            }
        );
    }

    private static async Task<ApiAnswer> CheckAsync(
        CommandRun run,
        string path,
        long began,
        CancellationToken cancellationToken
    )
    {
        var time = run.Environment.Time;
        while (true)
        {
            var answer = await run.Api.GetAsync(path, cancellationToken);
            var isInspected = answer.Read<CheckModel>().Protection?.Lacks is not [{ Code: "not-observed" }];
            if (isInspected || time.GetElapsedTime(began) >= InspectionPatience)
            {
                return answer;
            }

            await Task.Delay(AskEvery, time, cancellationToken);
        }
    }

    private static async Task<List<string>> ListAsync(CommandRun run, CancellationToken cancellationToken)
    {
        var answer = await run.Api.GetAsync(ApiClient.Path("v2", "clusters"), cancellationToken);
        var ids = answer.Read<List<ClusterModel>>().ConvertAll(cluster => cluster.ClusterId);

        // Monitoring must not take a manager that knows no cluster for a pass.
        return ids.Count > 0 ? ids : throw new CliException(ExitCodes.NotFound, ClustersView.NothingKnown);
    }

    private static async Task ShowAsync(CommandRun run, List<ApiAnswer> answers)
    {
        if (run.AsJson)
        {
            await run.Environment.Output.WriteLineAsync($"[{string.Join(',', answers.Select(answer => answer.Text))}]");
            return;
        }

        foreach (var answer in answers)
        {
            HealthView.ShowCheck(run.Screen, answer.Read<CheckModel>());
        }
    }

    private static void ThrowIfFailed(List<ApiAnswer> answers, bool isStrict)
    {
        var failed = answers
            .Select(answer => answer.Read<CheckModel>().Status)
            .Count(status => status != "pass" && (isStrict || status != "warn"));
        if (failed > 0)
        {
            throw new CliException(ExitCodes.Failed, $"The check failed for {failed} of {answers.Count} clusters.");
        }
    }
}
