using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Ham4Db.Agent.PostgreSql;

/// <summary>Replaces a file atomically and so that the change survives a power failure.</summary>
internal static partial class DurableFile
{
    public const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private const int ReadOnlyCloseOnExec = 0x80000;

    public static void Write(string path, byte[] content, UnixFileMode? mode = null)
    {
        var work = path + ".ham4db-work";
        File.Delete(work);
        var creation = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            UnixCreateMode = mode,
        };
        using (var file = new FileStream(work, creation))
        {
            if (mode is { } exact)
            {
                File.SetUnixFileMode(file.SafeFileHandle, exact);
            }
            if (Environment.IsPrivilegedProcess)
            {
                GiveToOwnerOf(Path.GetDirectoryName(Path.GetFullPath(path))!, file.SafeFileHandle);
            }

            file.Write(content);
            file.Flush(flushToDisk: true);
        }

        File.Move(work, path, overwrite: true);

        SyncDirectory(Path.GetDirectoryName(path)!);
    }

    /// <summary>Gives a directory that root has created to the owner of another.</summary>
    public static void GiveDirectory(string folder, string ownerOf)
    {
        if (Environment.IsPrivilegedProcess)
        {
            using var directory = new SafeFileHandle(Open(folder, ReadOnlyCloseOnExec), ownsHandle: true);
            GiveToOwnerOf(Path.GetFullPath(ownerOf), directory);
        }
    }

    /// <summary>Makes the names in a directory survive a power failure.</summary>
    public static void SyncDirectory(string folder)
    {
        // .NET cannot open a directory.
        using var directory = new SafeFileHandle(Open(folder, ReadOnlyCloseOnExec), ownsHandle: true);
        if (directory.IsInvalid)
        {
            throw new IOException($"The directory {folder} cannot be opened.");
        }
        RandomAccess.FlushToDisk(directory);
    }

    /// <summary>Flushes the whole file system that holds a directory.</summary>
    public static void SyncFileSystem(string folder)
    {
        using var directory = new SafeFileHandle(Open(folder, ReadOnlyCloseOnExec), ownsHandle: true);
        var result = Sync(directory);
        if (result != 0)
        {
            throw new IOException($"{folder} cannot be flushed to disk.");
        }
    }

    /// <summary>The device of the file system that holds an absolute path; zeros if it cannot be read.</summary>
    public static (uint Major, uint Minor) DeviceOf(string path)
    {
        var status = new uint[64];
        _ = ReadStatus(directory: 0, path, flags: 0, mask: 0, status);
        return (status[34], status[35]);
    }

    /// <summary>Whether a file can be renamed from one absolute path to the other. A bind mount prevents that too.</summary>
    public static bool ShareMount(string one, string other) =>
        DeviceOf(one) == DeviceOf(other) && MountOf(one) == MountOf(other);

    // Kernels before Linux 5.8 leave the ID at zero.
    private static uint MountOf(string path)
    {
        const uint MountId = 0x1000;
        var status = new uint[64];
        _ = ReadStatus(directory: 0, path, flags: 0, MountId, status);
        return status[36];
    }

    // The server could not read a private file of root. Unlike stat, statx has one layout on all architectures.
    private static void GiveToOwnerOf(string folder, SafeFileHandle file)
    {
        const uint UserAndGroup = 0x18;
        var status = new uint[64];
        var result = ReadStatus(directory: 0, folder, flags: 0, UserAndGroup, status);
        if (result == 0)
        {
            result = ChangeOwner(file, user: status[5], group: status[6]);
        }
        if (result != 0)
        {
            throw new IOException($"A new file cannot be given to the owner of {folder}.");
        }
    }

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int ReadStatus(int directory, string path, int flags, uint mask, [Out] uint[] status);

    [LibraryImport("libc", EntryPoint = "fchown")]
    private static partial int ChangeOwner(SafeFileHandle file, uint user, uint group);

    [LibraryImport("libc", EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "syncfs")]
    private static partial int Sync(SafeFileHandle file);
}
