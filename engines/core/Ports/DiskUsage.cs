namespace Ham4Db.Core.Ports;

/// <summary>A file system that a server writes to.</summary>
/// <param name="Path">A directory of the server on it.</param>
/// <param name="TotalBytes">Its size.</param>
/// <param name="FreeBytes">The space that the server can still use.</param>
public sealed record DiskUsage(string Path, long TotalBytes, long FreeBytes)
{
    // A file system refuses writes shortly before its last block.
    private const long FullBelowBytes = 1 << 20;

    /// <summary>The least space in the last minute, as far as the agent knows.</summary>
    public long LeastFreeBytes { get; init; } = FreeBytes;

    /// <summary>Whether the server can no longer write to it.</summary>
    public bool IsFull() => FreeBytes < FullBelowBytes;

    /// <summary>Whether a write may still wait for space. MySQL and MariaDB repeat one only once a minute.</summary>
    public bool WasFull() => LeastFreeBytes < FullBelowBytes;
}
