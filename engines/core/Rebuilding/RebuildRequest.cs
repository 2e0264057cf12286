using Ham4Db.Core.Model;

namespace Ham4Db.Core.Rebuilding;

/// <summary>A request to rebuild or add a replica.</summary>
/// <param name="Instance">The server.</param>
/// <param name="Mode">What is done with it.</param>
/// <param name="Donor">The server to copy; null for the best one.</param>
/// <param name="IsConfirmed">Existing data may be replaced.</param>
/// <param name="FromBackup">The agent restores a backup instead of copying a server.</param>
public sealed record RebuildRequest(
    InstanceKey Instance,
    RebuildMode Mode,
    InstanceKey? Donor = null,
    bool IsConfirmed = false,
    bool FromBackup = false
)
{
    /// <summary>Whether the server's data is replaced.</summary>
    public bool Copies() => Mode is RebuildMode.Rebuild or RebuildMode.Add;
}
