using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Rebuilding;

namespace Ham4Db.Agent.PostgreSql;

/// <summary>
/// Replaces a server's data with a base backup. The copy is made next to the old data, on the same disks, and the old data
/// is kept until the new standby streams.
/// </summary>
internal sealed class BaseBackup(DatabasePrograms programs, PostgreSqlServer server)
{
    private const string New = ".ham4db-new";
    private const string Old = ".ham4db-old";
    private const string Wal = "pg_wal";
    private const string Tablespaces = "pg_tblspc";

    /// <summary>An earlier backup may have replaced part of the data, so only another backup can repair it.</summary>
    public bool WasInterrupted => Directory.Exists(Data + New);

    /// <summary>The old data and the copy are partly exchanged.</summary>
    public bool IsTorn => WasInterrupted && !File.Exists(StagedMark);

    private string Configured => programs.DataFolder.TrimEnd('/');

    // A symbolic link stays, and the directory that it points to is replaced.
    private string Data =>
        new DirectoryInfo(Configured) is { LinkTarget: not null } link
            ? link.ResolveLinkTarget(returnFinalTarget: true)!.FullName.TrimEnd('/')
            : Configured;

    private string WholeMark => Data + New + ".whole";

    private string StagedMark => Data + New + ".staged";

    public async Task TakeAsync(
        string connection,
        SourceFacts? source,
        IActionProgress progress,
        CancellationToken cancellationToken
    )
    {
        await StageAsync(connection, source, progress, cancellationToken);
        await SwapAsync(cancellationToken);
    }

    /// <summary>Installs the copy of <see cref="StageAsync"/>, or a new one if an interruption has torn it apart.</summary>
    public async Task InstallAsync(
        string connection,
        SourceFacts? source,
        IActionProgress progress,
        CancellationToken cancellationToken
    )
    {
        if (File.Exists(StagedMark))
        {
            await SwapAsync(cancellationToken);
        }
        else if (WasInterrupted)
        {
            await TakeAsync(connection, source, progress, cancellationToken);
        }
    }

    /// <summary>Makes the copy and leaves the server as it is.</summary>
    public async Task StageAsync(
        string connection,
        SourceFacts? source,
        IActionProgress progress,
        CancellationToken cancellationToken
    )
    {
        Delete(StagedMark);
        var links = FindLinks().Where(link => link.Name == Wal || LocationAt(source, link.Name) is not null).ToList();
        List<string> arguments = ["-D", Data + New, "-d", connection, "-X", "stream", "-c", "fast", "-P", "-v"];
        foreach (var (name, target) in links)
        {
            // The copy is made inside the target, because the target may be a mount point.
            var staging = Path.Combine(target, New);
            Delete(staging);
            arguments.Add(
                name == Wal
                    ? $"--waldir={staging}"
                    : $"--tablespace-mapping={Escape(LocationAt(source, name)!)}={Escape(staging)}"
            );
        }

        // The directory itself stays, as the record of an interrupted backup.
        foreach (var entry in WasInterrupted ? Directory.GetFileSystemEntries(Data + New) : [])
        {
            Delete(entry);
        }

        var result = await programs.BuildAsync("pg_basebackup", arguments, progress, cancellationToken);
        if (!result.Succeeded)
        {
            throw new ActionFailedException("pg_basebackup", result);
        }

        new SettingFiles(Data + New, mainFile: null).MarkStandby();
        await File.WriteAllLinesAsync(StagedMark, links.Select(link => link.Name), cancellationToken);
    }

    /// <summary>Makes the copy with a backup tool, and leaves the server as it is.</summary>
    public async Task RestoreAsync(RestoredBackup backup, IActionProgress progress, CancellationToken cancellationToken)
    {
        Delete(StagedMark);
        foreach (var entry in Folders.Entries(Data + New))
        {
            Delete(entry);
        }

        var wal = FindLinks()
            .Where(link => link.Name == Wal)
            .Select(link => Path.Combine(link.Target, New))
            .FirstOrDefault();
        if (wal is not null)
        {
            Delete(wal);
        }

        await backup.StageAsync(Data + New, wal, progress, cancellationToken);
        new SettingFiles(Data + New, mainFile: null).MarkStandby();
        await File.WriteAllLinesAsync(StagedMark, wal is null ? [] : [Wal], cancellationToken);
    }

    public void DeleteCopy()
    {
        Delete(StagedMark);
        Delete(Data + New);
        foreach (var (_, target) in FindLinks())
        {
            Delete(Path.Combine(target, New));
        }
    }

    /// <summary>Renames the old data, so that no later backup deletes it.</summary>
    public void KeepOldData(string suffix, IActionProgress progress)
    {
        var folders = FindLinks().Select(link => Path.Combine(link.Target, Old)).Prepend(Data + Old);
        foreach (var folder in folders.Where(Directory.Exists))
        {
            Directory.Move(folder, $"{folder}-{suffix}");
            progress.Warn($"The old data was kept in {folder}-{suffix}. Delete it when you no longer need it.");
        }
    }

    /// <summary>The directories that <see cref="KeepOldData"/> has renamed, each with its suffix.</summary>
    public IEnumerable<(string Path, string Suffix)> FindKeptData() =>
        FindLinks()
            .Select(link => Path.Combine(link.Target, Old))
            .Prepend(Data + Old)
            .SelectMany(old => Folders.Named(Path.GetDirectoryName(old)!, Path.GetFileName(old) + "-"));

    private async Task SwapAsync(CancellationToken cancellationToken)
    {
        var staged = await File.ReadAllLinesAsync(StagedMark, cancellationToken);
        var links = FindLinks().Where(link => staged.Contains(link.Name)).ToList();
        await server.EnsureStoppedAsync(cancellationToken);
        Delete(StagedMark);
        foreach (var (name, target) in links)
        {
            ReplaceContent(name, target);
        }

        await File.WriteAllTextAsync(WholeMark, "", cancellationToken);
        FinishSwap();
    }

    /// <summary>Puts a complete copy in place, also one that an earlier process left.</summary>
    public void FinishSwap()
    {
        if (!File.Exists(WholeMark))
        {
            return;
        }
        if (Directory.Exists(Data + New))
        {
            SetAside(Data, Data + Old);
            Directory.Move(Data + New, Data);
        }

        File.Delete(WholeMark);
    }

    /// <summary>Deletes an installed copy. Must not be repeated once <see cref="RestoreOldData"/> has begun.</summary>
    public void RejectCopy()
    {
        if (!Directory.Exists(Data + Old))
        {
            return;
        }
        foreach (var (link, target) in FindReplacedLinks())
        {
            var segments = link == Wal ? NamesIn(target).Where(IsWalFile) : [];
            foreach (var name in NamesIn(Path.Combine(target, Old)).Union(segments))
            {
                Delete(Path.Combine(target, name));
            }
            DurableFile.SyncFileSystem(target);
        }
        Delete(Data);
        DurableFile.SyncFileSystem(Data + Old);
    }

    /// <summary>The data directory returns last, so that nothing can start on a part of the data.</summary>
    public void RestoreOldData()
    {
        if (!Directory.Exists(Data + Old))
        {
            return;
        }
        foreach (var (_, target) in FindReplacedLinks())
        {
            var aside = Path.Combine(target, Old);
            Folders.MoveInto(target, Folders.Entries(aside));
            Directory.Delete(aside);
            DurableFile.SyncFileSystem(target);
        }
        Directory.Move(Data + Old, Data);
        DurableFile.SyncFileSystem(Data);
    }

    public void DeleteOldData()
    {
        Delete(Data + Old);
        foreach (var (_, target) in FindLinks())
        {
            Delete(Path.Combine(target, Old));
        }
    }

    private static string? LocationAt(SourceFacts? source, string link) =>
        source?.Tablespaces?.GetValueOrDefault(Path.GetFileName(link));

    private static string Escape(string path) => path.Replace("=", @"\=", StringComparison.Ordinal);

    // The oldest data is kept, because whatever came after it was a copy too.
    private static void SetAside(string path, string aside)
    {
        if (Path.Exists(aside))
        {
            Delete(path);
        }
        else if (Path.Exists(path))
        {
            Directory.Move(path, aside);
        }
    }

    private static void Delete(string path)
    {
        if (Directory.Exists(path))
        {
            Directory.Delete(path, recursive: true);
        }
        else if (File.Exists(path))
        {
            File.Delete(path);
        }
    }

    private static List<string> NamesIn(string folder) =>
        Directory.Exists(folder)
            ? [.. new DirectoryInfo(folder).EnumerateFileSystemInfos().Select(entry => entry.Name)]
            : [];

    private static bool IsWalFile(string name) => name.Length >= 16 && name[..8].All(char.IsAsciiHexDigitUpper);

    private void ReplaceContent(string link, string target)
    {
        var staging = Path.Combine(target, New);
        var copied = NamesIn(staging);
        var outdated = link == Wal ? NamesIn(target).Where(IsWalFile) : [];
        Directory.CreateDirectory(Path.Combine(target, Old));
        foreach (var name in copied.Union(outdated))
        {
            SetAside(Path.Combine(target, name), Path.Combine(target, Old, name));
        }
        foreach (var name in copied)
        {
            Directory.Move(Path.Combine(staging, name), Path.Combine(target, name));
        }

        File.Delete(Path.Combine(Data + New, link));
        Directory.CreateSymbolicLink(Path.Combine(Data + New, link), target);
        Directory.Delete(staging);
    }

    private IEnumerable<(string Name, string Target)> FindReplacedLinks() =>
        FindLinks(Data + Old).Where(link => Directory.Exists(Path.Combine(link.Target, Old)));

    private IEnumerable<(string Name, string Target)> FindLinks() => FindLinks(Data);

    private IEnumerable<(string Name, string Target)> FindLinks(string folder)
    {
        var tablespaces = NamesIn(Path.Combine(folder, Tablespaces)).Select(oid => Path.Combine(Tablespaces, oid));
        foreach (var name in tablespaces.Append(Wal))
        {
            var link = new DirectoryInfo(Path.Combine(folder, name));
            if (link.LinkTarget is not { } path)
            {
                continue;
            }

            var target = Path.GetFullPath(path, link.Parent!.FullName);
            if (
                !target.StartsWith(Data + "/", StringComparison.Ordinal)
                && !target.StartsWith(Configured + "/", StringComparison.Ordinal)
            )
            {
                yield return (name, target);
            }
        }
    }
}
