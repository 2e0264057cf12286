namespace Ham4Db.Agent.Joining;

/// <summary>Which text of the database account may become a value in a file that root's programs read.</summary>
internal static class ForeignText
{
    // MySQL's programs read a line in pieces of 4 KB, and take each piece for a line.
    private const int LongestWord = 1000;

    /// <summary>Whether option files, units and the scripts that split their values all read it as one literal word.</summary>
    public static bool IsWord(string text) =>
        text.Length <= LongestWord && text.All(letter => char.IsLetterOrDigit(letter) || "_,+-:/.@".Contains(letter));

    /// <summary>Whether a unit reads it literally between double quotes.</summary>
    public static bool IsQuotable(string text) =>
        !text.Any(letter => char.IsControl(letter) || letter is '"' or '\\' or '%');
}
