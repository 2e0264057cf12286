using Ham4Db.Core.Model;

namespace Ham4Db.Agent.Joining;

/// <summary>Helps with the name of a setting that a server does not know.</summary>
internal static class SettingNames
{
    /// <returns>A question to append to the refusal; empty if no known name is near.</returns>
    public static string Suggest(string written, IEnumerable<string> known) =>
        NearestName.Find(written, known) is { } nearest ? $" Did you mean '{nearest}'?" : "";
}
