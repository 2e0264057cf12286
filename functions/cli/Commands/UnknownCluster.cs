using Ham4Db.Cli.Client;
using Ham4Db.Cli.Help;

namespace Ham4Db.Cli.Commands;

/// <summary>Explains the API's error for an unknown cluster, whose wording orchestrator's clients rely on.</summary>
internal static class UnknownCluster
{
    private const string Wording = "Unable to determine cluster name. clusterHint=";

    /// <returns>Null for any other error.</returns>
    public static string? FindName(CliException error) =>
        error.ExitCode == ExitCodes.NotFound && error.Message.StartsWith(Wording, StringComparison.Ordinal)
            ? error.Message[Wording.Length..]
            : null;

    public static async Task<CliException> ExplainAsync(
        CommandRun run,
        string name,
        CancellationToken cancellationToken
    )
    {
        // An operation finds its cluster by the server's address.
        if (name.Contains(':'))
        {
            var server = await UnknownServer.SuggestAsync(run, name, cancellationToken);
            return new(
                ExitCodes.NotFound,
                $"No server is known at {name}. {server ?? "'ham4db topology' lists them."}"
            );
        }

        var clusters = await run.ReadOptionalAsync<ClusterModel>("clusters", cancellationToken);
        var names = clusters.Select(cluster => cluster.Alias).Where(alias => alias.Length > 0);
        var advice = Suggestions.For(name, names) ?? "'ham4db clusters' lists them.";
        return new(ExitCodes.NotFound, $"No cluster is named '{name}'. {advice}");
    }
}
