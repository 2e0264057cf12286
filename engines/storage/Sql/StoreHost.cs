namespace Ham4Db.Storage;

/// <summary>One of the servers that a store may be on.</summary>
/// <param name="Name">Host name or address.</param>
/// <param name="Port">TCP port.</param>
public sealed record StoreHost(string Name, int Port)
{
    /// <summary>As people write it.</summary>
    public override string ToString() =>
        Name.Contains(':', StringComparison.Ordinal) ? $"[{Name}]:{Port}" : $"{Name}:{Port}";
}
