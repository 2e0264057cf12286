namespace Ham4Db.Cli.Hosting;

/// <summary>Makes sure that a folder can be written before anything is built on it.</summary>
internal static class WritableFolder
{
    private const UnixFileMode Own = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    public static void Ensure(string folder)
    {
        try
        {
            // One that is there keeps its permissions: somebody may read it on purpose.
            if (OperatingSystem.IsWindows())
            {
                Directory.CreateDirectory(folder);
            }
            else
            {
                Directory.CreateDirectory(folder, Own);
            }
            var probe = Path.Combine(folder, $".write-test-{Environment.ProcessId}");
            File.WriteAllText(probe, "");
            File.Delete(probe);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new CliException(
                ExitCodes.DataFolder,
                $"The data directory '{folder}' cannot be written: {exception.Message} Choose another one with --data.",
                exception
            );
        }
    }
}
