using System.Text.RegularExpressions;

namespace Ham4Db.Core.Model;

/// <summary>
/// The names under which PostgreSQL standbys follow an elected primary. A standby gets another one with each term and
/// when the elections end, so the primary's last report can name it differently than its own.
/// </summary>
public static partial class TermLinkNames
{
    /// <summary>A name has at most 63 characters, so the member's place in the term's record keeps it unique.</summary>
    public static string Of(long term, int place, string member) => $"ham4db_{term}_{place}_{Readable(member)}";

    /// <summary>Whether <paramref name="name"/> may have been that member's. Long addresses that begin alike all match.</summary>
    public static bool MayName(string name, InstanceKey member) =>
        Pattern().Match(name) is { Success: true } match && match.Groups["member"].Value == Readable($"{member}");

    static string Readable(string member) =>
        string.Concat(member.Take(30).Select(letter => char.IsAsciiLetterOrDigit(letter) ? letter : '_'));

    [GeneratedRegex(@"^ham4db_\d+_\d+_(?<member>.+)$", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Pattern();
}
