namespace Ham4Db.Functions.Api;

/// <summary>What the web UI needs to sign in with OpenID Connect. None of it is secret.</summary>
internal sealed record SignInSettings(string ClientId, string Scope, Uri AuthorizationEndpoint, Uri TokenEndpoint);
