using System.ComponentModel;
using System.Diagnostics;

namespace Ham4Db.Functions.Events;

/// <summary>
/// Restores SIGPIPE for hooks. .NET ignores the signal, children inherit that, and a shell cannot undo it, so a loop that
/// writes to <c>grep -q</c> would never end.
/// </summary>
internal static class PipeSignal
{
    private const string Option = "--default-signal=PIPE";

    private static readonly Lazy<Task<string[]>> Prefix = new(DetectAsync);

    /// <summary>The words to put before a command; none if this host's <c>env</c> lacks the option.</summary>
    public static Task<string[]> GetPrefixAsync() => Prefix.Value;

    private static async Task<string[]> DetectAsync()
    {
        try
        {
            using var process = Process.Start(
                new ProcessStartInfo("env", [Option, "true"]) { UseShellExecute = false, RedirectStandardError = true }
            )!;
            await process.WaitForExitAsync();
            return process.ExitCode == 0 ? ["env", Option] : [];
        }
        catch (Win32Exception)
        {
            return [];
        }
    }
}
