using System.Diagnostics;

namespace Ham4Db.Cli.Commands;

/// <summary>Finds the files that root can read, but the service's account cannot.</summary>
internal static class ServiceAccess
{
    private const string RunUser = "/usr/sbin/runuser";

    /// <returns>Nothing unless this process can act as that account.</returns>
    public static IEnumerable<string> FindUnreadable(string account, IEnumerable<string> files) =>
        Environment.IsPrivilegedProcess && File.Exists(RunUser) && CanRead(account, "/")
            ? files.Where(file => File.Exists(file) && !CanRead(account, file))
            : [];

    private static bool CanRead(string account, string path)
    {
        var start = new ProcessStartInfo(RunUser, ["-u", account, "--", "test", "-r", path])
        {
            UseShellExecute = false,
            RedirectStandardError = true,
        };
        using var test = Process.Start(start)!;
        test.WaitForExit();
        return test.ExitCode == 0;
    }
}
