using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Api;

/// <summary>Finds the provider's endpoints for the web UI.</summary>
internal sealed class SignInDiscovery(Ham4DbOptions options, OidcKeys provider)
{
    /// <summary>Null if sign-in is not configured or the provider cannot be used. The web UI then asks for a token.</summary>
    public async Task<SignInSettings?> FindAsync(CancellationToken cancellationToken)
    {
        var usesOidc = options.AuthenticationMethod.Equals(
            AuthenticationMethods.Oidc,
            StringComparison.OrdinalIgnoreCase
        );
        if (!usesOidc || options.OidcClientId.Length == 0)
        {
            return null;
        }

        try
        {
            var known = await provider.GetAsync(missed: null, cancellationToken);
            return
                (ParseSecure(known.AuthorizationEndpoint), ParseSecure(known.TokenEndpoint))
                    is ({ } authorization, { } token)
                ? new(options.OidcClientId, options.OidcScope, authorization, token)
                : null;
        }
        catch (OidcUnavailableException)
        {
            return null;
        }
    }

    private static Uri? ParseSecure(string? address) =>
        Uri.TryCreate(address, UriKind.Absolute, out var uri)
        && uri is { Scheme: "https" } or { Scheme: "http", IsLoopback: true }
            ? uri
            : null;
}
