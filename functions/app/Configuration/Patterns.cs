using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Text.RegularExpressions;

namespace Ham4Db.Functions.Configuration;

/// <summary>
/// The regular expressions of the configuration. Existing files write them for Go's engine, which matches in linear time and has no look-around
/// and no back references; ours match the same way, so that no host name that a server reports can make a match slow.
/// </summary>
public static partial class Patterns
{
    private static readonly ConcurrentDictionary<string, Regex> Compiled = new(StringComparer.Ordinal);

    /// <summary>The compiled pattern. Patterns come from the configuration alone, so that keeping them is bounded.</summary>
    /// <param name="pattern">A regular expression; Go's <c>(?P&lt;name&gt;…)</c>, <c>[[:alpha:]]</c>, <c>\Q…\E</c>, <c>\pL</c>, <c>\x{41}</c> and <c>\_</c> are understood.</param>
    /// <param name="regex">The expression, where it is one.</param>
    /// <param name="error">What is wrong with it, where it is none.</param>
    public static bool TryCompile(
        string pattern,
        [NotNullWhen(true)] out Regex? regex,
        [NotNullWhen(false)] out string? error
    )
    {
        error = null;
        if (Compiled.TryGetValue(pattern, out regex))
        {
            return true;
        }
        if (!TryParse(pattern, out regex, out error))
        {
            return false;
        }
        regex = Compiled.GetOrAdd(pattern, regex);
        return true;
    }

    /// <summary>As <see cref="TryCompile"/>, for patterns that callers send: nothing is kept.</summary>
    public static bool TryParse(
        string pattern,
        [NotNullWhen(true)] out Regex? regex,
        [NotNullWhen(false)] out string? error
    )
    {
        (regex, error) = (null, null);
        try
        {
            regex = new Regex(Translate(pattern), RegexOptions.NonBacktracking | RegexOptions.CultureInvariant);
            return true;
        }
        catch (NotSupportedException)
        {
            error = "look-around, back references and atomic groups are not allowed";
        }
        catch (ArgumentException exception)
        {
            error = exception.Message;
        }

        return false;
    }

    /// <summary>Whether the pattern is found in the text. One that does not compile, and an empty one, is found in none.</summary>
    public static bool IsMatch(string pattern, string text) =>
        pattern.Length > 0 && TryCompile(pattern, out var regex, out _) && regex.IsMatch(text);

    private static string Translate(string pattern) =>
        GoSyntax()
            .Replace(pattern, match => match.Value switch
                {
                    @"\_" => "_",
                    "(?P<" => "(?<",
                    ['\\', 'Q', ..] => Regex.Escape(match.Groups["literal"].Value),
                    ['\\', 'p' or 'P', var category] => $"{match.Value[..2]}{{{category}}}",
                    ['\\', 'x', '{', .. var code, '}'] => @"\u" + code.PadLeft(4, '0'),
                    ['[', ':', .. var name, ':', ']'] => PosixClass(name),
                    var same => same,
                });

    private static string PosixClass(string name) =>
        name switch
        {
            "alnum" => "a-zA-Z0-9",
            "alpha" => "a-zA-Z",
            "ascii" => @"\x00-\x7F",
            "blank" => @"\t ",
            "cntrl" => @"\x00-\x1F\x7F",
            "digit" => "0-9",
            "graph" => "!-~",
            "lower" => "a-z",
            "print" => " -~",
            "punct" => @"!-/:-@\[-`{-~",
            "space" => @"\s",
            "upper" => "A-Z",
            "word" => "a-zA-Z0-9_",
            "xdigit" => "0-9a-fA-F",
            ['^', .. var other] => Complement(PosixClass(other)),
            _ => $"[:{name}:]",
        };

    private static string Complement(string asciiClass)
    {
        var within = new Regex($"[{asciiClass}]", RegexOptions.NonBacktracking);
        return string.Concat(
                Enumerable.Range(0, 128).Where(code => !within.IsMatch($"{(char)code}")).Select(code => $@"\x{code:X2}")
            ) + @"\x80-\uFFFF";
    }

    // Every other escape is found too, so that an escaped backslash begins none.
    [GeneratedRegex(
        @"\\Q(?<literal>.*?)(?:\\E|\z)|\\[pP][A-Z]|\\x\{[0-9a-fA-F]{1,4}\}|\\.|\(\?P<|\[:\^?[a-z]+:\]",
        RegexOptions.NonBacktracking | RegexOptions.Singleline
    )]
    private static partial Regex GoSyntax();
}
