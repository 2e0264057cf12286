namespace Ham4Db.Core.Model;

/// <summary>
/// A value of synchronous_standby_names with which a PostgreSQL primary acknowledges no commit: it names one standby
/// that does not exist. That name contains the previous value, so any manager, or an operator, can restore it.
/// </summary>
public static class FencedStandbyNames
{
    /// <summary>The beginning of every such value.</summary>
    public const string Prefix = "\"ham4db-fenced:";

    /// <summary>Whether a value of the setting is a fence.</summary>
    public static bool IsIn(string setting) => setting.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>The fence that replaces a value.</summary>
    public static string Around(string setting) =>
        IsIn(setting) ? setting : $"{Prefix}{setting.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";

    /// <summary>The value without its fence, if it has one.</summary>
    public static string Without(string setting) =>
        IsIn(setting) ? setting[Prefix.Length..^1].Replace("\"\"", "\"", StringComparison.Ordinal) : setting;
}
