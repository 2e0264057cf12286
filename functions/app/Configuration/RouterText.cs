namespace Ham4Db.Functions.Configuration;

/// <summary>The syntax of addresses and names that are used with routers.</summary>
internal static class RouterText
{
    public const int ProxySqlPort = 6032;

    /// <summary>Parses <c>host:port</c>. The port is required if the default is 0.</summary>
    public static bool TryParseAddress(string text, int defaultPort, out InstanceKey address) =>
        InstanceKey.TryParse(text, DatabaseEngine.MySql, defaultPort, out address) && address.Port is > 0 and <= 65535;

    /// <summary>Whether a name can stand in a command, a path or a configuration file without escaping.</summary>
    public static bool IsPlain(string? name) =>
        !string.IsNullOrEmpty(name)
        && name[0] != '.'
        && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.' or ':');
}
