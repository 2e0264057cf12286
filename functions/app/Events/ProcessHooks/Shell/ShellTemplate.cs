using System.Text.RegularExpressions;

namespace Ham4Db.Functions.Events;

/// <summary>
/// Fills in placeholders. Only characters that mean nothing to a shell are ever copied from a value into the script.
/// Any other value is passed in a variable, so a misjudged quoting context can garble a value but cannot execute it.
/// </summary>
internal sealed partial class ShellTemplate(string shell, string command)
{
    private readonly bool _canQuote =
        Path.GetFileName(shell) is "bash" or "sh" or "dash" or "ash" or "ksh" or "zsh"
        && !Interpreter().IsMatch(command)
        && !Evaluation().IsMatch(command);

    /// <summary>The environment variables to which the script refers.</summary>
    public Dictionary<string, string> Variables { get; } = new(StringComparer.Ordinal);

    /// <summary>The placeholders whose special characters were replaced, because the command may evaluate them.</summary>
    public SortedSet<string> Altered { get; } = new(StringComparer.Ordinal);

    public string Fill(IReadOnlyDictionary<string, string?> values) =>
        Placeholder()
            .Replace(command, match =>
                values.GetValueOrDefault(match.Value[1..^1]) is { } value ? Insert(match, value) : match.Value
            );

    private string Insert(Match placeholder, string value)
    {
        if (value.All(IsInert))
        {
            return value;
        }

        if (!_canQuote)
        {
            Altered.Add(placeholder.Value);
            return new string([.. value.Select(c => IsInert(c) ? c : '_')]);
        }

        var name = $"HAM4DB_VALUE_{Variables.Count}";
        Variables[name] = value;
        var reference = "${" + name + "}";
        return ContextAt(placeholder.Index) switch
        {
            '"' => reference,
            '\'' => $"'\"{reference}\"'",
            _ => $"\"{reference}\"",
        };
    }

    /// <summary>The character that would end the innermost quotation, substitution or comment.</summary>
    private char ContextAt(int position)
    {
        var open = new Stack<char>(['\0']);
        for (var i = 0; i < position; i++)
        {
            var (current, context) = (command[i], open.Peek());
            var previous = i == 0 ? ' ' : command[i - 1];
            if (current == context && open.Count > 1)
            {
                open.Pop();
            }
            else if (current == '\\' && context is not ('\'' or '\n'))
            {
                i++;
            }
            else if (Opens(context, previous, current) is { } closer)
            {
                open.Push(closer);
            }
        }

        return open.Peek();
    }

    private static char? Opens(char context, char previous, char current) =>
        (context, current) switch
        {
            ('\'' or '\n', _) => null,
            (_, '`') => '`',
            (_, '(') when previous == '$' || context != '"' => ')',
            ('"', _) => null,
            (_, '"' or '\'') => current,
            (_, '#') when char.IsWhiteSpace(previous) => '\n',
            _ => null,
        };

    private static bool IsInert(char c) =>
        char.IsLetterOrDigit(c) || c is '_' or '-' or '.' or ',' or ':' or '/' or '@' or '+';

    [GeneratedRegex(@"(?<!\$)\{[A-Za-z]+\}", RegexOptions.None, 10_000)]
    private static partial Regex Placeholder();

    // These programs and builtins parse an argument or their input as code.
    [GeneratedRegex(
        @"(?<![\w.-])((ba|da|a|k|z|c|tc|fi|s|r|pd|ps|clu)?sh|SHELL|BASH|eval|source|trap|let|declare|typeset|local|su|runuser|flock|xargs|parallel|watch|ansible|salt|[gm]?awk|sed|perl|python[\d.]*|ruby|php|mysql|mariadb|[pg]sql|sqlite3)(?![\w./-])",
        RegexOptions.ExplicitCapture,
        10_000
    )]
    private static partial Regex Interpreter();

    // Arithmetic and subscripts evaluate a variable's content. Here-documents and $'…' have their own quoting rules.
    [GeneratedRegex(@"<<|\(\(|\[\[|[\w$]\[|\$'|\$\{(?!\w+\})|\\\{|\$0", RegexOptions.None, 10_000)]
    private static partial Regex Evaluation();
}
