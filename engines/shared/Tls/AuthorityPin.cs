using System.Security.Cryptography;
using System.Text;

namespace Ham4Db.Engines.Shared.Tls;

/// <summary>What lets a joining host recognize its managers before it trusts any CA.</summary>
internal static class AuthorityPin
{
    /// <summary>The common name of a manager's certificate. No host name contains a space.</summary>
    public const string ManagerName = "Ham4Db manager";

    /// <summary>Where a joined host keeps its certificate and the CA's.</summary>
    public const string HostFolder = "/etc/ham4db/host";

    /// <summary>The file there from which PostgreSQL reads the passwords that the managers have sent.</summary>
    public const string PassFileName = "pgpass";

    /// <summary>The last part of a join token.</summary>
    public static string Of(string authorityPem) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(authorityPem)))[..32];
}
