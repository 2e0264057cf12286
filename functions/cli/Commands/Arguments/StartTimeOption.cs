using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;

namespace Ham4Db.Cli.Commands;

/// <summary><c>--at</c>: when a job begins.</summary>
internal static class StartTimeOption
{
    private static readonly string[] Formats =
    [
        "yyyy-MM-dd'T'HH:mmK",
        "yyyy-MM-dd'T'HH:mm:ssK",
        "yyyy-MM-dd HH:mmK",
        "yyyy-MM-dd HH:mm:ssK",
    ];

    public static Option<DateTimeOffset?> Create(bool isRequired) =>
        new("--at")
        {
            Description =
                "When to begin, such as 2030-01-31T03:00Z. Without Z or an offset, it is this host's local time.",
            HelpName = "time",
            Required = isRequired,
            CustomParser = Parse,
        };

    private static DateTimeOffset? Parse(ArgumentResult result)
    {
        var text = result.Tokens[0].Value;
        if (
            DateTimeOffset.TryParseExact(
                text,
                Formats,
                CultureInfo.InvariantCulture,
                DateTimeStyles.AssumeLocal,
                out var at
            )
        )
        {
            return at;
        }

        result.AddError($"'{text}' is not a valid time: use one such as 2030-01-31T03:00Z.");
        return null;
    }
}
