using System.CommandLine;
using Ham4Db.Cli.Client;
using Ham4Db.Cli.Rendering;
using Ham4Db.Cli.Snapshots;
using Ham4Db.Functions.Api;

namespace Ham4Db.Cli.Commands;

/// <summary><c>plan</c>: what a recovery would do. Changes nothing.</summary>
internal static class PlanCommand
{
    public static Command Create(CliEnvironment environment)
    {
        var cluster = ClusterArgument.Create(
            "The cluster. Optional with --snapshot if it can be inferred.",
            isOptional: true
        );
        var failed = AddressArgument.CreateOption(
            "--failed",
            "Plan for the failure of this instance. Default: the cluster's primary."
        );
        var takeover = AddressArgument.CreateOption(
            "--takeover",
            "Plan a switchover to this replica. Default, or 'auto': the best candidate."
        );
        takeover.Arity = ArgumentArity.ZeroOrOne;

        // The help shows 'switchover --dry-run' instead.
        takeover.Hidden = true;
        var snapshot = SnapshotOption.Create();
        var command = ClientCommand.Create(
            "plan",
            "Show what a recovery would do, and why. Changes nothing.",
            environment,
            [cluster, failed, takeover, snapshot],
            async (run, cancellationToken) =>
            {
                var lost = run.Parsed.GetValue(failed);
                var next = run.Parsed.GetResult(takeover) is { Tokens: [{ Value: "auto" }] }
                    ? null
                    : run.Parsed.GetValue(takeover);
                var isSwitchover = run.Parsed.GetResult(takeover) is not null;
                var answer = run.Parsed.GetValue(snapshot) is { } file
                    ? await SnapshotOption.AnswerAsync(
                        file,
                        fleet => Answer(fleet, run.Parsed.GetValue(cluster), isSwitchover, lost, next),
                        cancellationToken
                    )
                    : await AskAsync(
                        run.Api,
                        run.Parsed.GetRequiredValue(cluster),
                        isSwitchover,
                        lost,
                        next,
                        cancellationToken
                    );
                await run.ShowAsync(answer, told => PlanView.Show(run.Screen, told.Read<PlanModel>()));
            }
        );
        command.Validators.Add(result =>
        {
            if (result.GetResult(failed) is not null && result.GetResult(takeover) is not null)
            {
                result.AddError("Use only one of --failed and --takeover.");
            }
            if (result.GetResult(snapshot) is null && result.GetResult(cluster) is not { Tokens.Count: > 0 })
            {
                result.AddError("Specify a cluster or --snapshot.");
            }
        });
        return command;
    }

    private static async Task<ApiAnswer> AskAsync(
        ApiClient api,
        string hint,
        bool isSwitchover,
        InstanceAddress? failed,
        InstanceAddress? designated,
        CancellationToken cancellationToken
    )
    {
        var question = isSwitchover
            ? "?takeover=" + Uri.EscapeDataString(designated?.ToString() ?? "auto")
            : "?failed="
                + Uri.EscapeDataString((failed ?? await FindPrimaryAsync(api, hint, cancellationToken)).ToString());
        return await api.GetAsync(ApiClient.Path("v2", "clusters", hint, "plan") + question, cancellationToken);
    }

    private static string Answer(
        SnapshotFleet fleet,
        string? hint,
        bool isSwitchover,
        InstanceAddress? failed,
        InstanceAddress? designated
    )
    {
        var named = failed ?? designated;
        var view =
            hint is not null ? fleet.Find(hint)
            : named is not null ? fleet.Of(named.Host, named.Port)
            : fleet.Only;
        if (isSwitchover)
        {
            return designated is null
                ? SnapshotFleet.TakesOver(view)
                : SnapshotFleet.TakesOver(view, designated.Host, designated.Port);
        }
        var dead = failed
            ?? (
                view.Record.Primary is { } primary
                    ? new InstanceAddress(primary.Host, primary.Port)
                    : throw NoPrimary(view.Record.Name)
            );
        return SnapshotFleet.Fails(view, dead.Host, dead.Port);
    }

    private static async Task<InstanceAddress> FindPrimaryAsync(
        ApiClient api,
        string hint,
        CancellationToken cancellationToken
    ) =>
        (await api.ReadAsync<ClusterDetailModel>(ApiClient.Path("v2", "clusters", hint), cancellationToken))
            .Cluster
            .Primary
        ?? throw NoPrimary(hint);

    private static CliException NoPrimary(string cluster) =>
        new(ExitCodes.Refused, $"Cluster {cluster} has no known primary: specify the failed primary with --failed.");
}
