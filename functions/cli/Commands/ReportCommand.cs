using System.CommandLine;
using System.Formats.Tar;
using System.IO.Compression;
using System.Text;

namespace Ham4Db.Cli.Commands;

/// <summary><c>report</c>: writes one archive for a bug report.</summary>
internal static class ReportCommand
{
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    public static Command Create(CliEnvironment environment)
    {
        var output = new Option<string>("--output")
        {
            Description = "The archive, which must not exist. Default: ham4db-report-TIME.tar.gz.",
            HelpName = "file",
        };
        return ClientCommand.Create(
            "report",
            "Write an archive for a bug report: versions, configuration, status, timelines and recent logs, without secrets.",
            environment,
            [output],
            async (run, cancellationToken) =>
            {
                var path = run.Parsed.GetValue(output)
                    ?? $"ham4db-report-{environment.Time.GetUtcNow():yyyyMMdd-HHmmss}.tar.gz";
                var contents = new ReportContents(run);
                await contents.CollectAsync(cancellationToken);
                await WriteAsync(path, contents.Files);
                run.Print(contents.Gaps);
                run.Print(
                    $"Wrote {path}. It has host names, account names and error messages, so read it before you share it."
                );
            }
        );
    }

    private static async Task WriteAsync(string path, IReadOnlyDictionary<string, string> files)
    {
        var creation = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
        {
            creation.UnixCreateMode = Private;
        }

        try
        {
            await using var file = new FileStream(path, creation);
            await using var compressed = new GZipStream(file, CompressionLevel.Optimal);
            await using var archive = new TarWriter(compressed);
            foreach (var (name, text) in files)
            {
                using var content = new MemoryStream(Encoding.UTF8.GetBytes(text));
                await archive.WriteEntryAsync(
                    new PaxTarEntry(TarEntryType.RegularFile, $"ham4db-report/{name}") { DataStream = content }
                );
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new CliException(ExitCodes.Failed, $"{path} cannot be written: {exception.Message}", exception);
        }
    }
}
