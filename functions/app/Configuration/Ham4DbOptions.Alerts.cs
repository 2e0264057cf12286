namespace Ham4Db.Functions.Configuration;

public sealed partial record Ham4DbOptions
{
    /// <summary>Endpoints that receive events or approve recoveries.</summary>
    [OptionRule(Secret = true)]
    public IReadOnlyList<WebhookEndpoint> Webhooks { get; init; } = [];

    /// <summary>Labels that name an incoming alert's <c>host</c> or <c>host:port</c>.</summary>
    public IReadOnlyList<string> AlertInstanceLabels { get; init; } =
    ["instance", "host", "hostname", "server", "node", "Computer"];

    /// <summary>Label that names an incoming alert's port.</summary>
    public string AlertPortLabel { get; init; } = "port";

    /// <summary>Labels that name an incoming alert's cluster.</summary>
    public IReadOnlyList<string> AlertClusterLabels { get; init; } = ["cluster", "cluster_alias"];
}
