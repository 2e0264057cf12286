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

    /// <summary>Whether two texts have a CA with the same name and key, so that each accepts what that CA has issued.</summary>
    public static bool Overlap(string onePem, string otherPem) =>
        IssuersIn(onePem).Intersect(IssuersIn(otherPem)).Any();

    /// <summary>Whether a text has the same CAs for a longer time.</summary>
    public static bool Renews(string offeredPem, string presentPem) =>
        offeredPem != presentPem
        && IssuersIn(offeredPem) is [_, ..] issuers
        && issuers.SequenceEqual(IssuersIn(presentPem))
        && ExpiryOf(offeredPem) > ExpiryOf(presentPem);

    /// <summary>
    /// Whether a text renews the present CA, adds its successor, or retires it in favor of that successor. A manager
    /// that is a stage behind offers none of these, so it cannot bring an old CA back.
    /// </summary>
    public static bool Follows(string offeredPem, string presentPem)
    {
        if (offeredPem == presentPem)
        {
            return false;
        }

        var (offered, present) = (IssuersIn(offeredPem), IssuersIn(presentPem));
        if (offered is not [var first, ..] || present.Count == 0)
        {
            return false;
        }

        var adds = first == present[0] && offered.Except(present).Any();
        var retires = present.IndexOf(first) > 0;
        return adds || retires || Renews(offeredPem, presentPem);
    }

    /// <summary>Whether one of the CAs has issued a chain's certificate itself. Another CA below the same root does not count.</summary>
    public static bool HasIssued(string pem, X509Chain? chain) =>
        chain?.ChainElements.Count > 1 && IssuersIn(pem).Contains(IdentityOf(chain.ChainElements[1].Certificate));

    /// <summary>When a chain stops being valid.</summary>
    public static DateTimeOffset ExpiryOf(string pem) =>
        new(Parse(pem).Min(certificate => certificate.NotAfter).ToUniversalTime());

    // A text holds one chain after another, each from its issuing certificate up to its root.
    private static List<string> IssuersIn(string pem)
    {
        var all = Parse(pem);
        return [.. all.Where((_, index) => index == 0 || IsRoot(all[index - 1])).Select(IdentityOf)];
    }

    private static bool IsRoot(X509Certificate2 certificate) =>
        certificate.SubjectName.RawData.SequenceEqual(certificate.IssuerName.RawData);

    private static string IdentityOf(X509Certificate2 certificate) =>
        Convert.ToHexString([
            .. certificate.SubjectName.RawData,
            .. certificate.PublicKey.ExportSubjectPublicKeyInfo(),
        ]);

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
