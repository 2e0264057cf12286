using Ham4Db.Core.Model;

namespace Ham4Db.Core.Protection;

/// <summary>One thing that a cluster lacks to be protected.</summary>
/// <param name="Code">Its stable name, such as <c>no-agent</c>.</param>
/// <param name="Description">What is missing or unknown.</param>
/// <param name="Remedy">What to do about it on this engine.</param>
/// <param name="Servers">The servers that it concerns; empty if it concerns the cluster or the manager.</param>
public sealed record ProtectionLack(string Code, string Description, string Remedy, IReadOnlyList<InstanceKey> Servers)
{
    /// <summary>Whether it says that a failover would promote no replica.</summary>
    public bool BlocksFailover() => Code == LackCode.FailoverBlocked;

    /// <summary>Whether a well configured cluster of two servers may have it.</summary>
    public bool IsUsualForPair() =>
        Code
            is LackCode.TooFewServers
                or LackCode.TooFewAcknowledgers
                or LackCode.DegradePolicy
                or LackCode.DataLossPolicy
                or LackCode.MissingWitnesses;

    /// <summary>Whether only a change of an application's privileges can end it.</summary>
    public bool IsAboutPrivileges() => Code == LackCode.PrivilegedAccounts;

    /// <summary>Whether replicas do not renew the primary's write lease.</summary>
    public bool IsAboutWitnesses() => Code == LackCode.MissingWitnesses;
}
