using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Api;

/// <summary>What a host needs before it joins.</summary>
/// <param name="Authority">The certificates of the managers' CA. A join token holds their hash.</param>
/// <param name="Managers">The URLs of the managers.</param>
internal sealed record JoinView(string Authority, IReadOnlyList<string> Managers);

/// <summary>Shows that the managers are behind a proxy's public certificate.</summary>
/// <param name="Certificate">A manager's certificate from the managers' CA.</param>
/// <param name="Managers">The URLs of the managers.</param>
/// <param name="Signature">That certificate's signature of the challenge and the URLs, in Base64.</param>
internal sealed record ManagerProofView(string Certificate, IReadOnlyList<string> Managers, string Signature);

/// <summary>A database host that joins.</summary>
/// <param name="Token">The join token.</param>
/// <param name="Name">Its name or address.</param>
/// <param name="Engine">mariadb, mysql, postgresql or opengauss.</param>
/// <param name="Port">The port of its server.</param>
/// <param name="PublicKey">Its SubjectPublicKeyInfo, in Base64.</param>
/// <param name="HostToken">The token with which its agent will call managers; at least 32 characters.</param>
internal sealed record JoinHostBody(
    string? Token,
    string? Name,
    string? Engine,
    int? Port,
    string? PublicKey,
    string? HostToken
);

/// <summary>What a host's agent reports about its certificate.</summary>
/// <param name="CertificateExpiresAt">When it expires; null to request a new one.</param>
/// <param name="WantsProof">Its server refuses the accounts, so the manager is to test them on the primary.</param>
/// <param name="Trusts">The hash of the CA certificates that it and its server have loaded; null while they are loading any.</param>
/// <param name="IssuedBy">The hash of the CA certificates above its own; null at the same times.</param>
internal sealed record HostReportBody(
    DateTimeOffset? CertificateExpiresAt = null,
    bool? WantsProof = null,
    string? Trusts = null,
    string? IssuedBy = null
);

/// <summary>The settings of a host's agent.</summary>
/// <param name="Certificate">A new certificate; null if the present one stays.</param>
/// <param name="Managers">The URLs of the managers.</param>
/// <param name="UsesTls">Replication verifies the source's certificate.</param>
/// <param name="Logins">The accounts of the host's cluster; empty if it is in none.</param>
/// <param name="Authority">The CA's certificates, which change when its operator renews or replaces them.</param>
/// <param name="AreLoginsProven">The manager was asked to test the accounts, and the primary has accepted them.</param>
internal sealed record HostSettingsView(
    string? Certificate,
    IReadOnlyList<string> Managers,
    bool UsesTls,
    IReadOnlyList<HostLogin> Logins,
    string Authority,
    bool AreLoginsProven = false
);

/// <summary>A database account that an agent needs.</summary>
/// <param name="Use">agent, replica, or spare for one that a rotation is introducing or retiring.</param>
/// <param name="User">Its name.</param>
/// <param name="Password">Its password.</param>
internal sealed record HostLogin(string Use, string User, string Password);

/// <summary>A manager that joins.</summary>
/// <param name="Token">A join token for managers.</param>
/// <param name="Name">Its name or address.</param>
internal sealed record JoinManagerBody(string? Token, string? Name);

/// <summary>What all managers share.</summary>
/// <param name="AuthorityKey">The CA's key.</param>
/// <param name="Secret">The key that encrypts stored passwords.</param>
/// <param name="Storage">The address of the store.</param>
/// <param name="Configuration">This manager's configuration file; null unless 'ham4db init' has set the manager up.</param>
/// <param name="Next">The keys that are replacing these; null for none.</param>
/// <param name="TokenSalt">With the newest secret, it yields the administrator's token.</param>
/// <param name="Ports">What a manager must be able to connect to.</param>
internal sealed record ManagerSecretsView(
    string AuthorityKey,
    string Secret,
    string Storage,
    string? Configuration,
    NextKeys? Next,
    string? TokenSalt,
    IReadOnlyList<NeededPort>? Ports
);

/// <summary>A port of a server, an agent or a router.</summary>
/// <param name="Host">Its host.</param>
/// <param name="Port">Its number.</param>
internal sealed record NeededPort(string Host, int Port);

/// <summary>The progress of 'ham4db rotate-keys' on one manager.</summary>
/// <param name="Stage">Its stage.</param>
/// <param name="Awaited">What must happen before it takes the next one.</param>
internal sealed record KeysView(KeyStage Stage, IReadOnlyList<string> Awaited);

/// <summary>A router that joins.</summary>
/// <param name="Token">The join token.</param>
/// <param name="Name">Its name or address.</param>
/// <param name="Cluster">The cluster that it is to serve.</param>
/// <param name="Port">Where applications reach the primary; null for the next free one from 5000.</param>
/// <param name="AdminPort">Where managers reach HAProxy's runtime API, or PgBouncer's only port.</param>
/// <param name="Fingerprint">The SHA-256 of its certificate.</param>
/// <param name="VirtualIp">The address that keepalived moves between the routers; empty for none, null for the present one.</param>
internal sealed record JoinRouterBody(
    string? Token,
    string? Name,
    string? Cluster,
    int? Port,
    int? AdminPort,
    string? Fingerprint,
    string? VirtualIp = null
);

/// <summary>The cluster that a PgBouncer is to serve.</summary>
/// <param name="Token">The join token.</param>
/// <param name="Cluster">Its name.</param>
internal sealed record PoolerAccountBody(string? Token, string? Cluster);

/// <summary>What a PgBouncer's configuration needs.</summary>
/// <param name="Password">The password of the role ham4db_pooler.</param>
/// <param name="Servers">The cluster's servers, as host:port.</param>
internal sealed record PoolerAccountView(string Password, IReadOnlyList<string> Servers);

/// <summary>A cluster that a router is to serve.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Port">Where applications reach the primary. The next port leads to the replicas.</param>
/// <param name="Servers">Its servers, as host:port.</param>
internal sealed record RoutedClusterView(string Name, int Port, IReadOnlyList<string> Servers);
