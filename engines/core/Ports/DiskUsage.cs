namespace Ham4Db.Core.Ports;

/// <summary>A file system that a server writes to.</summary>
/// <param name="Path">A directory of the server on it.</param>
/// <param name="TotalBytes">Its size.</param>
/// <param name="FreeBytes">The space that the server can still use.</param>
public sealed record DiskUsage(string Path, long TotalBytes, long FreeBytes);
