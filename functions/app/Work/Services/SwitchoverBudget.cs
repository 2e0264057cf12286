using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Work;

/// <summary>The budget that a caller gives one switchover.</summary>
internal static class SwitchoverBudget
{
    /// <summary>Its name in a query or a body.</summary>
    public const string Name = "budgetMilliseconds";

    /// <summary>The milliseconds; null if the caller gave none.</summary>
    /// <exception cref="OperationException">The text is not a number in the allowed range.</exception>
    public static int? Parse(string? text) =>
        string.IsNullOrEmpty(text)
            ? null
            : Numbers.Parse(Name, text, 0, Ham4DbOptions.MinSwitchoverBudget, Ham4DbOptions.MaxSwitchoverBudget);
}
