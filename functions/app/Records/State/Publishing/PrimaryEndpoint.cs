using System.Globalization;

namespace Ham4Db.Functions.Records;

/// <summary>A key under which the primary of a cluster is found.</summary>
/// <param name="Key">The key: the prefix of the configuration, a slash, and the cluster's alias, or its id where it has none.</param>
/// <param name="ClusterId">The cluster.</param>
/// <param name="Primary">Its primary.</param>
/// <param name="IPv4">Address of the primary's host; empty while unknown.</param>
/// <param name="IPv6">The same of the other family.</param>
public sealed record PrimaryEndpoint(string Key, string ClusterId, InstanceKey Primary, string IPv4, string IPv6)
    : StoredRecord
{
    private static readonly string[] Endings = ["/hostname", "/port", "/ipv4", "/ipv6", "/epoch"];

    /// <summary>The key of a cluster.</summary>
    /// <param name="cluster">The cluster.</param>
    /// <param name="prefix">KVClusterMasterPrefix.</param>
    public static string Of(ClusterRecord cluster, string prefix)
    {
        // A name that changes with the primary is no key to find the primary by.
        // One that nobody sees as it is cannot be typed, and Consul takes none with such characters.
        var isKey =
            cluster.Alias.Length > 0
            && cluster.Alias != cluster.Name
            && MayEnd(cluster.Alias)
            && VisibleText.Of(cluster.Alias) == cluster.Alias;
        return $"{prefix.TrimEnd('/')}/{(isKey ? cluster.Alias : cluster.ClusterId)}".TrimStart('/');
    }

    /// <summary>Whether an alias can end a key: it must not be what lies below the key of another cluster, and not lead out of the folder.</summary>
    public static bool MayEnd(string alias) => Above(alias) is null && !LeadsOut(alias);

    /// <summary>The key that has something of this name below it, should it be one; null where none has.</summary>
    public static string? Above(string key) =>
        Array.Find(Endings, ending => key.EndsWith(ending, StringComparison.Ordinal)) is { } found
            ? key[..^found.Length]
            : null;

    /// <summary>Whether a path with this key in it would lead elsewhere.</summary>
    public static bool LeadsOut(string key) => key.Split('/').Any(part => part is "." or "..");

    /// <summary>Everything that is found under the key and below it.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Pairs =>
        [
            new(Key, Primary.ToString()),
            new(Key + "/hostname", Primary.Host),
            new(Key + "/port", Primary.Port.ToString(CultureInfo.InvariantCulture)),
            new(Key + "/ipv4", IPv4),
            new(Key + "/ipv6", IPv6),
        ];
}
