using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;

namespace Ham4Db.Cli.Commands;

/// <summary><c>--budget</c>: how long a switchover may stop writes. Its value is in milliseconds.</summary>
internal static class BudgetOption
{
    public static Option<int?> Create() =>
        new("--budget")
        {
            Description = "How long writes may stop, such as 10s or 800ms. Default: the cluster's budget, usually 5s.",
            HelpName = "time",
            CustomParser = Parse,
        };

    private static int? Parse(ArgumentResult result)
    {
        var text = result.Tokens[0].Value;
        var (number, unit) = text.EndsWith("ms", StringComparison.Ordinal)
            ? (text[..^2], 1)
            : (text.TrimEnd('s'), 1000);
        var isNumber = double.TryParse(
            number,
            NumberStyles.AllowDecimalPoint,
            CultureInfo.InvariantCulture,
            out var value
        );
        if (isNumber && value * unit is >= 500 and <= 600_000)
        {
            return (int)(value * unit);
        }

        result.AddError($"'{text}' is not a valid budget: use a duration from 500ms to 600s.");
        return null;
    }
}
