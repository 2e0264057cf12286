using System.CommandLine;
using System.Text.Json.Nodes;
using Ham4Db.Cli.Client;

namespace Ham4Db.Cli.Commands;

/// <summary><c>repair</c>: rebuilds the replicas that cannot apply the primary's transactions, one at a time.</summary>
internal static class RepairCommand
{
    public static Command Create(CliEnvironment environment)
    {
        var cluster = ClusterArgument.Create("The cluster.");
        var confirm = new Option<bool>("--confirm")
        {
            Description = "Replace the data of those replicas. Without it, the command only lists them.",
        };
        return ClientCommand.Create(
            "repair",
            "Replace the data of every replica that an error has stopped or that has diverged. Its own transactions are saved first.",
            environment,
            [cluster, confirm],
            async (run, cancellationToken) =>
            {
                var answer = await run.Api.GetAsync(
                    ApiClient.Path("v2", "clusters", run.Parsed.GetRequiredValue(cluster)),
                    cancellationToken
                );
                var detail = answer.Read<ClusterDetailModel>();
                var broken = detail.Members.Where(member => FindDamage(member) is not null).ToList();
                run.Print(broken.Select(member => $"{member.Key} {FindDamage(member)}"));
                run.Print(detail.Members.Where(member => member.IsDemoted).Select(DescribeFormerPrimary));
                if (broken.Count == 0)
                {
                    run.Print("No replica is stopped by an error or has diverged.");
                }
                else if (!run.Parsed.GetValue(confirm))
                {
                    throw new CliException(ExitCodes.Refused, "Add --confirm to replace the data of these replicas.");
                }

                foreach (var member in broken)
                {
                    await RebuildAsync(run, detail.Cluster.ClusterId, member.Key, cancellationToken);
                }
            }
        );
    }

    // A server in downtime is in an operator's hands, and a former primary has a way back of its own.
    private static string? FindDamage(InstanceModel member) =>
        member switch
        {
            not { Freshness.IsLastCheckValid: true, IsDemoted: false, Downtime: null, Maintenance: null } => null,
            { Snapshot.Replication: { Applier: not ReplicationModel.Running, ApplierError: [_, ..] error } } =>
                $"has stopped: {error}",
            { Snapshot.Replication: not null, ErrantGtidSet: [_, ..] own } =>
                $"has transactions that its source lacks: {own}",
            _ => null,
        };

    private static string DescribeFormerPrimary(InstanceModel member) =>
        $"{member.Key} is left alone, because a former primary may hold the only copy of commits. If it does not rejoin, run 'ham4db errant {member.Key}'.";

    private static async Task RebuildAsync(
        CommandRun run,
        string clusterId,
        InstanceAddress replica,
        CancellationToken cancellationToken
    )
    {
        var body = new JsonObject
        {
            ["instance"] = $"{replica}",
            ["mode"] = "rebuild",
            ["confirm"] = true,
        };
        var rebuild = new RebuildRun(run, ApiClient.Path("v2", "clusters", clusterId, "rebuilds"), body.ToJsonString());
        run.Print($"Rebuilding {replica}:");
        await rebuild.PlanAsync(isDryRun: false, cancellationToken);
        await rebuild.StartAsync(waits: true, cancellationToken);
    }
}
