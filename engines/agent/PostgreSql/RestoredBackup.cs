using System.Globalization;
using System.Text;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Rebuilding;

namespace Ham4Db.Agent.PostgreSql;

/// <summary>Turns what a backup tool restores into a copy like that of pg_basebackup.</summary>
internal sealed class RestoredBackup(BackupRestore tool, string dataFolder, SourceFacts? source)
{
    /// <summary>The file in the copy that carries the tool's restore_command past the installation of the server's own settings.</summary>
    private const string CommandFile = "ham4db-restore-command";

    private const string RestoreCommand = "restore_command";

    /// <summary>Gives a server without a restore_command the tool's, because the primary may no longer have the WAL since the backup.</summary>
    public static void KeepRestoreCommand(string dataFolder, SettingFiles settings, IActionProgress progress)
    {
        var path = Path.Combine(dataFolder, CommandFile);
        if (!File.Exists(path))
        {
            return;
        }
        if (settings.Read().GetValueOrDefault(RestoreCommand, "").Length == 0)
        {
            settings.Set(new() { [RestoreCommand] = File.ReadAllText(path) });
            progress.Warn("The server now has the backup tool's restore_command, in postgresql.auto.conf.");
        }
        File.Delete(path);
    }

    /// <param name="folder">Where the copy is made.</param>
    /// <param name="walFolder">Where its WAL belongs; null for the copy's own pg_wal.</param>
    /// <param name="progress">Learns which process works.</param>
    /// <param name="cancellationToken">Kills the tool.</param>
    public async Task StageAsync(
        string folder,
        string? walFolder,
        IActionProgress progress,
        CancellationToken cancellationToken
    )
    {
        if (source is null)
        {
            throw new ActionFailedException(
                "The primary does not respond to the agent, so the backup could not be verified."
            );
        }

        // The tool would restore them to their original paths, over the server's own.
        if (
            source.Tablespaces?.Values.Any(Path.IsPathRooted) == true
            || Folders.Entries(Path.Combine(dataFolder, "pg_tblspc")).Length > 0
        )
        {
            throw new ActionFailedException(
                "The cluster has tablespaces. Restore the backup manually, and attach the server."
            );
        }

        await tool.RunAsync(folder, "global/pg_control", progress, cancellationToken);
        var identifier = ControlFile.Read(folder)?.SystemIdentifier.ToString(CultureInfo.InvariantCulture);
        if (identifier != source.SystemIdentifier)
        {
            throw new ActionFailedException(
                $"The backup is of another cluster: its system identifier is {identifier}, and the primary's is {source.SystemIdentifier}."
            );
        }

        PlaceWal(Path.Combine(folder, "pg_wal"), walFolder);
        AdaptSettings(folder);
        File.Delete(Path.Combine(folder, "recovery.signal"));
        File.Delete(Path.Combine(folder, "postmaster.pid"));
        File.SetUnixFileMode(folder, DurableFile.Private | UnixFileMode.UserExecute);
        DurableFile.SyncFileSystem(folder);
    }

    private static void PlaceWal(string restored, string? wanted)
    {
        if (new DirectoryInfo(restored).LinkTarget is not null)
        {
            throw new ActionFailedException("The restored pg_wal is a link. Let the tool restore it as a directory.");
        }
        if (wanted is null)
        {
            return;
        }

        // The WAL is usually on another file system, where a directory cannot be renamed to.
        Folders.CreatePrivate(Path.Combine(wanted, "archive_status"));
        foreach (var file in Folders.Entries(restored).Where(File.Exists))
        {
            Folders.CopyDurably(file, wanted);
        }
        Folders.Delete(restored);
        Directory.CreateSymbolicLink(restored, wanted);
    }

    // pgBackRest writes the directory that it has restored to into the command.
    private void AdaptSettings(string folder)
    {
        var settings = new SettingFiles(folder, mainFile: null);
        if (settings.Read().GetValueOrDefault(RestoreCommand) is { Length: > 0 } written)
        {
            var command = written.Replace(folder, dataFolder, StringComparison.Ordinal);
            settings.Set(new() { [RestoreCommand] = command });
            DurableFile.Write(Path.Combine(folder, CommandFile), Encoding.UTF8.GetBytes(command), DurableFile.Private);
        }
    }
}
