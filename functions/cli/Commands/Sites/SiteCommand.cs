using System.CommandLine;
using Ham4Db.Cli.Client;
using Ham4Db.Cli.Rendering;

namespace Ham4Db.Cli.Commands;

/// <summary><c>site</c>: shows the sites of a cluster, and moves its primary to another one.</summary>
internal static class SiteCommand
{
    public static Command Create(CliEnvironment environment) =>
        new("site", "Show the sites of a cluster, switch to a standby site, or promote one after a disaster.")
        {
            List(environment),
            Change(
                environment,
                "switch",
                "Move the primary to a standby site without loss. The old site becomes the standby.",
                BudgetOption.Create()
            ),
            Change(
                environment,
                "promote",
                "Promote a standby site after the loss of the active one. Without --confirm, only state the loss.",
                budget: null
            ),
        };

    private static Command List(CliEnvironment environment)
    {
        var cluster = ClusterArgument.Create("The cluster.");
        return ClientCommand.Create(
            "list",
            "Show the sites, zones and permanent rules of a cluster's servers.",
            environment,
            [cluster],
            async (run, cancellationToken) =>
            {
                var answer = await run.Api.GetAsync(PathOf(run.Parsed.GetRequiredValue(cluster)), cancellationToken);
                await run.ShowAsync(answer, shown => SitesView.Show(run.Screen, shown.Read<SitesModel>()));
            }
        );
    }

    private static Command Change(CliEnvironment environment, string verb, string description, Option<int?>? budget)
    {
        var site = TextArgument.Create("site", "The standby site.");
        var clusters = new Argument<string[]>("cluster")
        {
            Description = "The clusters, in order.",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var all = new Option<bool>("--all") { Description = "Every cluster that has this standby site." };
        var dryRun = DryRunOption.Create();
        var confirm = new Option<bool>("--confirm")
        {
            Description = "Accept the loss. Make sure first that the old site is down.",
        };
        return ClientCommand.Create(
            verb,
            description,
            environment,
            [site, clusters, all, dryRun, budget ?? (Symbol)confirm],
            async (run, cancellationToken) =>
            {
                var name = run.Parsed.GetRequiredValue(site);
                var chosen = await ChooseAsync(
                    run,
                    name,
                    run.Parsed.GetValue(clusters) ?? [],
                    run.Parsed.GetValue(all),
                    cancellationToken
                );
                var body = new Dictionary<string, object?> { ["site"] = name };
                var isConfirmed = budget is not null || run.Parsed.GetValue(confirm);
                body[budget is null ? "confirm" : "budgetMilliseconds"] = budget is null
                    ? isConfirmed
                    : run.Parsed.GetValue(budget);
                var isDryRun = run.Parsed.GetValue(dryRun);
                await RunEachAsync(run, chosen, cluster =>
                    RecoveryRun.PostAsync(
                        run,
                        cluster,
                        $"{verb}-site",
                        body,
                        isDryRun || !isConfirmed,
                        cancellationToken
                    )
                );
                if (!isDryRun && !isConfirmed)
                {
                    throw new CliException(
                        ExitCodes.Refused,
                        "Nothing was changed. Make sure that the old site is down, then repeat the command with --confirm."
                    );
                }
            }
        );
    }

    private static string PathOf(string cluster) => ApiClient.Path("v2", "clusters", cluster, "sites");

    // A mistyped name must fail before the first cluster is changed.
    private static async Task<List<string>> ChooseAsync(
        CommandRun run,
        string site,
        string[] named,
        bool all,
        CancellationToken cancellationToken
    )
    {
        if (all == named.Length > 0)
        {
            throw new CliException(ExitCodes.Usage, "Name the clusters, or use --all.");
        }

        var known = all
            ? await run.Api.ReadAsync<List<ClusterModel>>(ApiClient.Path("v2", "clusters"), cancellationToken)
            : [];
        List<string> chosen = [];
        foreach (var cluster in named.Concat(known.Select(cluster => StatusView.NameInCommands(cluster, known))))
        {
            var sites = await run.Api.ReadAsync<SitesModel>(PathOf(cluster), cancellationToken);
            if (!all || sites.Sites.Any(one => one.Name == site && !one.IsActive))
            {
                chosen.Add(cluster);
            }
        }

        return chosen.Count > 0
            ? chosen
            : throw new CliException(ExitCodes.NotFound, $"No cluster has the standby site '{site}'.");
    }

    // A site is usually left in a hurry, so one cluster's failure does not hold up the others.
    private static async Task RunEachAsync(CommandRun run, List<string> clusters, Func<string, Task> change)
    {
        List<(string Cluster, CliException Failure)> failures = [];
        foreach (var cluster in clusters)
        {
            RowsView.Lines(run.Screen, clusters.Count > 1 && !run.AsJson ? [$"{cluster}:"] : []);
            try
            {
                await change(cluster);
            }
            catch (CliException exception) when (clusters.Count > 1)
            {
                failures.Add((cluster, exception));
            }
        }

        if (failures.Count > 0)
        {
            // A disaster leaves every cluster degraded, and a script must be able to tell that from a failure.
            var codes = failures.Select(one => one.Failure.ExitCode).Distinct().ToList();
            throw new CliException(
                codes is [ExitCodes.Degraded] ? ExitCodes.Degraded : ExitCodes.Failed,
                string.Join('\n', failures.Select(one => $"{one.Cluster}: {one.Failure.Message}"))
            );
        }
    }
}
