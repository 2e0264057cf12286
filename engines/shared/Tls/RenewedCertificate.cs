using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Ham4Db.Engines.Shared.Tls;

/// <summary>A certificate and its key in PEM files, which are read again when they are replaced.</summary>
internal sealed class RenewedCertificate
{
    private const int WarningShareOfLifetime = 10;
    private static readonly TimeSpan LongestWarning = TimeSpan.FromDays(14);

    private readonly Lock _lock = new();
    private readonly string _certificateFile;
    private readonly string _keyFile;
    private SslStreamCertificateContext _current;
    private (DateTime?, DateTime?) _stamp;

    /// <exception cref="CryptographicException">The files do not hold a certificate and its key.</exception>
    public RenewedCertificate(string certificateFile, string keyFile)
    {
        (_certificateFile, _keyFile) = (certificateFile, keyFile);
        _stamp = Stamp;
        _current = Load();
    }

    /// <summary>The latest pair that could be loaded, with its chain.</summary>
    public SslStreamCertificateContext Current
    {
        get
        {
            lock (_lock)
            {
                var stamp = Stamp;
                if (stamp != _stamp)
                {
                    _stamp = stamp;
                    _current = TryLoad() ?? _current;
                }

                return _current;
            }
        }
    }

    private (DateTime?, DateTime?) Stamp => (StampOf(_certificateFile), StampOf(_keyFile));

    /// <summary>When the certificate in use expires, if its renewal is overdue; otherwise null.</summary>
    public DateTimeOffset? FindNearExpiry(DateTimeOffset now)
    {
        var certificate = Current.TargetCertificate;
        var expiry = new DateTimeOffset(certificate.NotAfter.ToUniversalTime());

        // A short-lived certificate is always within two weeks of its end.
        var share = (certificate.NotAfter - certificate.NotBefore) / WarningShareOfLifetime;
        var warning = share < LongestWarning ? share : LongestWarning;
        return expiry - now < warning ? expiry : null;
    }

    // The file is opened because it is often a symbolic link, whose own time does not change.
    private static DateTime? StampOf(string path)
    {
        try
        {
            using var file = File.OpenHandle(path);
            return File.GetLastWriteTimeUtc(file);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return null;
        }
    }

    private SslStreamCertificateContext? TryLoad()
    {
        try
        {
            return Load();
        }
        catch (Exception exception)
            when (exception is CryptographicException or IOException or UnauthorizedAccessException or ArgumentException
            )
        {
            // The two files are never replaced at the same instant.
            return null;
        }
    }

    private SslStreamCertificateContext Load()
    {
        var certificate = X509Certificate2.CreateFromPemFile(_certificateFile, _keyFile);
        var chain = new X509Certificate2Collection();
        chain.ImportFromPemFile(_certificateFile);
        return SslStreamCertificateContext.Create(certificate, chain, offline: true);
    }
}
