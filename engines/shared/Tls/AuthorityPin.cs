using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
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

    /// <summary>Whether two chains begin with the same name and key, so that each accepts what the other has issued.</summary>
    public static bool IsSame(string onePem, string otherPem) =>
        (Parse(onePem), Parse(otherPem)) is ([var one, ..], [var other, ..])
        && one.SubjectName.RawData.SequenceEqual(other.SubjectName.RawData)
        && one.PublicKey.ExportSubjectPublicKeyInfo().SequenceEqual(other.PublicKey.ExportSubjectPublicKeyInfo());

    /// <summary>Whether a chain is the same CA for a longer time. A manager that still has the old one cannot bring that back.</summary>
    public static bool Renews(string offeredPem, string presentPem) =>
        offeredPem != presentPem && IsSame(offeredPem, presentPem) && ExpiryOf(offeredPem) > ExpiryOf(presentPem);

    /// <summary>When a chain stops being valid.</summary>
    public static DateTimeOffset ExpiryOf(string pem) =>
        new(Parse(pem).Min(certificate => certificate.NotAfter).ToUniversalTime());

    private static X509Certificate2Collection Parse(string pem)
    {
        var chain = new X509Certificate2Collection();
        try
        {
            chain.ImportFromPem(pem);
            return chain;
        }
        catch (CryptographicException)
        {
            return [];
        }
    }
}
