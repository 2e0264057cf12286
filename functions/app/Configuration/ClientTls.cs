using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Ham4Db.Functions.Configuration;

/// <summary>The PEM files with which a client verifies a server and identifies itself. Each may be empty.</summary>
internal sealed record ClientTls(string CAFile = "", string CertFile = "", string KeyFile = "")
{
    public bool IsSet => CAFile.Length + CertFile.Length + KeyFile.Length > 0;

    /// <summary>A text that changes when one of the files is replaced.</summary>
    public string Stamp => string.Join('\n', new[] { CAFile, CertFile, KeyFile }.Select(StampOf));

    public static ClientTls OfConsul(Ham4DbOptions options) =>
        new(options.ConsulCAFile, options.ConsulCertFile, options.ConsulKeyFile);

    public static ClientTls OfEtcd(Ham4DbOptions options) =>
        new(options.EtcdCAFile, options.EtcdCertFile, options.EtcdKeyFile);

    /// <summary>Why the files cannot be used; null if they can.</summary>
    public string? FindProblem()
    {
        try
        {
            Load();
            return null;
        }
        catch (CryptographicException exception)
        {
            return exception.Message;
        }
    }

    /// <exception cref="CryptographicException">A file is missing or has the wrong content.</exception>
    public SslClientAuthenticationOptions Load()
    {
        try
        {
            return new SslClientAuthenticationOptions
            {
                CertificateChainPolicy = CAFile.Length == 0 ? null : LoadAuthorities(),
                ClientCertificateContext = CertFile.Length + KeyFile.Length == 0 ? null : LoadIdentity(),
            };
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new CryptographicException(exception.Message, exception);
        }
    }

    private X509ChainPolicy LoadAuthorities()
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
        };
        policy.CustomTrustStore.ImportFromPemFile(CAFile);
        return policy.CustomTrustStore.Count > 0
            ? policy
            : throw new CryptographicException($"{CAFile} contains no certificate.");
    }

    private SslStreamCertificateContext LoadIdentity()
    {
        if (CertFile.Length == 0 || KeyFile.Length == 0)
        {
            throw new CryptographicException("A client certificate and its key must be given together.");
        }

        var chain = new X509Certificate2Collection();
        chain.ImportFromPemFile(CertFile);
        return SslStreamCertificateContext.Create(
            X509Certificate2.CreateFromPemFile(CertFile, KeyFile),
            chain,
            offline: true
        );
    }

    // The file is opened because it is often a symbolic link, whose own time does not change.
    private static string StampOf(string path)
    {
        try
        {
            using var file = path.Length == 0 ? null : File.OpenHandle(path);
            return file is null ? "" : $"{path} {File.GetLastWriteTimeUtc(file).Ticks}";
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return path;
        }
    }
}
