using System.Collections.Concurrent;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Fleet;

/// <summary>The servers that have refused the stored accounts, and whose agents have not restored them.</summary>
public sealed class Lockouts(Ham4DbOptions options)
{
    private readonly ConcurrentDictionary<InstanceKey, ClusterAccounts> _refused = new();

    /// <summary>Whether that still keeps the manager out of a member.</summary>
    public bool Covers(ClusterMember member) =>
        !member.IsLastCheckValid
        && _refused.TryGetValue(member.Key, out var accounts)
        && accounts == options.Stored.AccountsOf(member.Key);

    internal void Add(InstanceKey key, ClusterAccounts accounts) => _refused[key] = accounts;

    internal void Remove(InstanceKey key) => _refused.TryRemove(key, out _);
}
