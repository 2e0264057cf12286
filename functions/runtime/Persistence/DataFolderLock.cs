using Ham4Db.Runtime.Hosting;

namespace Ham4Db.Runtime.Persistence;

/// <summary>Sees to it that one process at a time uses a data folder. The system gives the lock back when a process dies.</summary>
internal static class DataFolderLock
{
    public static FileStream Take(string folder)
    {
        try
        {
            Directory.CreateDirectory(folder);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new RuntimeStartupException($"The data directory '{folder}' cannot be created: {e.Message}", e);
        }

        var path = Path.Combine(folder, "runtime.lock");
        try
        {
            return Open(path, FileMode.OpenOrCreate);
        }
        catch (UnauthorizedAccessException e)
        {
            throw new RuntimeStartupException($"The data directory '{folder}' cannot be written: {e.Message}", e);
        }
        catch (IOException e) when (IsHeldByAnother(path))
        {
            throw new RuntimeStartupException(
                $"The data directory '{folder}' is in use by another process; stop that one or choose another directory.",
                e
            );
        }
        catch (IOException e)
        {
            throw new RuntimeStartupException($"The data directory '{folder}' cannot be written: {e.Message}", e);
        }
    }

    /// <summary>Makes a file that is for this account alone, where it is missing. SQLite gives the files beside it the same permissions.</summary>
    public static void MakeOwn(string path)
    {
        // One that is there is not even opened: to close it would end the locks that SQLite has on it.
        if (File.Exists(path))
        {
            return;
        }
        try
        {
            using var made = Open(path, FileMode.CreateNew);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // SQLite says why.
        }
    }

    private static FileStream Open(string path, FileMode mode)
    {
        var options = new FileStreamOptions
        {
            Mode = mode,
            Access = FileAccess.ReadWrite,
            Share = FileShare.None,
        };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }
        return new FileStream(path, options);
    }

    private static bool IsHeldByAnother(string path)
    {
        // A lock refuses readers too; a read-only disk does not.
        try
        {
            using var shared = new FileStream(
                path,
                FileMode.Open,
                FileAccess.Read,
                FileShare.ReadWrite | FileShare.Delete
            );
            return false;
        }
        catch (IOException)
        {
            return File.Exists(path);
        }
        catch (UnauthorizedAccessException)
        {
            return false;
        }
    }
}
