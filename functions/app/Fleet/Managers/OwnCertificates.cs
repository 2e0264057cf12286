using System.Security.Cryptography;
using Ham4Db.Engines.Shared.Tls;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Fleet;

/// <summary>Watches the certificates with which this manager serves and calls agents.</summary>
public sealed class OwnCertificates(Ham4DbOptions options, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();

    private readonly (string Setting, RenewedCertificate? Certificate)[] _watched =
    [
        (nameof(options.SSLCertFile), options.UseSSL ? Open(options.SSLCertFile, options.SSLPrivateKeyFile) : null),
        (nameof(options.AgentCertFile), Open(options.AgentCertFile, options.AgentKeyFile)),
    ];

    private (List<ExpiringCertificate> Found, long At)? _last;

    /// <summary>Those whose renewal is overdue.</summary>
    public IReadOnlyList<ExpiringCertificate> FindExpiring()
    {
        lock (_lock)
        {
            if (_last is not { } last || time.GetElapsedTime(last.At) >= Interval)
            {
                _last = ([.. Read()], time.GetTimestamp());
            }

            return _last.Value.Found;
        }
    }

    private static RenewedCertificate? Open(string certificateFile, string keyFile)
    {
        try
        {
            return certificateFile.Length == 0 ? null : new(certificateFile, keyFile);
        }
        catch (Exception exception)
            when (exception is CryptographicException or IOException or UnauthorizedAccessException or ArgumentException
            )
        {
            // The code that uses the certificate reports that.
            return null;
        }
    }

    private IEnumerable<ExpiringCertificate> Read()
    {
        foreach (var (setting, certificate) in _watched)
        {
            if (certificate?.FindNearExpiry(time.GetUtcNow()) is { } expiry)
            {
                yield return new(setting, expiry);
            }
        }
    }
}
