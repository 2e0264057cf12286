namespace Ham4Db.Functions.Decisions;

/// <summary>All known addresses.</summary>
/// <param name="List">In the order of their rows.</param>
/// <param name="ByKey">By instance.</param>
internal sealed record AddressRows(
    IReadOnlyList<DirectoryEntry> List,
    IReadOnlyDictionary<InstanceKey, DirectoryEntry> ByKey
)
{
    public static AddressRows Of(FleetDirectory directory) =>
        new([.. directory], directory.ToDictionary(entry => entry.Key));
}
