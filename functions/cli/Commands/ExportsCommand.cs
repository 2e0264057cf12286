using System.CommandLine;
using System.Text.Json.Nodes;
using Ham4Db.Cli.Client;
using Ham4Db.Cli.Rendering;

namespace Ham4Db.Cli.Commands;

/// <summary><c>exports</c>: what rebuilds have left on the hosts, and the acknowledgment that lets the agents delete it.</summary>
internal static class ExportsCommand
{
    private const int ShortestPrefix = 4;

    public static Command Create(CliEnvironment environment)
    {
        var cluster = ClusterArgument.Create("The cluster.");
        var ack = new Option<string>("--ack")
        {
            Description = "Let the agent delete the directories with this ID or unique prefix.",
            HelpName = "uid",
        };
        var keepDays = new Option<int?>("--keep-days")
        {
            Description = "With --ack, keep them for this many more days. Default: the AuditPurgeDays setting.",
            HelpName = "days",
        };
        return ClientCommand.Create(
            "exports",
            "Show or acknowledge the saved transactions and old data on a cluster's hosts.",
            environment,
            [cluster, ack, keepDays],
            async (run, cancellationToken) =>
            {
                var text = run.Parsed.GetValue(ack);
                if (text is null && run.Parsed.GetValue(keepDays) is not null)
                {
                    throw new CliException(ExitCodes.Usage, "--keep-days needs --ack.");
                }

                var path = ApiClient.Path("v2", "clusters", run.Parsed.GetRequiredValue(cluster), "exports");
                var answer = await run.Api.GetAsync(path, cancellationToken);
                if (text is not null)
                {
                    var uid = Expand(answer.Read<ExportsModel>(), text);
                    var body = new JsonObject { ["keepDays"] = run.Parsed.GetValue(keepDays) };
                    answer = await run.Api.PostAsync(
                        $"{path}/{Uri.EscapeDataString(uid)}/acknowledgment",
                        body.ToJsonString(),
                        cancellationToken
                    );
                }

                await run.ShowAsync(answer, shown => Show(run.Screen, shown.Read<ExportsModel>()));
            }
        );
    }

    private static string Expand(ExportsModel exports, string text)
    {
        var ids = exports.Directories.Select(directory => directory.Uid).Distinct().ToList();
        if (ids.Contains(text))
        {
            return text;
        }

        var matches = ids.FindAll(id => text.Length >= ShortestPrefix && id.StartsWith(text, StringComparison.Ordinal));
        return matches switch
        {
            [var only] => only,
            [] => throw new CliException(
                ExitCodes.NotFound,
                string.Join(' ', [$"No export has the ID '{text}'.", .. exports.Problems])
            ),
            _ => throw new CliException(ExitCodes.Usage, $"'{text}' is ambiguous: {string.Join(", ", matches)}."),
        };
    }

    private static void Show(Screen screen, ExportsModel exports)
    {
        var lines = exports.Directories.SelectMany(directory =>
            (string[])
                [
                    $"{directory.Uid}  {(directory.IsExport ? "export" : "old data")} of {directory.Instance}  {directory.Bytes / 1048576.0:F1} MiB  {directory.CreatedAt:u}",
                    $"  {directory.Path}",
                    directory.DeleteAt is { } deleteAt
                        ? $"  Acknowledged; the agent deletes it after {deleteAt:u}."
                        : "  Kept until you acknowledge it with --ack.",
                ]
        );
        RowsView.Lines(
            screen,
            lines.Concat(exports.Problems).DefaultIfEmpty("This cluster has no exports or old data.")
        );
    }
}
