using System.CommandLine;
using Ham4Db.Cli.Client;
using Ham4Db.Cli.Snapshots;
using Ham4Db.Functions.Api;

namespace Ham4Db.Cli.Commands;

/// <summary><c>snapshot</c>: what is known of clusters, as a file to be looked at elsewhere.</summary>
internal static class SnapshotCommand
{
    public static Command Create(CliEnvironment environment)
    {
        var cluster = ClusterArgument.Create("Export only this cluster.", isOptional: true);
        var hide = new Option<bool>("--anonymize")
        {
            Description =
                "Replace hosts, aliases, owners, reasons and errors; versions, GTIDs, server IDs and data centers are kept.",
        };
        return ClientCommand.Create(
            "snapshot",
            "Export the fleet's state, without credentials, for use with --snapshot.",
            environment,
            [cluster, hide],
            async (run, cancellationToken) =>
            {
                var query = run.Parsed.GetValue(cluster) is { } hint ? "?cluster=" + Uri.EscapeDataString(hint) : "";
                var answer = await run.Api.GetAsync(ApiClient.Path("v2", "snapshot") + query, cancellationToken);
                await environment.Output.WriteLineAsync(
                    run.Parsed.GetValue(hide) ? Hide(answer.Text) : answer.Text,
                    CancellationToken.None
                );
            }
        );
    }

    private static string Hide(string text)
    {
        try
        {
            return SnapshotText.Write(Anonymizer.Hide(SnapshotText.Read(text)));
        }
        catch (SnapshotException exception)
        {
            throw new CliException(ExitCodes.Failed, $"The API's response {exception.Message}", exception);
        }
    }
}
