using System.Globalization;

namespace Ham4Db.Storage;

/// <summary>
/// Where a store on MySQL, MariaDB or PostgreSQL is, as in <c>mysql://user:password@host1:3306,host2:3306/ham4db?sslmode=verify-full</c>. User, password and schema may
/// have any character percent-encoded; in the password only <c>%</c> needs to be, as it goes up to the last <c>@</c>.
/// </summary>
public sealed record StoreAddress
{
    /// <summary>The schema (PostgreSQL: database) where none is named.</summary>
    public const string DefaultSchema = "ham4db";

    private const string Form = "mysql://user:password@host:3306/ham4db or postgresql://user:password@host:5432/ham4db";

    /// <summary>The product that <c>mysql://</c> names.</summary>
    public const string MySql = "MySQL";

    private const string PostgreSql = "PostgreSQL";

    private static readonly Dictionary<string, string> Schemes = new(StringComparer.OrdinalIgnoreCase)
    {
        ["mysql"] = MySql,
        ["mariadb"] = "MariaDB",
        ["postgresql"] = PostgreSql,
        ["postgres"] = PostgreSql,
    };

    /// <summary>MySQL, MariaDB or PostgreSQL, as the address has it.</summary>
    public required string Product { get; init; }

    /// <summary>PostgreSQL, else MySQL or MariaDB, which are spoken to in the same way.</summary>
    public bool IsPostgreSql => Product == PostgreSql;

    /// <summary>The account.</summary>
    public required string User { get; init; }

    /// <summary>Its password; empty for none.</summary>
    public string Password { get; init; } = "";

    /// <summary>One or more; the one that takes writes is used.</summary>
    public required IReadOnlyList<StoreHost> Hosts { get; init; }

    /// <summary>The servers that have joined the cluster of <see cref="Hosts"/>; null if they are unknown.</summary>
    public Func<IEnumerable<StoreHost>>? FurtherHosts { get; init; }

    /// <summary>Whether calls fail immediately when their server has stopped, instead of waiting for the next one.</summary>
    public bool FailsWhenRefused { get; init; }

    /// <summary>The schema on MySQL and MariaDB, the database on PostgreSQL.</summary>
    public string Schema { get; init; } = DefaultSchema;

    /// <summary>How connections are encrypted.</summary>
    public StoreTls Tls { get; init; }

    /// <summary>File with the authorities that may have signed the server's certificate; null for the system's.</summary>
    public string? AuthorityFile { get; init; }

    /// <summary>File with the client's certificate; null for none.</summary>
    public string? CertificateFile { get; init; }

    /// <summary>File with the key of the client's certificate.</summary>
    public string? KeyFile { get; init; }

    /// <summary>MySQL: ask the server for the key with which a password is sent over a connection that is not encrypted.</summary>
    public bool AsksForServerKey { get; init; }

    /// <summary>Whether a text begins as one of these addresses.</summary>
    public static bool IsOne(string connection)
    {
        ArgumentNullException.ThrowIfNull(connection);
        var end = connection.IndexOf("://", StringComparison.Ordinal);
        return end > 0 && Schemes.ContainsKey(connection[..end]);
    }

    /// <summary>Reads an address.</summary>
    /// <exception cref="FormatException">It is none; the message says why, and holds no part of the password.</exception>
    public static StoreAddress Parse(string connection)
    {
        ArgumentNullException.ThrowIfNull(connection);
        if (!IsOne(connection))
        {
            throw new FormatException($"The address of a store on a database server looks like {Form}.");
        }
        var start = connection.IndexOf("://", StringComparison.Ordinal);
        var product = Schemes[connection[..start]];
        var rest = connection[(start + 3)..];
        var at = rest.LastIndexOf('@');
        var account = at < 0 ? "" : rest[..at];
        var colon = account.IndexOf(':', StringComparison.Ordinal);
        var place = rest[(at + 1)..];
        var question = place.IndexOf('?', StringComparison.Ordinal);
        var path = question < 0 ? place : place[..question];
        var slash = path.IndexOf('/', StringComparison.Ordinal);
        var schema = slash < 0 ? "" : Uri.UnescapeDataString(path[(slash + 1)..].TrimEnd('/'));
        var user = Uri.UnescapeDataString(colon < 0 ? account : account[..colon]);
        if (user.Length == 0)
        {
            throw new FormatException($"The store's address names no user. It looks like {Form}.");
        }
        if (schema.Contains('/', StringComparison.Ordinal) || schema.Contains('\0', StringComparison.Ordinal))
        {
            throw new FormatException(
                $"The store's address has more than one part after the host. It looks like {Form}."
            );
        }
        var address = new StoreAddress
        {
            Product = product,
            User = user,
            Password = colon < 0 ? "" : Uri.UnescapeDataString(account[(colon + 1)..]),
            Hosts = ReadHosts(slash < 0 ? path : path[..slash], product == PostgreSql ? 5432 : 3306),
            Schema = schema.Length == 0 ? DefaultSchema : schema,
        };
        return question < 0
            ? address
            : place[(question + 1)..]
                .Split('&', StringSplitOptions.RemoveEmptyEntries)
                .Aggregate(address, (a, option) => a.With(option));
    }

    /// <summary>The text that <see cref="Parse"/> reads, with the password.</summary>
    public string ToConnection()
    {
        var mode = Tls switch
        {
            StoreTls.VerifyCa => "verify-ca",
            StoreTls.VerifyFull => "verify-full",
            _ => Tls.ToString().ToLowerInvariant(),
        };
        (string Name, string? Value)[] options =
        [
            ("sslmode", mode),
            ("sslrootcert", AuthorityFile),
            ("sslcert", CertificateFile),
            ("sslkey", KeyFile),
            ("get-server-public-key", AsksForServerKey ? "1" : null),
        ];
        return $"{Product.ToLowerInvariant()}://{Uri.EscapeDataString(User)}:{Uri.EscapeDataString(Password)}@{string.Join(',', Hosts)}/{Uri.EscapeDataString(Schema)}?"
            + string.Join(
                '&',
                options
                    .Where(option => option.Value is not null)
                    .Select(option => $"{option.Name}={Uri.EscapeDataString(option.Value!)}")
            );
    }

    /// <summary>The address without the password, for people.</summary>
    public override string ToString() =>
        $"{(IsPostgreSql ? "postgresql" : "mysql")}://{User}@{string.Join(',', Hosts)}/{Schema}";

    private static List<StoreHost> ReadHosts(string text, int defaultPort)
    {
        var hosts = text.Split(',').Select(part => ReadHost(part.Trim(), defaultPort)).ToList();
        return hosts.Distinct().Count() == hosts.Count
            ? hosts
            : throw new FormatException("The store's address names a host twice.");
    }

    private static StoreHost ReadHost(string text, int defaultPort)
    {
        var end = text.StartsWith('[')
            ? text.IndexOf(']', StringComparison.Ordinal) + 1
            : text.IndexOf(':', StringComparison.Ordinal);
        if (end < 0 || (end == 0 && text.Length > 0 && text[0] != ':'))
        {
            end = text.Length;
        }
        var name = text[..end].Trim('[', ']');
        var port = text[end..].TrimStart(':');
        if (name.Length == 0 || name.AsSpan().IndexOfAny(" =;[]") >= 0)
        {
            throw new FormatException($"The store's address has no host where one is expected. It looks like {Form}.");
        }
        return port.Length == 0 ? new(name, defaultPort)
            : ushort.TryParse(port, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number > 0
                ? new(name, number)
            : throw new FormatException($"The store's address has no valid port after the host '{name}'.");
    }

    private StoreAddress With(string option)
    {
        var equals = option.IndexOf('=', StringComparison.Ordinal);
        var name = equals < 0 ? option : option[..equals];
        var value = equals < 0 ? "" : Uri.UnescapeDataString(option[(equals + 1)..]);
        return name.ToLowerInvariant().Replace('_', '-') switch
        {
            "sslmode" or "ssl-mode" => this with { Tls = Mode(value) },
            "sslrootcert" or "ssl-ca" => this with { AuthorityFile = value },
            "sslcert" or "ssl-cert" => this with { CertificateFile = value },
            "sslkey" or "ssl-key" => this with { KeyFile = value },
            "get-server-public-key" when !IsPostgreSql => this with { AsksForServerKey = value is "" or "1" or "true" },
            _ => throw new FormatException(
                $"The store's address has the option '{name}', which is not known. The options are sslmode, sslrootcert (ssl-ca), sslcert (ssl-cert), sslkey (ssl-key) and, on MySQL, get-server-public-key."
            ),
        };
    }

    private static StoreTls Mode(string value) =>
        value.ToLowerInvariant().Replace('_', '-') switch
        {
            "disable" or "disabled" => StoreTls.Disable,
            "allow" or "prefer" or "preferred" => StoreTls.Prefer,
            "require" or "required" => StoreTls.Require,
            "verify-ca" => StoreTls.VerifyCa,
            "verify-full" or "verify-identity" => StoreTls.VerifyFull,
            _ => throw new FormatException(
                "The store's address has an sslmode that is not known. The modes are disable, prefer, require, verify-ca and verify-full."
            ),
        };
}
