using Ham4Db.Functions.Configuration;
using Microsoft.IdentityModel.Protocols;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;

namespace Ham4Db.Functions.Api;

/// <summary>Issuer and keys of the OpenID provider. They are read again each hour, and at once for a key that is not known, but not for every request that names one.</summary>
/// <remarks>
/// IdentityModel's ConfigurationManager 8.23 fails OidcTests in both of its modes. By default, it rejects the first token
/// signed with a new key. In its process-wide blocking mode, tokens with known keys wait for a hung provider. A cache in
/// front of that mode avoids the wait, but its backoff still refuses tokens after a provider that was down at startup returns.
/// </remarks>
internal sealed class OidcKeys(Ham4DbOptions options, TimeProvider time, ILogger<OidcKeys> logger) : IDisposable
{
    private const string Discovery = "/.well-known/openid-configuration";

    private static readonly TimeSpan Lifetime = TimeSpan.FromHours(1);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(5);

    private readonly HttpClient _http = new(
        new SocketsHttpHandler { PooledConnectionLifetime = TimeSpan.FromMinutes(5) }
    )
    {
        Timeout = TimeSpan.FromSeconds(10),
    };
    private readonly Lock _lock = new();

    private volatile OpenIdConnectConfiguration? _known;
    private DateTimeOffset _readAt;
    private DateTimeOffset _triedAt = DateTimeOffset.MinValue;
    private Task _reading = Task.CompletedTask;

    /// <summary>What is known. It holds while it is read again, so that nobody who has a token waits for a provider that is slow.</summary>
    /// <param name="missed">What the caller has, if a token does not fit to it: something newer is waited for. Null otherwise.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="OidcUnavailableException">Nothing is known, and the provider does not answer.</exception>
    public async Task<OpenIdConnectConfiguration> GetAsync(
        OpenIdConnectConfiguration? missed,
        CancellationToken cancellationToken
    )
    {
        var known = _known;
        var reading = Renew(isWanted: known is null || ReferenceEquals(known, missed));
        if (known is not null && !ReferenceEquals(known, missed))
        {
            return known;
        }
        await reading.WaitAsync(cancellationToken);
        return _known
            ?? throw new OidcUnavailableException(
                $"The signing keys of the OpenID provider {options.OidcAuthority} cannot be fetched, so tokens cannot be validated; see the log."
            );
    }

    public void Dispose() => _http.Dispose();

    /// <summary>Begins to read them where that is due and nobody does yet.</summary>
    /// <returns>Ends when nobody reads them any more.</returns>
    private Task Renew(bool isWanted)
    {
        lock (_lock)
        {
            var now = time.GetUtcNow();
            if (
                _reading.IsCompleted
                && (isWanted || now - _readAt >= Lifetime)
                && (_known is null || now - _triedAt >= Pause)
            )
            {
                _triedAt = now;
                // Not for this request alone: whoever gives up ends it for nobody else.
                _reading = Task.Run(ReadAsync, CancellationToken.None);
            }

            return _reading;
        }
    }

    private async Task ReadAsync()
    {
        var documents = new HttpDocumentRetriever(_http)
        {
            RequireHttps = options.OidcAuthority.StartsWith("https:", StringComparison.OrdinalIgnoreCase),
        };
        try
        {
            var read = await OpenIdConnectConfigurationRetriever.GetAsync(
                options.OidcAuthority.TrimEnd('/') + Discovery,
                documents,
                CancellationToken.None
            );
            lock (_lock)
            {
                (_known, _readAt) = (read, _triedAt);
            }
        }
        catch (Exception exception)
        {
            // An outage of the provider must not lock out whoever has a token already.
            ApiLog.OidcUnavailable(logger, exception);
        }
    }
}
