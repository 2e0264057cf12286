using System.Security.Cryptography;
using System.Text;
using Ham4Db.Core.Model;

namespace Ham4Db.Engines.MySql.Probing;

/// <summary>One event of a server's scheduler.</summary>
/// <param name="Schema">Its schema.</param>
/// <param name="Name">Its name.</param>
/// <param name="Definer">Whose rights it runs with, as <c>user@host</c>.</param>
/// <param name="Status">ENABLED, DISABLED, or SLAVESIDE_DISABLED and its newer word.</param>
/// <param name="Created">When it was made, in seconds since 1970.</param>
/// <param name="Altered">When it was last changed.</param>
internal sealed record ScheduledEvent(
    string Schema,
    string Name,
    string Definer,
    string Status,
    string Created,
    string Altered
)
{
    /// <summary>Identifies it on every server.</summary>
    public string Id => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Quoted + Created)), 0, 8);

    /// <summary>It runs here.</summary>
    public bool IsOn => Status == "ENABLED";

    /// <summary>It is off because it came here by replication.</summary>
    public bool IsFromSource => Status.EndsWith("SIDE_DISABLED", StringComparison.Ordinal);

    /// <summary>Its schema and name as a statement takes them.</summary>
    public string Quoted => $"{Quote(Schema)}.{Quote(Name)}";

    /// <summary>Its definer as a statement takes it; the host follows the last <c>@</c>.</summary>
    public string QuotedDefiner =>
        Definer.LastIndexOf('@') is >= 0 and var at
            ? $"{Quote(Definer[..at])}@{Quote(Definer[(at + 1)..])}"
            : Quote(Definer);

    /// <summary>Whether it has not been altered since the given version, which this server need not have received.</summary>
    public bool IsNoNewerThan(string version) => KnownEvent.IsNoNewer(Altered, version);

    private static string Quote(string name) => $"`{name.Replace("`", "``", StringComparison.Ordinal)}`";
}
