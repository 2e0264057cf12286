using Ham4Db.Agent.PostgreSql;

namespace Ham4Db.Agent.Actions;

/// <summary>
/// Spare files, with which JSON files can be replaced on a full disk. They are overwritten instead of deleted, because
/// whatever has filled the disk would take the freed space at once.
/// </summary>
/// <param name="folder">The directory of the files.</param>
/// <param name="files">How many different files are replaced. Each of them can hold one spare.</param>
internal sealed class DiskReserve(string folder, int files)
{
    private const int SpareBytes = 32 * 1024;

    private readonly Lock _lock = new();

    private IEnumerable<string> Spares =>
        Enumerable.Range(0, files + 1).Select(index => Path.Combine(folder, $".reserve-{index}"));

    /// <summary>Creates the spares that are missing.</summary>
    public void Refill()
    {
        lock (_lock)
        {
            foreach (var spare in Spares.Where(spare => !IsWhole(spare)))
            {
                DurableFile.Write(spare, Pad([]));
            }
        }
    }

    /// <summary>Replaces a file atomically, and keeps its former space for the next time.</summary>
    /// <returns>False if no spare can hold the content.</returns>
    /// <exception cref="IOException">The file system needs space to overwrite a file, as Btrfs and ZFS do.</exception>
    public bool TryReplace(string path, byte[] json)
    {
        lock (_lock)
        {
            if (json.Length > SpareBytes || Spares.FirstOrDefault(IsWhole) is not { } spare)
            {
                return false;
            }

            using (var file = new FileStream(spare, FileMode.Open, FileAccess.Write))
            {
                file.Write(Pad(json));
                file.Flush(flushToDisk: true);
            }

            if (IsWhole(path))
            {
                var former = Path.Combine(folder, ".reserve-former");
                File.Replace(spare, path, former);
                File.Move(former, spare);
            }
            else
            {
                File.Move(spare, path, overwrite: true);
            }

            DurableFile.SyncDirectory(folder);
            return true;
        }
    }

    private static bool IsWhole(string path) => new FileInfo(path) is { Exists: true, Length: SpareBytes };

    private static byte[] Pad(byte[] json) => [.. json, .. Enumerable.Repeat((byte)' ', SpareBytes - json.Length)];
}
