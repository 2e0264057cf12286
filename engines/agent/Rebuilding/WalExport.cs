using System.Globalization;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.Rebuilding;

/// <summary>Saves the WAL segments from a position on.</summary>
internal static class WalExport
{
    private const int PageAddressOffset = 8;

    /// <summary>A fork of 0 saves all segments, and proves nothing.</summary>
    public static ExportResult Write(string walFolder, ulong fork, string folder, CancellationToken cancellationToken)
    {
        var files = Folders.Entries(walFolder);
        var reachesFork = false;
        foreach (var file in files.Select(path => new FileInfo(path)).Where(IsSegment))
        {
            cancellationToken.ThrowIfCancellationRequested();
            var size = (ulong)file.Length;
            var start = (Hex(file.Name[8..16]) << 32) + (Hex(file.Name[16..]) * size);
            reachesFork |= start <= fork;
            if (fork == 0 || (start + size > fork && !IsRecycled(file, start)))
            {
                Folders.CopyDurably(file.FullName, folder);
            }
        }
        foreach (var history in files.Where(path => Path.GetExtension(path) == ".history"))
        {
            Folders.CopyDurably(history, folder);
        }
        return new() { Complete = fork > 0 && reachesFork };
    }

    private static bool IsSegment(FileInfo file) => file.Name.Length == 24 && file.Name.All(char.IsAsciiHexDigitUpper);

    private static ulong Hex(string text) =>
        ulong.Parse(text, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);

    // A segment that waits for reuse has a new name and its old content.
    private static bool IsRecycled(FileInfo file, ulong start)
    {
        using var handle = File.OpenHandle(file.FullName);
        var address = new byte[sizeof(ulong)];
        RandomAccess.Read(handle, address, PageAddressOffset);
        return BitConverter.ToUInt64(address) != start;
    }
}
