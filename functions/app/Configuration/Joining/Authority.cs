using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Ham4Db.Engines.Shared.Tls;

namespace Ham4Db.Functions.Configuration;

/// <summary>The CA that <c>ham4db init</c> creates or is given, and that every manager holds.</summary>
internal sealed class Authority
{
    public const string CertificateFile = "ca.pem";
    public const string KeyFile = "ca.key";
    public const string SecretFile = "secret";

    /// <summary>The file in a manager's data directory with its own certificate and key.</summary>
    public const string ManagerFile = "manager.pem";

    private const string ServerUse = "1.3.6.1.5.5.7.3.1";
    private const string ClientUse = "1.3.6.1.5.5.7.3.2";

    private static readonly TimeSpan Lifetime = TimeSpan.FromDays(90);
    private static readonly TimeSpan RenewedAfter = TimeSpan.FromDays(30);
    private static readonly TimeSpan ClockSkew = TimeSpan.FromHours(1);

    private readonly X509Certificate2 _issuer;

    /// <param name="pem">The issuing certificate, followed by those above it.</param>
    /// <param name="keyPem">The key of the issuing certificate.</param>
    /// <param name="secret">The hexadecimal key of <see cref="Secrets"/>.</param>
    /// <exception cref="CryptographicException">These are not a CA and its key.</exception>
    public Authority(string pem, string keyPem, string secret)
    {
        Pem = pem;
        KeyPem = keyPem;
        Secret = secret.Trim();
        Secrets = new(Secret);
        try
        {
            _issuer = X509Certificate2.CreateFromPem(pem, keyPem);
        }
        catch (ArgumentException exception)
        {
            throw new CryptographicException("The key does not belong to the certificate.", exception);
        }

        if (!_issuer.Extensions.OfType<X509BasicConstraintsExtension>().Any(basic => basic.CertificateAuthority))
        {
            throw new CryptographicException("The certificate is not that of a CA.");
        }

        Expiry = AuthorityPin.ExpiryOf(pem);
    }

    public string Pem { get; }

    public string KeyPem { get; }

    public string Name => _issuer.Subject;

    public string Secret { get; }

    public SharedSecret Secrets { get; }

    public DateTimeOffset Expiry { get; }

    public static Authority Create(DateTimeOffset now)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var name = $"CN=Ham4Db CA {RandomNumberGenerator.GetHexString(8, lowercase: true)}";
        var request = new CertificateRequest(name, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority(0));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        using var certificate = request.CreateSelfSigned(now - ClockSkew, now.AddYears(20));
        return new(certificate.ExportCertificatePem() + "\n", key.ExportPkcs8PrivateKeyPem(), SharedSecret.NewKey());
    }

    /// <summary>Whether a certificate with this expiry is a month old, and a new one would last longer.</summary>
    public bool IsRenewalDue(DateTimeOffset expiry, DateTimeOffset now) =>
        expiry - now < Lifetime - RenewedAfter && expiry < Expiry;

    /// <summary>A host can only serve with its certificate, so it cannot call another host's agent or a router.</summary>
    /// <exception cref="CryptographicException">The key cannot be read.</exception>
    public (string Pem, DateTimeOffset Expiry) IssueForHost(string name, byte[] publicKey, DateTimeOffset now) =>
        Issue(name, [name], PublicKey.CreateFromSubjectPublicKeyInfo(publicKey, out _), [new(ServerUse)], now);

    /// <summary>A manager's certificate and a new key, in one text so that they are replaced together.</summary>
    public string IssueForManager(string name, DateTimeOffset now)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        OidCollection uses = [new(ServerUse), new(ClientUse)];
        var (pem, _) = Issue(AuthorityPin.ManagerName, [name, "localhost", "127.0.0.1"], new(key), uses, now);
        return $"{pem}\n{key.ExportPkcs8PrivateKeyPem()}\n";
    }

    /// <summary>Whether this CA has issued a certificate that is valid now.</summary>
    public bool HasIssued(X509Certificate2 certificate)
    {
        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.DisableCertificateDownloads = true;
        chain.ChainPolicy.CustomTrustStore.ImportFromPem(Pem);
        return chain.Build(certificate) && AuthorityPin.HasIssued(Pem, chain);
    }

    private (string Pem, DateTimeOffset Expiry) Issue(
        string commonName,
        string[] hosts,
        PublicKey key,
        OidCollection uses,
        DateTimeOffset now
    )
    {
        var subject = new X500DistinguishedNameBuilder();
        subject.AddCommonName(commonName);
        var request = new CertificateRequest(subject.Build(), key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        foreach (var host in hosts.Distinct())
        {
            if (IPAddress.TryParse(host, out var address))
            {
                names.AddIpAddress(address);
            }
            else
            {
                names.AddDnsName(host);
            }
        }

        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForEndEntity());
        request.CertificateExtensions.Add(
            new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true)
        );
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension(uses, critical: false));
        if (_issuer.Extensions.OfType<X509SubjectKeyIdentifierExtension>().FirstOrDefault() is { } issuerKey)
        {
            request.CertificateExtensions.Add(
                X509AuthorityKeyIdentifierExtension.CreateFromSubjectKeyIdentifier(issuerKey)
            );
        }

        var signer = _issuer.GetECDsaPrivateKey() is { } elliptic
            ? X509SignatureGenerator.CreateForECDsa(elliptic)
            : X509SignatureGenerator.CreateForRSA(_issuer.GetRSAPrivateKey()!, RSASignaturePadding.Pkcs1);
        var expiry = now + Lifetime < Expiry ? now + Lifetime : Expiry;
        var serial = RandomNumberGenerator.GetBytes(16);
        using var certificate = request.Create(_issuer.SubjectName, signer, now - ClockSkew, expiry, serial);
        return ($"{certificate.ExportCertificatePem()}\n{Pem}", expiry);
    }
}
