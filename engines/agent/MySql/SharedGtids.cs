using System.Globalization;

namespace Ham4Db.Agent.MySql;

/// <summary>The transactions that the primary has, by origin: a server UUID, or MariaDB's domain and server ID.</summary>
internal sealed class SharedGtids(string text)
{
    private readonly ILookup<string, (ulong First, ulong Last)> _ranges = text.Split(
            ',',
            StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries
        )
        .SelectMany(Parse)
        .ToLookup(range => range.Origin, range => (range.First, range.Last), StringComparer.OrdinalIgnoreCase);

    public bool Contains(string origin, ulong first, ulong last) =>
        _ranges[origin].Any(range => range.First <= first && last <= range.Last);

    private static IEnumerable<(string Origin, ulong First, ulong Last)> Parse(string part)
    {
        if (!part.Contains(':') && part.Split('-') is [var domain, var server, var sequence])
        {
            return [($"{domain}-{server}", 0, Number(sequence))];
        }
        // The intervals after a tag are left out, so tagged transactions are always exported.
        var fields = part.Split(':');
        return fields
            .Skip(1)
            .TakeWhile(field => field is [>= '0' and <= '9', ..])
            .Select(field => field.Split('-'))
            .Select(ends => (fields[0], Number(ends[0]), Number(ends[^1])));
    }

    private static ulong Number(string digits) => ulong.Parse(digits, CultureInfo.InvariantCulture);
}
