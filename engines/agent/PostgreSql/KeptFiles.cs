using Ham4Db.Agent.Configuration;

namespace Ham4Db.Agent.PostgreSql;

/// <summary>
/// Files in the data folder that are this node's own: pg_rewind and pg_basebackup would put the source's in their place.
/// Their copies outlive this process, until the build has ended.
/// </summary>
internal sealed class KeptFiles(DatabaseOptions options, string stateFolder)
{
    private static readonly string[] Required = ["postgresql.conf", "pg_hba.conf", "pg_ident.conf"];
    private static readonly string[] OwnExtensions = [".conf", ".crt", ".cer", ".crl", ".key", ".pem", ".keytab"];
    private readonly string _folder = FolderIn(stateFolder);

    /// <summary>A build has saved the files and has not ended.</summary>
    public bool AreSaved => Directory.Exists(_folder);

    /// <summary>Where the copies are.</summary>
    public static string FolderIn(string stateFolder) => Path.Combine(stateFolder, "kept");

    /// <summary>Does nothing when copies are there: those of a build that did not end are the true ones.</summary>
    public void Save()
    {
        if (Directory.Exists(_folder))
        {
            return;
        }
        var work = _folder + ".work";
        if (Directory.Exists(work))
        {
            Directory.Delete(work, recursive: true);
        }
        Directory.CreateDirectory(work, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        foreach (var name in FindOwn())
        {
            Copy(Path.Combine(options.DataFolder, name), Path.Combine(work, name));
        }
        Directory.Move(work, _folder);
    }

    /// <summary>Does nothing when there are no copies.</summary>
    public void Restore()
    {
        if (!Directory.Exists(_folder) || !Directory.Exists(options.DataFolder))
        {
            return;
        }

        var names = Directory
            .EnumerateFiles(_folder, "*", SearchOption.AllDirectories)
            .Select(file => Path.GetRelativePath(_folder, file))
            .ToList();

        // An include directive would pick up the source's files. A server that had no configuration needs them.
        if (names.Contains("postgresql.conf") || names.Contains(SettingFiles.Automatic))
        {
            var foreign = FindOwn().Except(names).Except(Required).Where(name => Path.GetExtension(name) == ".conf");
            foreach (var name in foreign.ToList())
            {
                File.Delete(Path.Combine(options.DataFolder, name));
            }
        }

        foreach (var name in names.Where(name => name != ServerConfiguration.LastStart))
        {
            Copy(Path.Combine(_folder, name), Path.Combine(options.DataFolder, name));
        }
    }

    public void Forget()
    {
        if (Directory.Exists(_folder))
        {
            Directory.Delete(_folder, recursive: true);
        }
    }

    /// <summary>pg_rewind fails at a file that it cannot overwrite. <see cref="Restore"/> restores the permissions.</summary>
    public void MakeWritable()
    {
        var files = FindOwn().Select(name => new FileInfo(Path.Combine(options.DataFolder, name))).ToList();
        foreach (
            var file in files.Where(file =>
                file.LinkTarget is null && !file.UnixFileMode.HasFlag(UnixFileMode.UserWrite)
            )
        )
        {
            DurableFile.Write(file.FullName, File.ReadAllBytes(file.FullName), DurableFile.Private);
        }
    }

    private static void Copy(string from, string to)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(to)!);
        if (new FileInfo(from).LinkTarget is { } target)
        {
            File.Delete(to);
            File.CreateSymbolicLink(to, target);
            return;
        }

        var content = File.ReadAllBytes(from);
        var mode = File.GetUnixFileMode(from);
        var isSame =
            File.Exists(to)
            && File.GetUnixFileMode(to) == mode
            && File.ReadAllBytes(to).AsSpan().SequenceEqual(content);
        if (!isSame)
        {
            DurableFile.Write(to, content, mode);
        }
    }

    private IEnumerable<string> FindOwn()
    {
        var data = new DirectoryInfo(options.DataFolder);
        if (!data.Exists)
        {
            return [];
        }

        var nested = data.EnumerateDirectories()
            .Where(folder =>
                folder is { LinkTarget: null, Name: not ("base" or "global" or "lost+found" or ['p', 'g', '_', ..]) }
            )
            .SelectMany(folder => folder.EnumerateFiles("*", new EnumerationOptions { RecurseSubdirectories = true }));
        return data.EnumerateFiles()
            .Concat(nested)
            .Where(file => OwnExtensions.Contains(file.Extension))
            .Select(file => Path.GetRelativePath(data.FullName, file.FullName))
            .Union(options.KeepFiles.Append(ServerConfiguration.LastStart))
            .Where(name => File.Exists(Path.Combine(data.FullName, name)));
    }
}
