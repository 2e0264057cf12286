using System.Text;

namespace Ham4Db.Agent.Parsing;

/// <summary>Parses libpq connection strings. The PostgreSQL engine compiles this file too.</summary>
internal static class ConnInfoParser
{
    /// <summary>The settings of a <c>keyword=value</c> list or a URI, as far as the text is well formed.</summary>
    public static IEnumerable<KeyValuePair<string, string>> Parse(string text)
    {
        var trimmed = text.Trim();
        var isUri =
            trimmed.StartsWith("postgres://", StringComparison.Ordinal)
            || trimmed.StartsWith("postgresql://", StringComparison.Ordinal);
        return isUri ? ParseUri(trimmed) : ParseList(trimmed);
    }

    private static IEnumerable<KeyValuePair<string, string>> ParseList(string text)
    {
        var at = 0;
        while (true)
        {
            while (at < text.Length && char.IsWhiteSpace(text[at]))
            {
                at++;
            }
            var equals = text.IndexOf('=', Math.Min(at, text.Length));
            if (at >= text.Length || equals < 0)
            {
                yield break;
            }
            var name = text[at..equals].Trim();
            at = equals + 1;
            while (at < text.Length && char.IsWhiteSpace(text[at]))
            {
                at++;
            }
            var isQuoted = at < text.Length && text[at] == '\'';
            if (isQuoted)
            {
                at++;
            }
            var value = new StringBuilder();
            while (at < text.Length && (isQuoted ? text[at] != '\'' : !char.IsWhiteSpace(text[at])))
            {
                if (text[at] == '\\' && at + 1 < text.Length)
                {
                    at++;
                }
                value.Append(text[at++]);
            }

            if (isQuoted)
            {
                at++;
            }
            yield return KeyValuePair.Create(name, value.ToString());
        }
    }

    private static IEnumerable<KeyValuePair<string, string>> ParseUri(string text)
    {
        var rest = text[(text.IndexOf("://", StringComparison.Ordinal) + 3)..];
        var (main, query) = Split(rest, '?');
        var (authority, database) = Split(main, '/');
        if (authority.LastIndexOf('@') is >= 0 and var at)
        {
            var (user, password) = Split(authority[..at], ':');
            yield return KeyValuePair.Create("user", Uri.UnescapeDataString(user));
            if (password.Length > 0)
            {
                yield return KeyValuePair.Create("password", Uri.UnescapeDataString(password));
            }
            authority = authority[(at + 1)..];
        }

        var hosts = authority.Split(',').Select(HostAndPort).ToList();
        yield return KeyValuePair.Create("host", string.Join(',', hosts.Select(h => h.Host)));
        if (hosts.Any(h => h.Port.Length > 0))
        {
            yield return KeyValuePair.Create("port", string.Join(',', hosts.Select(h => h.Port)));
        }
        if (database.Length > 0)
        {
            yield return KeyValuePair.Create("dbname", Uri.UnescapeDataString(database));
        }
        foreach (var pair in query.Split('&', StringSplitOptions.RemoveEmptyEntries))
        {
            var (name, value) = Split(pair, '=');
            yield return KeyValuePair.Create(Uri.UnescapeDataString(name), Uri.UnescapeDataString(value));
        }
    }

    private static (string Host, string Port) HostAndPort(string text)
    {
        var colon = text.LastIndexOf(':');
        return colon > text.LastIndexOf(']')
            ? (Uri.UnescapeDataString(text[..colon].Trim('[', ']')), text[(colon + 1)..])
            : (Uri.UnescapeDataString(text.Trim('[', ']')), "");
    }

    private static (string Before, string After) Split(string text, char separator)
    {
        var at = text.IndexOf(separator);
        return at < 0 ? (text, "") : (text[..at], text[(at + 1)..]);
    }
}
