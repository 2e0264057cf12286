using System.CommandLine;
using Ham4Db.Cli.Client;
using Ham4Db.Cli.Rendering;

namespace Ham4Db.Cli.Commands;

/// <summary><c>switchover</c>: makes a replica the primary, and the old primary a replica.</summary>
internal static class SwitchoverCommand
{
    /// <summary>The command, and also the operation that swaps an openGauss cascade standby with its source.</summary>
    public const string Name = "switchover";

    public static Command Create(CliEnvironment environment)
    {
        var cluster = new Argument<string>("cluster")
        {
            Description =
                "The cluster: its ID, alias or primary. An openGauss cascade standby instead changes places with the standby above it.",
        };
        var target = AddressArgument.CreateOption("--to", "The new primary. Default: the best direct replica.");
        var budget = BudgetOption.Create();
        var dryRun = DryRunOption.Create();
        return ClientCommand.Create(
            Name,
            "Make a replica the primary, and the old primary a replica, without loss.",
            environment,
            [cluster, target, budget, dryRun],
            async (run, cancellationToken) =>
            {
                var (hint, to, isDryRun) = (
                    run.Parsed.GetRequiredValue(cluster),
                    run.Parsed.GetValue(target),
                    run.Parsed.GetValue(dryRun)
                );
                var standby = to is null ? await FindStandbyAsync(run.Api, hint, cancellationToken) : null;
                if (standby is not null)
                {
                    await OperationCommand.RunPlainAsync(run, Name, standby, isDryRun, cancellationToken);
                    return;
                }

                var body = new Dictionary<string, object?>
                {
                    ["to"] = to?.ToString(),
                    ["auto"] = true,
                    ["budgetMilliseconds"] = run.Parsed.GetValue(budget),
                };
                await RecoveryRun.PostAsync(run, hint, "takeover", body, isDryRun, cancellationToken);
            }
        );
    }

    /// <summary>The openGauss standby that the argument names; null if it names a cluster.</summary>
    private static async Task<InstanceAddress?> FindStandbyAsync(
        ApiClient api,
        string hint,
        CancellationToken cancellationToken
    )
    {
        var detail = await api.ReadAsync<ClusterDetailModel>(ApiClient.Path("v2", "clusters", hint), cancellationToken);
        var (cluster, address) = (detail.Cluster, AddressArgument.Read(hint));
        if (hint == cluster.ClusterId || hint == cluster.Alias || address is null || address == cluster.Primary)
        {
            return null;
        }

        if (hint.Contains(':') && detail.Members.Any(member => member.Snapshot.Flavor == "openGauss"))
        {
            return address;
        }

        // It could mean the new primary, or be a command that is repeated by mistake.
        return detail.Members.Any(member => member.Key == address)
            ? throw new CliException(
                ExitCodes.Refused,
                $"{hint} is not the primary. To promote it, run 'ham4db switchover {StatusView.NameInCommands(cluster, [cluster])} --to {hint}'."
            )
            : null;
    }
}
