using System.Runtime.InteropServices;
using Ham4Db.Cli;

namespace Ham4Db.Client;

/// <summary>The program with every command, which lies beside this one.</summary>
internal static partial class FullProgram
{
    /// <summary>Replaces this process, so that systemd and the shell keep the same ID, and signals need no forwarding.</summary>
    /// <returns>An exit code, and only if that has failed.</returns>
    public static int Become(string[] args)
    {
        var path = Path.Combine(AppContext.BaseDirectory, "ham4db");
        _ = Execute(path, [path, .. args, null]);
        Console.Error.WriteLine(
            $"{path} cannot be started: {Marshal.GetLastPInvokeErrorMessage()}. Reinstall the package."
        );
        return ExitCodes.Failed;
    }

    [LibraryImport("libc", EntryPoint = "execv", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Execute(string path, string?[] arguments);
}
