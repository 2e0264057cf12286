namespace Ham4Db.Topologies;

/// <summary>A host on a network that the caller has created and will remove.</summary>
/// <param name="Address">Its IPv4 address.</param>
/// <param name="NamespacePath">The file of its network namespace, such as <c>/proc/123/ns/net</c>.</param>
public sealed record NetworkHost(string Address, string NamespacePath)
{
    /// <summary>The command prefix that runs a program on this host.</summary>
    public IReadOnlyList<string> Enter => ["nsenter", $"--net={NamespacePath}"];
}
