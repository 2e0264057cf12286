using System.CommandLine;
using System.Text.Json.Nodes;
using Ham4Db.Cli.Client;
using Ham4Db.Cli.Rendering;
using Ham4Db.Functions.Api;
using Ham4Db.Functions.Records;
using Ham4Db.Functions.Work;

namespace Ham4Db.Cli.Commands.Setup;

/// <summary>The commands <c>create</c>, <c>protect</c> and <c>rotate-passwords</c>.</summary>
internal static class SetupCommands
{
    // Every plan ends with the durability and the verdict.
    private const int StepsThatVerify = 2;

    public static Command[] Create(CliEnvironment environment) =>
        [
            Establish(
                SetupAction.Create,
                "Make a protected cluster of hosts that have joined.",
                "The hosts. The first becomes the primary, and only it may hold data.",
                environment
            ),
            Establish(
                SetupAction.Protect,
                "Make an existing cluster protected, while it runs.",
                "Its hosts, which must have joined. Omit them if the cluster is monitored.",
                environment
            ),
            Rotate(environment),
        ];

    public static Option<bool> DryRunOption() =>
        new("--dry-run") { Description = "Check the hosts, show the plan, and change nothing." };

    public static async Task<DatabaseView> EnsureDatabaseAsync(
        ApiClient api,
        string cluster,
        string name,
        CancellationToken cancellationToken
    ) =>
        (
            await api.PostAsync(
                $"{SetupChange.PathOf(cluster)}/databases",
                new JsonObject { ["name"] = name }.ToJsonString(),
                cancellationToken
            )
        ).Read<DatabaseView>();

    /// <summary>Finds out whether a new replica is a joined host, which needs its settings before its copy.</summary>
    /// <returns>The name of the cluster's setup and that of the host; null for a server that was set up by hand.</returns>
    public static async Task<(string Setup, string Host)?> FindUnconfiguredAsync(
        CommandRun run,
        string address,
        string cluster,
        CancellationToken cancellationToken
    )
    {
        var hosts = await HostCommands.TryListAsync(run, cancellationToken);
        if (
            hosts.FirstOrDefault(host =>
                host.Kind == "database"
                && address.ToLowerInvariant() is var given
                && (given == host.Name || given == $"{host.Name}:{host.Port}")
            )
            is not { } joined
        )
        {
            return null;
        }

        return (await FindNameAsync(run, cluster, cancellationToken), joined.Name);
    }

    /// <summary>The name of a cluster's setup, for any name by which Ham4Db knows the cluster.</summary>
    public static async Task<string> FindNameAsync(CommandRun run, string cluster, CancellationToken cancellationToken)
    {
        var found = await run.Api.GetAsync(ApiClient.Path("v2", "clusters", cluster), cancellationToken);
        return found.Json.GetProperty("cluster").GetProperty("alias").GetString() is [_, ..] alias ? alias : cluster;
    }

    private static Command Establish(
        SetupAction action,
        string description,
        string hostsDescription,
        CliEnvironment environment
    )
    {
        var name = TextArgument.Create("name", "The cluster's name.");
        var hosts = new Argument<string[]>("hosts")
        {
            Description = hostsDescription,
            Arity = action == SetupAction.Create ? ArgumentArity.OneOrMore : ArgumentArity.ZeroOrMore,
        };
        var database = new Option<string>("--database")
        {
            Description = "Also create this database with an account of the same name, and print its URL.",
            HelpName = "name",
        };
        var whenTooFew = new Option<string>("--when-too-few")
        {
            Description = "With two servers: whether commits block or degrade while one is down. Default: degrade.",
        };
        whenTooFew.AcceptOnlyFromAmong("block", "degrade");
        var noSwitchover = new Option<bool>("--no-switchover")
        {
            Description = "Stop before a rolling restart, so that you can add a router first. Then repeat the command.",
        };
        Option[] ofProtect = action == SetupAction.Protect ? [noSwitchover] : [];
        var dryRun = DryRunOption();
        return ClientCommand.Create(
            $"{action}".ToLowerInvariant(),
            description,
            environment,
            [name, hosts, database, whenTooFew, .. ofProtect, dryRun],
            async (run, cancellationToken) =>
            {
                var cluster = run.Parsed.GetRequiredValue(name);
                if (run.Parsed.GetValue(database) is { } named && !OwnedDatabases.IsName(named))
                {
                    throw new CliException(ExitCodes.Usage, OwnedDatabases.NameRule);
                }

                var change = new SetupChange(
                    run,
                    cluster,
                    action,
                    run.Parsed.GetValue(hosts) ?? [],
                    run.Parsed.GetValue(whenTooFew)
                )
                {
                    NoSwitchover = run.Parsed.GetValue(noSwitchover),
                };
                var view = await change.RunAsync(run.Parsed.GetValue(dryRun), cancellationToken);
                if (run.Parsed.GetValue(dryRun))
                {
                    return;
                }

                var members = (await HostCommands.TryListAsync(run, cancellationToken))
                    .Where(host => host.Cluster == cluster)
                    .ToList();
                var state = members.Count(host => host.Kind == "database") > 2 ? "protected" : "ready";
                run.Print(
                    view.EndsEarly
                        ? $"{cluster} is not protected yet. When applications can follow a switchover, run 'ham4db protect {cluster}'."
                        : $"{cluster} is {(view.Steps.Count == StepsThatVerify ? "already " : "")}{state}."
                );
                if (run.Parsed.GetValue(database) is { } wanted)
                {
                    await ShowUrlAsync(run, await EnsureDatabaseAsync(run.Api, cluster, wanted, cancellationToken));
                }

                if (!members.Exists(host => host.Kind == "router"))
                {
                    run.Print(
                        $"Next, on a host with HAProxy: ham4db router add {cluster} --haproxy --manager MANAGER --token TOKEN"
                    );
                }
            }
        );
    }

    private static async Task ShowUrlAsync(CommandRun run, DatabaseView database)
    {
        var account = $"{database.Scheme}://{database.Name}:{database.Password}";
        var urls = database
            .Routers.DefaultIfEmpty("ROUTER:5000")
            .Select(router => $"{account}@{router}/{database.Name}");

        // With --json, standard output holds one document.
        await (run.AsJson ? run.Environment.Error : run.Environment.Output).WriteLineAsync(
            SafeText.Clean($"Applications connect to {string.Join(" or ", urls)}")
        );
    }

    private static Command Rotate(CliEnvironment environment)
    {
        var name = TextArgument.Create("name", "The cluster's name.");
        var dryRun = DryRunOption();
        return ClientCommand.Create(
            "rotate-passwords",
            "Replace the passwords of Ham4Db's accounts in a cluster, while it runs.",
            environment,
            [name, dryRun],
            async (run, cancellationToken) =>
            {
                var change = new SetupChange(run, run.Parsed.GetRequiredValue(name), SetupAction.Rotate, []);
                await change.RunAsync(run.Parsed.GetValue(dryRun), cancellationToken);
                run.Print(run.Parsed.GetValue(dryRun) ? [] : ["The old passwords no longer work."]);
            }
        );
    }
}
