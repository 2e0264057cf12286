using System.ComponentModel;
using System.Diagnostics;
using System.Text;

namespace Ham4Db.Engines.Shared.Joining;

/// <summary>What the commands that set up a host do as root.</summary>
internal static class SystemSetup
{
    public const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    public const UnixFileMode ForGroup = Private | UnixFileMode.GroupRead;
    public const UnixFileMode ForAll = ForGroup | UnixFileMode.OtherRead;

    /// <exception cref="JoinException">This process cannot set up the host.</exception>
    public static void EnsureRootAndSystemd(string command)
    {
        if (!Environment.IsPrivilegedProcess)
        {
            throw new JoinException($"Run '{command}' as root, because it writes to /etc and starts a service.");
        }

        if (!Directory.Exists("/run/systemd/system"))
        {
            throw new JoinException($"'{command}' needs systemd. Without it, follow the manual setup.");
        }
    }

    public static bool IsInstalled(string program) => Find(program) is not null;

    public static async Task<bool> IsSELinuxEnforcingAsync() => await TryAsync(new("getenforce")) is (0, "Enforcing");

    /// <summary>Replaces a file atomically, unless it has this text.</summary>
    /// <returns>Whether it has changed.</returns>
    public static async Task<bool> WriteAsync(string path, string text, UnixFileMode mode, string owner = "root:root")
    {
        if (await ReadAsync(path) == text)
        {
            return false;
        }

        var work = path + ".ham4db-new";
        if (!Directory.Exists(Path.GetDirectoryName(path)))
        {
            await RunAsync("install", "-d", Path.GetDirectoryName(path)!);
        }

        File.Delete(work);
        var creation = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
        {
            creation.UnixCreateMode = Private;
            await using var file = new FileStream(work, creation);
            await file.WriteAsync(Encoding.UTF8.GetBytes(text));
            File.SetUnixFileMode(file.SafeFileHandle, mode);
        }

        await RunAsync("chown", "--no-dereference", owner, work);
        await RunAsync("sync", work);
        File.Move(work, path, overwrite: true);
        await RunAsync("sync", Path.GetDirectoryName(path)!);
        return true;
    }

    /// <summary>Replaces the text of root's file, and keeps its mode and its group.</summary>
    public static async Task RewriteAsync(string path, string text)
    {
        if (!OperatingSystem.IsWindows() && await ReadAsync(path) != text)
        {
            var owner = await RunAsync("stat", "--format=%u:%g", path);
            await WriteAsync(path, text, File.GetUnixFileMode(path), owner);
        }
    }

    /// <summary>Creates a directory that only an account can open.</summary>
    /// <param name="path">The directory.</param>
    /// <param name="account">The user and the group.</param>
    public static Task CreatePrivateFolderAsync(string path, string[] account) =>
        RunAsync("install", "-d", "-m", "0700", "-o", account[0], "-g", account[1], path);

    /// <returns>Null if there is no such file.</returns>
    public static async Task<string?> ReadAsync(string path) =>
        File.Exists(path) ? await File.ReadAllTextAsync(path) : null;

    /// <summary>Starts a unit now and at every boot.</summary>
    public static async Task StartAsync(string unit, bool restarts)
    {
        await RunAsync("systemctl", "daemon-reload");
        await RunAsync("systemctl", "enable", "--quiet", unit);
        await RunAsync("systemctl", restarts ? "restart" : "start", unit);
        await RunAsync("sync", "--file-system", "/etc");
    }

    /// <returns>What the program has printed.</returns>
    /// <exception cref="JoinException">It has failed.</exception>
    public static async Task<string> RunAsync(string program, params string[] arguments)
    {
        var (code, output) = await TryAsync(new(program, arguments));
        return code == 0
            ? output
            : throw new JoinException($"'{program} {string.Join(' ', arguments)}' failed: {output}");
    }

    /// <returns>The exit code, and what the program has printed.</returns>
    public static async Task<(int Code, string Output)> TryAsync(ProcessStartInfo start)
    {
        if (Find(start.FileName) is not { } program)
        {
            return (-1, $"{start.FileName} is not installed.");
        }

        start.FileName = program;
        start.RedirectStandardInput = true;
        start.RedirectStandardOutput = true;
        start.RedirectStandardError = true;
        try
        {
            using var process = Process.Start(start)!;
            process.StandardInput.Close();
            var printed = await Task.WhenAll(
                process.StandardOutput.ReadToEndAsync(),
                process.StandardError.ReadToEndAsync()
            );
            await process.WaitForExitAsync();
            return (process.ExitCode, string.Concat(printed).Trim());
        }
        catch (Win32Exception)
        {
            return (-1, $"{start.FileName} is not installed.");
        }
    }

    /// <summary>A program's path. .NET would look in the working directory first, which may belong to another account.</summary>
    public static string? Find(string program) =>
        (Environment.GetEnvironmentVariable("PATH") ?? "/usr/sbin:/usr/bin:/sbin:/bin")
            .Split(Path.PathSeparator)
            .Select(folder => Path.Combine(folder, program))
            .FirstOrDefault(path => Path.IsPathRooted(path) && File.Exists(path));
}
