using System.Text;

namespace Ham4Db.Agent.Instances;

/// <summary>Connection strings of libpq: <c>host=... port=...</c>, with values in quotes.</summary>
internal static class ConnInfo
{
    /// <summary>The options of every PostgreSQL session. A standby refuses serializable transactions.</summary>
    public const string SessionOptions = @"-c default_transaction_isolation=read\ committed";

    public static string Build(params IReadOnlyList<(string Key, string Value)> parts)
    {
        var text = new StringBuilder();
        foreach (var (key, value) in parts)
        {
            if (value.Length == 0)
            {
                continue;
            }
            if (text.Length > 0)
            {
                text.Append(' ');
            }
            text.Append(key)
                .Append("='")
                .Append(
                    value.Replace("\\", @"\\", StringComparison.Ordinal).Replace("'", @"\'", StringComparison.Ordinal)
                )
                .Append('\'');
        }

        return text.ToString();
    }
}
