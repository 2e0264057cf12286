using System.Text.RegularExpressions;

namespace Ham4Db.Managers.Tests.Manual;

/// <summary>Compares output with the manual's, except for spacing, IDs, times, versions and what an ellipsis omits.</summary>
internal static partial class Transcript
{
    [GeneratedRegex(@"[0-9a-f]{10,}|\d{4}-\d\d-\d\d\s+[\d:]{8}Z|\d+\.\d+\.\d+|\s+", RegexOptions.None, 10_000)]
    private static partial Regex Variable { get; }

    public static bool Matches(string expected, string actual)
    {
        var parts = Variable.Replace(expected, "").Split('…').Select(Regex.Escape);
        var pattern = $"^{string.Join(".*", parts)}$";
        return Regex.IsMatch(Variable.Replace(actual, ""), pattern, RegexOptions.None, TimeSpan.FromSeconds(10));
    }
}
