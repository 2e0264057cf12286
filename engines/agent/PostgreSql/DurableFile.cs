using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Ham4Db.OpenGaussAgent.PostgreSql;

/// <summary>Replaces a file atomically and so that the change survives a power failure.</summary>
internal static partial class DurableFile
{
    private const int ReadOnlyCloseOnExec = 0x80000;

    public static void Write(string path, byte[] content)
    {
        var work = path + ".ham4db-work";
        using (var file = new FileStream(work, FileMode.Create, FileAccess.Write))
        {
            file.Write(content);
            file.Flush(flushToDisk: true);
        }

        File.Move(work, path, overwrite: true);

        // .NET cannot open a directory.
        using var directory = new SafeFileHandle(
            Open(Path.GetDirectoryName(path)!, ReadOnlyCloseOnExec),
            ownsHandle: true
        );
        if (directory.IsInvalid)
        {
            throw new IOException($"The directory of {path} cannot be opened.");
        }
        RandomAccess.FlushToDisk(directory);
    }

    [LibraryImport("libc", EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);
}
