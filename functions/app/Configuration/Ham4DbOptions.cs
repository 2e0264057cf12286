using System.Text;

namespace Ham4Db.Functions.Configuration;

/// <summary>
/// Every key of the configuration that is in force; a property has the name of its key and the value that holds where nobody sets it.
/// <see cref="OptionsLoader"/> fills it. Printing it hides passwords and everything else that may hold one.
/// </summary>
public sealed partial record Ham4DbOptions
{
    /// <summary>Address of the API and web UI; <c>:port</c> means all interfaces.</summary>
    public string ListenAddress { get; init; } = "127.0.0.1:3000";

    /// <summary>Path prefix, such as <c>/ham4db</c>. Unprefixed paths still work.</summary>
    public string URLPrefix { get; init; } = "";

    /// <summary>Additional path for <c>/api/status</c>.</summary>
    public string StatusEndpoint { get; init; } = "/api/status";

    /// <summary>Data directory; empty means <c>$XDG_STATE_HOME/ham4db</c> or <c>~/.local/state/ham4db</c>.</summary>
    public string DataFolder { get; init; } = "";

    /// <summary>Spends some CPU seconds at startup to speed up the first failover.</summary>
    public bool PrecompileRecoveries { get; init; } = true;

    /// <summary>
    /// <c>sqlite</c>, a database URL, or Azure Tables: a connection string, or an HTTPS endpoint for a managed
    /// identity.
    /// </summary>
    [OptionRule(Secret = true)]
    public string Storage { get; init; } = "sqlite";

    /// <summary>Makes the API refuse all changes.</summary>
    public bool ReadOnly { get; init; }

    /// <summary>Retention of the audit log, recoveries, operations and history.</summary>
    [OptionRule(Min = 1, Max = 36500)]
    public int AuditPurgeDays { get; init; } = 7;

    /// <summary>Enables debug logging.</summary>
    public bool Debug { get; init; }

    /// <summary>Every key with its value as text, for status pages and logs. A secret that somebody set reads <c>(hidden)</c>.</summary>
    public IReadOnlyDictionary<string, string> Redacted() =>
        OptionKey.All.ToDictionary(key => key.Name, key => key.Display(this), StringComparer.Ordinal);

    /// <summary>All keys and values, one a line, secrets hidden.</summary>
    public override string ToString() =>
        Redacted()
            .Aggregate(new StringBuilder(), (text, pair) =>
                text.Append(pair.Key).Append(" = ").Append(pair.Value).Append('\n')
            )
            .ToString();
}
