using System.Runtime.InteropServices;
using Ham4Db.Agent.Commands;
using Ham4Db.Agent.Protocol;
using Microsoft.Win32.SafeHandles;

namespace Ham4Db.Agent.MySql;

/// <summary>
/// Finds the server by the locks that it holds on its data files. Unlike a PID file, a lock cannot be stale, and it exists
/// during crash recovery.
/// </summary>
internal static partial class DataLock
{
    private const int GetLock = 5;
    private const short WriteLock = 1;
    private const short Unlocked = 2;

    // MySQL loses the locks of the files that its clone plugin has read for another server, but never copies ibtmp1.
    private static readonly string[] LockedFiles = ["aria_log_control", "ibdata1", "mysql.ibd", "ibtmp1"];

    // A server that cannot be seen counts as running.
    private static DatabaseProcess Unknown => new() { Alive = true, State = "?" };

    public static DatabaseProcess FindHolder(string dataFolder) =>
        LockedFiles.Select(name => HolderOf(Path.Combine(dataFolder, name))).FirstOrDefault(holder => holder.Alive)
        ?? new();

    private static DatabaseProcess HolderOf(string path)
    {
        try
        {
            using var file = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
            var range = new LockRange { Type = WriteLock };
            var result = Control(file, GetLock, ref range);
            if (result != 0)
            {
                return Unknown;
            }
            return range.Type == Unlocked
                ? new()
                : new()
                {
                    Alive = true,
                    Pid = range.Pid,
                    State = $"{ProcessTable.Find(range.Pid)?.State}",
                };
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return new();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return Unknown;
        }
    }

    [LibraryImport("libc", EntryPoint = "fcntl")]
    private static partial int Control(SafeFileHandle file, int command, ref LockRange range);

    // struct flock on 64-bit Linux. The fields that stay zero select the whole file.
    [StructLayout(LayoutKind.Explicit, Size = 32)]
    private struct LockRange
    {
        [FieldOffset(0)]
        public short Type;

        [FieldOffset(24)]
        public int Pid;
    }
}
