namespace Ham4Db.Agent.Joining;

/// <summary>The lines of the option files that Ham4Db writes. Their values have passed <see cref="ForeignText"/>.</summary>
internal static class OptionLines
{
    // With this prefix, a server still starts after an upgrade has removed the option. MariaDB also ignores a bad value.
    private const string Loose = "loose_";

    /// <summary>The option that gives a variable its value at the start.</summary>
    public static string OptionOf(string variable) =>
        variable switch
        {
            "time_zone" => "default_time_zone",
            "tx_isolation" => "transaction_isolation",
            _ => variable,
        };

    /// <param name="comment">The first line.</param>
    /// <param name="variables">Their values by name.</param>
    /// <param name="strict">The variables whose bad value must keep the server from starting.</param>
    public static string Write(
        string comment,
        IEnumerable<KeyValuePair<string, string>> variables,
        params List<string> strict
    ) =>
        string.Concat(
            variables
                .OrderBy(variable => variable.Key, StringComparer.Ordinal)
                .Select(variable =>
                    $"{(strict.Contains(variable.Key) ? "" : Loose)}{OptionOf(variable.Key)} = \"{variable.Value}\"{Origin(variable.Key)}\n"
                )
                .Prepend($"# {comment}\n[mysqld]\n")
        );

    /// <summary>The variables of a file that <see cref="Write"/> or an earlier release has written.</summary>
    public static Dictionary<string, string> Read(string? text)
    {
        Dictionary<string, string> variables = [];
        foreach (var line in (text ?? "").Split('\n'))
        {
            if (line.Split('"') is [[not '#', ..] start, var value, var end])
            {
                var option = start.TrimEnd(' ', '=').Replace(Loose, "", StringComparison.Ordinal);
                var variable = option == "default_time_zone" ? "time_zone" : option;
                variables[end is [' ', '#', ' ', .. var origin] ? origin : variable] = value;
            }
        }

        return variables;
    }

    // Two variables share that option.
    private static string Origin(string variable) => variable == "tx_isolation" ? $" # {variable}" : "";
}
