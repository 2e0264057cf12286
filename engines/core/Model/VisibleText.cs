using System.Globalization;
using System.Text;

namespace Ham4Db.Core.Model;

/// <summary>
/// Text that comes from servers and people may hold anything. What shows it obeys control characters, and those that turn the direction of what follows: here it is
/// what a person can see of it. Programs that read JSON get texts as they are.
/// </summary>
public static class VisibleText
{
    private const int NonJoiner = 0x200C;
    private const int Joiner = 0x200D;

    /// <summary>The text without control characters and others that cannot be seen; what ends a line is a blank.</summary>
    /// <param name="text">Any text.</param>
    /// <param name="keepLines">Leave line ends as they are.</param>
    public static string Of(string? text, bool keepLines = false)
    {
        if (string.IsNullOrEmpty(text))
        {
            return "";
        }
        var visible = new StringBuilder(text.Length);
        foreach (var rune in text.EnumerateRunes())
        {
            if (IsShown(rune) || (keepLines && rune.Value == '\n'))
            {
                visible.Append(rune);
            }
            else if (rune.Value is '\n' or '\t' or 0x2028 or 0x2029)
            {
                visible.Append(' ');
            }
        }

        return visible.ToString();
    }

    // Two of the format characters only join letters, which some languages need.
    private static bool IsShown(Rune rune) =>
        rune.Value is NonJoiner or Joiner
        || Rune.GetUnicodeCategory(rune)
            is not (
                UnicodeCategory.Control
                or UnicodeCategory.Format
                or UnicodeCategory.LineSeparator
                or UnicodeCategory.ParagraphSeparator
            );
}
