using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Parsing;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.PostgreSql;

/// <summary>Chooses the <c>primary_conninfo</c> and <c>primary_slot_name</c> of a server that rejoins.</summary>
internal static class StandbySettings
{
    private static readonly string[] Address = ["host", "hostaddr", "port", "fallback_application_name"];
    private static readonly string[] Identity =
    [
        "user",
        "password",
        "passfile",
        "sslpassword",
        "application_name",
        "service",
    ];

    /// <summary>
    /// The server's own settings with the new address. A server that has never been a standby inherits the settings that its
    /// source used as one, so that TLS verification is not weakened.
    /// </summary>
    public static string Connection(AgentOptions options, ActRequest request, string own, string sources)
    {
        var inherited = ConnInfoParser.Parse(sources).Where(setting => !Identity.Contains(setting.Key));
        var settings = new OrderedDictionary<string, string>(StringComparer.Ordinal)
        {
            ["host"] = request.SourceHost,
            ["port"] = request.SourcePort.ToString(CultureInfo.InvariantCulture),
            ["application_name"] = options.NodeName,
            ["connect_timeout"] = "5",
            // Slot synchronization needs a database. The WAL receiver ignores it.
            ["dbname"] = "postgres",
        };
        var kept = own.Length > 0 ? ConnInfoParser.Parse(own) : inherited;
        foreach (var (name, value) in kept.Where(setting => !Address.Contains(setting.Key)))
        {
            settings[name] = value;
        }

        // A stored password may have been changed while the server was the primary.
        if (options.Database.ReplicationUser.Length > 0)
        {
            settings["user"] = options.Database.ReplicationUser;
            settings.Remove("password");
        }
        if (options.Database.SourceAuthorityFile.Length > 0)
        {
            settings["sslmode"] = "verify-full";
            settings["sslrootcert"] = options.Database.SourceAuthorityFile;
        }

        if (options.Database.PassFile.Length > 0)
        {
            settings["passfile"] = options.Database.PassFile;
        }

        return ConnInfo.Build([.. settings.Select(setting => (setting.Key, setting.Value))]);
    }

    /// <summary>The connection for a program's arguments, which every user of the host can read.</summary>
    public static string WithoutSecrets(string connection) =>
        ConnInfo.Build([
            .. ConnInfoParser
                .Parse(connection)
                .Where(setting => setting.Key is not ("password" or "sslpassword" or "dbname"))
                .Select(setting => (setting.Key, setting.Value)),
        ]);

    /// <summary>The server's own slot, or a new name if the cluster uses slots; empty for none.</summary>
    public static string Slot(AgentOptions options, string own, SourceFacts? source)
    {
        if (own.Length > 0 && source?.ActiveSlots.Contains(own) != true)
        {
            return own;
        }
        if (own.Length == 0 && source?.UsesSlots != true)
        {
            return "";
        }

        return NewSlot(options);
    }

    /// <summary>The name of a slot that no other server has.</summary>
    public static string NewSlot(AgentOptions options)
    {
        var name = string.Concat(
            options.NodeName.Take(40).Select(c => char.IsAsciiLetterOrDigit(c) ? char.ToLowerInvariant(c) : '_')
        );
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{options.NodeName}:{options.Database.Port}"));
        return $"{name}_{Convert.ToHexStringLower(hash)[..6]}";
    }
}
