using System.Text.Json;

namespace Ham4Db.Core.Model;

/// <summary>
/// A record that is read from the store, changed and written back. It carries the JSON members that this release does
/// not know, so that an older manager erases nothing during a rolling upgrade.
/// </summary>
public abstract record StoredRecord
{
    // A field with methods, because no serializer but the store's may see it.
    private Dictionary<string, JsonElement>? _unknownMembers;

    /// <summary>The members of the stored JSON that no property matched; null for none.</summary>
    public Dictionary<string, JsonElement>? GetUnknownMembers() => _unknownMembers;

    /// <summary>Sets those members. Only the store's serializer calls this, while it creates the record.</summary>
    public void SetUnknownMembers(Dictionary<string, JsonElement>? members) => _unknownMembers = members;

    /// <summary>Unknown members take no part in comparisons.</summary>
    public virtual bool Equals(StoredRecord? other) => other is not null && EqualityContract == other.EqualityContract;

    /// <inheritdoc/>
    public override int GetHashCode() => EqualityContract.GetHashCode();
}
