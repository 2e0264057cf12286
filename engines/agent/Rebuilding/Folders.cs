namespace Ham4Db.Agent.Rebuilding;

/// <summary>Operations on directories that may not exist.</summary>
internal static class Folders
{
    public static string[] Entries(string folder) =>
        Directory.Exists(folder) ? Directory.GetFileSystemEntries(folder) : [];

    /// <summary>The subdirectories whose names have a prefix, each with the rest of its name. Symbolic links are left out.</summary>
    public static IEnumerable<(string Path, string Suffix)> Named(string folder, string prefix) =>
        Entries(folder)
            .Select(path => new DirectoryInfo(path))
            .Where(entry => entry is { Exists: true, LinkTarget: null })
            .Where(entry => entry.Name.StartsWith(prefix, StringComparison.Ordinal))
            .Select(entry => (entry.FullName, entry.Name[prefix.Length..]));

    public static void CreatePrivate(string folder) =>
        Directory.CreateDirectory(folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);

    public static void Delete(string folder)
    {
        if (Directory.Exists(folder))
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    /// <summary>Renames files and directories. It fails rather than copy or overwrite.</summary>
    public static void MoveInto(string folder, IEnumerable<string> entries)
    {
        foreach (var entry in entries)
        {
            CreatePrivate(folder);
            var target = Path.Combine(folder, Path.GetFileName(entry));
            try
            {
                Directory.Move(entry, target);
            }
            catch (IOException e)
            {
                throw new IOException($"Cannot move {entry} to {target}: {e.Message.TrimEnd('.')}.", e);
            }
        }
    }

    /// <summary>The size of the files that count; 0 if they change too fast to be measured.</summary>
    public static long Size(string folder, Func<FileInfo, bool> counts)
    {
        var search = new EnumerationOptions
        {
            RecurseSubdirectories = true,
            AttributesToSkip = FileAttributes.ReparsePoint,
        };
        try
        {
            return new DirectoryInfo(folder).EnumerateFiles("*", search).Where(counts).Sum(file => file.Length);
        }
        catch (IOException)
        {
            return 0;
        }
    }

    public static void CopyDurably(string file, string folder)
    {
        using var source = new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        using var copy = File.Create(Path.Combine(folder, Path.GetFileName(file)));
        source.CopyTo(copy);
        copy.Flush(flushToDisk: true);
    }
}
