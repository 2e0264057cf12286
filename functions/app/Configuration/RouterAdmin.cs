namespace Ham4Db.Functions.Configuration;

/// <summary>What the administrative interfaces of HAProxy and PgBouncer have in common.</summary>
public abstract record RouterAdmin
{
    /// <summary><c>host:port</c>, or the absolute path of a Unix socket.</summary>
    public string Address { get; init; } = "";

    /// <summary>Filters, as in <see cref="Ham4DbOptions.RecoverMasterClusterFilters"/>, that choose one cluster.</summary>
    public IReadOnlyList<string> Clusters { get; init; } = [];

    /// <summary>The certificate authorities (PEM) that verify the router. Setting it turns TLS on.</summary>
    public string CAFile { get; init; } = "";

    /// <summary>A client certificate with its key (PEM).</summary>
    public string CertFile { get; init; } = "";

    /// <summary>The SHA-256 of the only certificate that is accepted; empty to verify it against the CAs.</summary>
    internal string Fingerprint { get; init; } = "";
}
