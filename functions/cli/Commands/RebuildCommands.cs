using System.CommandLine;
using System.Text.Json.Nodes;
using Ham4Db.Cli.Client;
using Ham4Db.Cli.Commands.Setup;
using Ham4Db.Cli.Rendering;
using Ham4Db.Functions.Records;

namespace Ham4Db.Cli.Commands;

/// <summary>The commands <c>rebuild</c>, <c>replica add</c> and <c>rebuilds</c>.</summary>
internal static class RebuildCommands
{
    public static Command[] Create(CliEnvironment environment) =>
        [
            Start(
                "rebuild",
                "Save a server's lost transactions, replace its data, and make it a replica.",
                ("export", "Only save the lost transactions."),
                environment
            ),
            new("replica", "Add replicas.")
            {
                Start(
                    "add",
                    "Copy a cluster's data to a new server and make it a replica.",
                    ("attach", "Copy nothing: the server is a clone, was renamed, or was restored from a backup."),
                    environment
                ),
            },
            List(environment),
        ];

    private static Command Start(
        string mode,
        string description,
        (string Mode, string Description) variant,
        CliEnvironment environment
    )
    {
        var instance = TextArgument.Create("instance", "The server, as host or host:port.");
        var cluster = new Option<string>("--cluster")
        {
            Description = "The cluster, if it cannot be inferred.",
            HelpName = "cluster",
        };
        var donor = new Option<string>("--donor")
        {
            Description = "The server to copy. Default: a healthy replica, or else the primary.",
            HelpName = "host[:port]",
        };
        var fromBackup = new Option<bool>("--from-backup")
        {
            Description = "Restore a backup with the agent's Database:RestoreCommand instead of copying a server.",
        };
        var other = new Option<bool>($"--{variant.Mode}") { Description = variant.Description };
        var confirm = new Option<bool>("--confirm") { Description = "Replace the data that the server holds." };
        var dryRun = new Option<bool>("--dry-run") { Description = "Show the plan and change nothing." };
        var noWait = new Option<bool>("--no-wait") { Description = "Return as soon as the rebuild has started." };
        return ClientCommand.Create(
            mode,
            description,
            environment,
            [instance, cluster, donor, fromBackup, other, confirm, dryRun, noWait],
            async (run, cancellationToken) =>
            {
                var address = run.Parsed.GetRequiredValue(instance);
                var name = run.Parsed.GetValue(cluster)
                    ?? await FindClusterAsync(run, address, isMember: mode == "rebuild", cancellationToken);
                var joined =
                    mode == "add"
                        ? await SetupCommands.FindUnconfiguredAsync(run, address, name, cancellationToken)
                        : null;
                if (joined is var (setup, host))
                {
                    if (run.Parsed.GetValue(donor) is not null)
                    {
                        throw new CliException(ExitCodes.Usage, "A joined host takes no --donor.");
                    }

                    var change = new SetupChange(run, setup, SetupAction.Add, [host])
                    {
                        IsConfirmed = run.Parsed.GetValue(confirm),
                        FromBackup = run.Parsed.GetValue(fromBackup),
                        Attaches = run.Parsed.GetValue(other),
                    };
                    await change.RunAsync(
                        run.Parsed.GetValue(dryRun),
                        cancellationToken,
                        waits: !run.Parsed.GetValue(noWait)
                    );
                    return;
                }

                var body = new JsonObject
                {
                    ["instance"] = address,
                    ["mode"] = run.Parsed.GetValue(other) ? variant.Mode : mode,
                    ["donor"] = run.Parsed.GetValue(donor),
                    ["confirm"] = run.Parsed.GetValue(confirm),
                };
                if (run.Parsed.GetValue(fromBackup))
                {
                    body["fromBackup"] = true;
                }
                var rebuild = new RebuildRun(run, PathOf(name), body.ToJsonString());
                await rebuild.PlanAsync(run.Parsed.GetValue(dryRun), cancellationToken);
                if (!run.Parsed.GetValue(dryRun))
                {
                    await rebuild.StartAsync(waits: !run.Parsed.GetValue(noWait), cancellationToken);
                }
            }
        );
    }

    private static Command List(CliEnvironment environment)
    {
        var cluster = ClusterArgument.Create("The cluster.");
        var cancel = new Option<string>("--cancel")
        {
            Description = "Cancel the rebuild with this ID or unique prefix.",
            HelpName = "uid",
        };
        return ClientCommand.Create(
            "rebuilds",
            "Show or cancel the rebuilds of a cluster.",
            environment,
            [cluster, cancel],
            async (run, cancellationToken) =>
            {
                var path = PathOf(run.Parsed.GetRequiredValue(cluster));
                var uid = run.Parsed.GetValue(cancel) is { } text
                    ? await IdPrefix.ExpandAsync(run.Api, path, text, cancellationToken)
                    : null;
                var answer = uid is not null
                    ? await run.Api.PostAsync($"{path}/{Uri.EscapeDataString(uid)}/cancel", "{}", cancellationToken)
                    : await run.Api.GetAsync(path, cancellationToken);
                var lines = answer
                    .Read<List<RebuildModel>>()
                    .SelectMany(rebuild =>
                        rebuild
                            .Notes.Append(rebuild.Error)
                            .Where(note => note.Length > 0)
                            .Select(note => $"  {note}")
                            .Prepend(
                                $"{rebuild.Uid}  {rebuild.Request.Mode} {rebuild.Request.Instance}  {rebuild.Status}"
                            )
                    );
                await run.ShowAsync(answer, _ =>
                    RowsView.Lines(run.Screen, lines.DefaultIfEmpty("This cluster has no rebuilds."))
                );
            }
        );
    }

    private static string PathOf(string cluster) => ApiClient.Path("v2", "clusters", cluster, "rebuilds");

    private static async Task<string> FindClusterAsync(
        CommandRun run,
        string address,
        bool isMember,
        CancellationToken cancellationToken
    )
    {
        if (isMember && address.Contains(':'))
        {
            return address;
        }
        // A new server with an agent is listed as a cluster of its own.
        var clusters = await run.Api.ReadAsync<List<ClusterName>>(ApiClient.Path("v2", "clusters"), cancellationToken);
        clusters.RemoveAll(cluster =>
            !isMember && $"{cluster.Name}:".StartsWith($"{address}:", StringComparison.Ordinal)
        );
        if (clusters is [var only])
        {
            return only.ClusterId;
        }
        return isMember ? address : throw new CliException(ExitCodes.Usage, "Name the cluster with --cluster.");
    }

    private sealed record ClusterName(string ClusterId, string Name);
}
