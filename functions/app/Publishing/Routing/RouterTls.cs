using System.Collections.Concurrent;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Publishing;

/// <summary>
/// The TLS settings for a router. Each command line to HAProxy needs a new connection while clients wait, so a
/// certificate is decoded only when its file has changed.
/// </summary>
internal static class RouterTls
{
    private static readonly ConcurrentDictionary<string, (string Text, X509Certificate2Collection Value)> Authorities =
        new(StringComparer.Ordinal);

    private static readonly ConcurrentDictionary<string, (string Text, SslStreamCertificateContext Value)> Identities =
        new(StringComparer.Ordinal);

    public static SslClientAuthenticationOptions OptionsFor(RouterAdmin admin, string host)
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        policy.CustomTrustStore.AddRange(Read(Authorities, admin.CAFile, DecodeAuthorities));
        return new SslClientAuthenticationOptions
        {
            TargetHost = host,
            CertificateChainPolicy = policy,
            RemoteCertificateValidationCallback =
                admin.Fingerprint.Length == 0
                    ? null
                    : (_, certificate, _, _) =>
                        certificate?.GetCertHashString(HashAlgorithmName.SHA256) == admin.Fingerprint,
            ClientCertificateContext =
                admin.CertFile.Length == 0 ? null : Read(Identities, admin.CertFile, DecodeIdentity),
        };
    }

    private static T Read<T>(
        ConcurrentDictionary<string, (string Text, T Value)> decoded,
        string file,
        Func<string, T> decode
    )
    {
        var text = File.ReadAllText(file);
        if (!decoded.TryGetValue(file, out var known) || known.Text != text)
        {
            known = (text, decode(text));
            decoded[file] = known;
        }

        return known.Value;
    }

    private static X509Certificate2Collection DecodeAuthorities(string text)
    {
        var authorities = new X509Certificate2Collection();
        authorities.ImportFromPem(text);
        return authorities;
    }

    private static SslStreamCertificateContext DecodeIdentity(string text) =>
        SslStreamCertificateContext.Create(
            X509Certificate2.CreateFromPem(text, text),
            additionalCertificates: null,
            offline: true
        );
}
