using System.CommandLine;
using System.Net;
using System.Text.Json;
using Ham4Db.Cli.Client;
using Ham4Db.Functions.Api;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Records;

namespace Ham4Db.Cli.Snapshots;

/// <summary>The option <c>--snapshot</c>: a command answers of a file and asks no service.</summary>
internal static class SnapshotOption
{
    public static Option<string> Create() =>
        new("--snapshot")
        {
            Description =
                "Read this file from 'ham4db snapshot' instead of querying a manager. --json prints the format of /api/v2.",
            HelpName = "file",
        };

    /// <inheritdoc cref="SnapshotAnswer"/>
    public static Task<ApiAnswer> TopologyAsync(string path, string? cluster, CancellationToken cancellationToken) =>
        AnswerAsync(
            path,
            fleet => cluster is null ? fleet.Instances() : SnapshotFleet.Cluster(fleet.Find(cluster)),
            cancellationToken
        );

    /// <inheritdoc cref="SnapshotAnswer"/>
    public static Task<ApiAnswer> AnalysisAsync(string path, string? cluster, CancellationToken cancellationToken) =>
        AnswerAsync(path, fleet => fleet.Analysis(cluster is null ? null : fleet.Find(cluster)), cancellationToken);

    /// <summary>Reads the file and answers of it.</summary>
    /// <exception cref="CliException">It cannot be read, or has no answer.</exception>
    public static async Task<ApiAnswer> AnswerAsync(
        string path,
        Func<SnapshotFleet, string> answer,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var text = answer(
                new SnapshotFleet(SnapshotText.Read(await Task.Run(() => TextFile.Read(path), cancellationToken)))
            );
            using var document = JsonDocument.Parse(text);
            return new ApiAnswer(HttpStatusCode.OK, text, document.RootElement.Clone());
        }
        catch (SnapshotException exception)
        {
            throw new CliException(ExitCodes.Usage, $"{path} {exception.Message}", exception);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new CliException(ExitCodes.Usage, $"{path} cannot be read: {exception.Message}", exception);
        }
        catch (OperationException exception)
        {
            throw new CliException(CodeOf(exception.Error), exception.Message, exception);
        }
    }

    private static int CodeOf(OperationError error) =>
        error switch
        {
            OperationError.NotFound => ExitCodes.NotFound,
            OperationError.Invalid => ExitCodes.Usage,
            _ => ExitCodes.Refused,
        };
}
