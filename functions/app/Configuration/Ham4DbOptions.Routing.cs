namespace Ham4Db.Functions.Configuration;

public sealed partial record Ham4DbOptions
{
    /// <summary>HAProxy servers whose backends follow a cluster: a list of <c>{"Address": "host:9999", "Clusters": […], "WriterBackend": …, "ReaderBackend": …}</c>. Default none.</summary>
    public IReadOnlyList<HAProxyAdmin> HAProxyAdmins { get; init; } = [];

    /// <summary>Where HAProxy's <c>agent-check</c> is answered, without authentication: an IP address and a port. Default none.</summary>
    public string HAProxyAgentCheckAddress { get; init; } = "";

    /// <summary>PgBouncer servers whose databases follow a primary: a list of <c>{"Address": "host:6432", "User": …, "Password": …, "Clusters": […], "Databases": […], "ConfigFile": …}</c>. Default none.</summary>
    [OptionRule(Secret = true)]
    public IReadOnlyList<PgBouncerAdmin> PgBouncerAdmins { get; init; } = [];
}
