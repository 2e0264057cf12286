using System.Collections.ObjectModel;

namespace Ham4Db.Functions.Configuration;

public sealed partial record Ham4DbOptions
{
    /// <summary>
    /// <c>basic</c>, <c>multi</c>, <c>proxy</c>, <c>token</c> or <c>oidc</c>. Empty or <c>none</c> makes every caller
    /// an admin.
    /// </summary>
    [OptionRule(Allowed = ["", "none", "basic", "multi", "proxy", "token", "oidc"])]
    public string AuthenticationMethod { get; init; } = "";

    /// <summary>Admin user under <c>basic</c> and <c>multi</c>.</summary>
    public string HTTPAuthUser { get; init; } = "";

    /// <summary>Password of <see cref="HTTPAuthUser"/>.</summary>
    [OptionRule(Secret = true)]
    public string HTTPAuthPassword { get; init; } = "";

    /// <summary>Viewer user under <c>multi</c>.</summary>
    public string HTTPReadOnlyUser { get; init; } = "readonly";

    /// <summary>Required password of <see cref="HTTPReadOnlyUser"/>.</summary>
    [OptionRule(Secret = true)]
    public string HTTPReadOnlyPassword { get; init; } = "";

    /// <summary>Agents' user under <c>basic</c> and <c>multi</c>.</summary>
    public string HTTPAgentUser { get; init; } = "agent";

    /// <summary>Password that enables <see cref="HTTPAgentUser"/>.</summary>
    [OptionRule(Secret = true)]
    public string HTTPAgentPassword { get; init; } = "";

    /// <summary>Proxy header with the user's name.</summary>
    public string AuthUserHeader { get; init; } = "X-Forwarded-User";

    /// <summary>Proxy header with the user's comma-separated groups.</summary>
    public string AuthGroupsHeader { get; init; } = "X-Forwarded-Groups";

    /// <summary>Addresses and CIDR ranges of trusted proxies.</summary>
    public IReadOnlyList<string> AuthProxyAddresses { get; init; } = ["127.0.0.0/8", "::1"];

    /// <summary>Proxy users who are admins; others are viewers. Ignored if <see cref="AccessRoles"/> names users or groups.</summary>
    public IReadOnlyList<string> PowerAuthUsers { get; init; } = ["*"];

    /// <summary>Groups in <see cref="AuthGroupsHeader"/> (not Unix groups) whose members are admins.</summary>
    public IReadOnlyList<string> PowerAuthGroups { get; init; } = [];

    /// <summary>Maps names to bearer tokens: <c>sha256:HEX</c>, or at least 20 characters of plain text.</summary>
    [OptionRule(Secret = true)]
    public IReadOnlyDictionary<string, string> AccessTokens { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>Maps users, groups and tokens to roles.</summary>
    public IReadOnlyDictionary<string, string> AccessRoles { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>The OpenID provider's URL.</summary>
    public string OidcAuthority { get; init; } = "";

    /// <summary>Accepted token audiences: the client ID or application ID URI.</summary>
    public IReadOnlyList<string> OidcAudiences { get; init; } = [];

    /// <summary>Public client with which the web UI signs in.</summary>
    public string OidcClientId { get; init; } = "";

    /// <summary>Space-separated scopes that the web UI requests.</summary>
    public string OidcScope { get; init; } = "openid profile";

    /// <summary>Claim with the user's app roles.</summary>
    public string OidcRolesClaim { get; init; } = "roles";

    /// <summary>Claim with the user's groups.</summary>
    public string OidcGroupsClaim { get; init; } = "groups";

    /// <summary>Claim that names the user in the audit log only; falls back to <c>sub</c>.</summary>
    public string OidcNameClaim { get; init; } = "preferred_username";

    /// <summary>Each caller's rate limit for reads; 0 disables it.</summary>
    [OptionRule(Min = 0, Max = 1_000_000)]
    public int HTTPMaxReadsPerSecond { get; init; } = 500;

    /// <summary>Each caller's rate limit for changes; 0 disables it.</summary>
    [OptionRule(Min = 0, Max = 1_000_000)]
    public int HTTPMaxChangesPerSecond { get; init; } = 20;

    /// <summary>
    /// Additional names through which browsers may make changes over plain HTTP; <c>*</c> allows any.
    /// </summary>
    public IReadOnlyList<string> HTTPHostNames { get; init; } = [];

    /// <summary>Accepts browser changes of unknown origin, which permits cross-site request forgery.</summary>
    public bool HTTPAllowBrowserLinks { get; init; }
}
