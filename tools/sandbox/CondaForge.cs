namespace Ham4Db.Topologies;

/// <summary>
/// Versions of servers that Debian does not have, installed from conda-forge by <c>micromamba</c>. What it installs has the path of its folder written into it
/// and works nowhere else, so it is made in its place, and a last file says that it is whole.
/// </summary>
internal static class CondaForge
{
    private const string Installer = "micromamba";

    /// <summary>What to install so that a package can be had here; null where it can.</summary>
    public static string? WhyUnavailable(string package) =>
        IsWhole(FolderOf(package)) || IsInstallerThere
            ? null
            : $"{package} is not on this machine. Install {Installer}, with which it is fetched from conda-forge, so that it is in PATH.";

    /// <summary>Installs a package such as <c>postgresql=17</c>, once, where every account can read it.</summary>
    /// <returns>The folder that has bin and lib.</returns>
    /// <exception cref="TopologyException">It cannot be had on this machine.</exception>
    public static async Task<string> EnsureAsync(
        string package,
        IProgress<string>? progress,
        CancellationToken cancellationToken
    )
    {
        var folder = FolderOf(package);
        if (IsWhole(folder))
        {
            return folder;
        }
        using var _ = await FileLock.TakeAsync(folder + ".lock", cancellationToken);
        if (IsWhole(folder))
        {
            return folder;
        }
        if (WhyUnavailable(package) is { } why)
        {
            throw new TopologyException(why);
        }
        if (Directory.Exists(folder))
        {
            Directory.Delete(folder, recursive: true);
        }
        progress?.Report($"Installing {package} from conda-forge");
        await Shell.RunAsync(
            Installer,
            [
                "create",
                "--quiet",
                "--yes",
                "--prefix",
                folder,
                "--override-channels",
                "--channel",
                "conda-forge",
                package,
            ],
            cancellationToken
        );
        await Shell.RunAsync("chmod", ["-R", "a+rX", folder], cancellationToken);
        await File.WriteAllTextAsync(MarkOf(folder), "", cancellationToken);
        return folder;
    }

    private static bool IsInstallerThere =>
        (Environment.GetEnvironmentVariable("PATH") ?? "")
            .Split(':', StringSplitOptions.RemoveEmptyEntries)
            .Any(folder => File.Exists(Path.Combine(folder, Installer)));

    // Not in the cache folder: that is in root's home, where the accounts that servers run as cannot look.
    private static string FolderOf(string package) =>
        Path.Combine(Path.GetTempPath(), $"ham4db-{Environment.UserName}-{package.Replace('=', '-')}");

    private static string MarkOf(string folder) => Path.Combine(folder, "whole");

    private static bool IsWhole(string folder) => File.Exists(MarkOf(folder));
}
