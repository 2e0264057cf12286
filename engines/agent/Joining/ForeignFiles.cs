using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Ham4Db.Agent.Joining;

/// <summary>Handles entries of directories that another account may change, where a name can stand for anything.</summary>
internal static partial class ForeignFiles
{
    private const int LongestFile = 1 << 20;
    private const int WorkingDirectory = -100;
    private const int ReadWithoutBlocking = 0x80800;
    private const int NoSuchFile = 2;

    private static int NoLink => RuntimeInformation.ProcessArchitecture == Architecture.Arm64 ? 0x8000 : 0x20000;

    /// <returns>Null if the path does not exist.</returns>
    public static (uint User, uint Group)? FindOwner(string path) =>
        Status.Of(path) is { } status ? (status.User, status.Group) : null;

    /// <summary>Whether a path is no link, and root owns both it and its directory, so that no account can replace it.</summary>
    public static bool IsRootsOwn(string path) =>
        new FileInfo(path).LinkTarget is null
        && FindOwner(path) is { User: 0 }
        && FindOwner(Path.GetDirectoryName(path) ?? path) is { User: 0 };

    /// <summary>Keeps a pipe or a device from stalling its reader. It is no substitute for <see cref="Impersonation"/>.</summary>
    /// <exception cref="IOException">The path exists, and does not lead to a small regular file.</exception>
    public static void EnsurePlain(string path)
    {
        if (Status.Of(path) is { IsPlain: false })
        {
            throw NotPlain(path);
        }
    }

    /// <summary>Reads a file as root, unless its name is a symbolic or hard link.</summary>
    /// <returns>Null if there is no such file.</returns>
    /// <exception cref="IOException">It is not a small regular file with only this name.</exception>
    public static string? ReadUnlinked(string path)
    {
        var descriptor = Open(path, ReadWithoutBlocking | NoLink);
        if (descriptor < 0)
        {
            return Marshal.GetLastPInvokeError() == NoSuchFile ? null : throw NotPlain(path);
        }

        using var file = new SafeFileHandle(descriptor, ownsHandle: true);
        if (Status.Of(descriptor) is not { IsPlain: true, Links: 1 })
        {
            throw NotPlain(path);
        }

        using var reader = new StreamReader(new FileStream(file, FileAccess.Read));
        return reader.ReadToEnd();
    }

    /// <summary>Creates a directory that only the owner of another path can open. A link of that name stays as it is.</summary>
    /// <exception cref="IOException">It cannot be given away.</exception>
    public static void CreatePrivateFolder(string path, string ownedPath)
    {
        const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
        Directory.CreateDirectory(path, Private);
        var descriptor = Open(path, ReadWithoutBlocking | NoLink);
        if (descriptor < 0)
        {
            return;
        }

        using var folder = new SafeFileHandle(descriptor, ownsHandle: true);
        if (
            Status.Of(descriptor) is not { IsFolder: true }
            || Status.Of(ownedPath) is not { } owner
            || ChangeOwner(folder, owner.User, owner.Group) != 0
        )
        {
            throw new IOException($"{path} cannot be given to the database account.");
        }

        File.SetUnixFileMode(folder, Private);
    }

    private static IOException NotPlain(string path) => new($"{path} is not a plain file. Remove it.");

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int ReadStatus(int directory, string path, int flags, uint mask, [Out] uint[] status);

    [LibraryImport("libc", EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "fchown")]
    private static partial int ChangeOwner(SafeFileHandle file, uint user, uint group);

    // Unlike stat, statx has one layout on all architectures.
    private sealed class Status(uint[] words)
    {
        private const int OfDescriptor = 0x1000;
        private const uint BasicFacts = 0x7ff;

        public uint Links => words[4];

        public uint User => words[5];

        public uint Group => words[6];

        public bool IsFolder => Kind == 0x4000;

        public bool IsPlain => Kind == 0x8000 && words[10] <= LongestFile && words[11] == 0;

        private uint Kind => words[7] & 0xf000;

        public static Status? Of(string path) => Read(WorkingDirectory, path, flags: 0);

        public static Status? Of(int descriptor) => Read(descriptor, "", OfDescriptor);

        private static Status? Read(int directory, string path, int flags)
        {
            var status = new uint[64];
            return ReadStatus(directory, path, flags, BasicFacts, status) == 0 ? new(status) : null;
        }
    }
}
