namespace Ham4Db.Functions.Configuration;

public sealed partial record Ham4DbOptions
{
    /// <summary>HAProxy servers to update.</summary>
    public IReadOnlyList<HAProxyAdmin> HAProxyAdmins { get; init; } = [];

    /// <summary>IP address and port for HAProxy's unauthenticated <c>agent-check</c>.</summary>
    public string HAProxyAgentCheckAddress { get; init; } = "";

    /// <summary>PgBouncer servers to update.</summary>
    [OptionRule(Secret = true)]
    public IReadOnlyList<PgBouncerAdmin> PgBouncerAdmins { get; init; } = [];

    /// <summary>ProxySQL servers to update.</summary>
    [OptionRule(Secret = true)]
    public IReadOnlyList<ProxySqlAdmin> ProxySQLAdmins { get; init; } = [];

    /// <summary>Serves load balancer checks without authentication.</summary>
    public bool AnonymousLoadBalancerChecks { get; init; }
}
