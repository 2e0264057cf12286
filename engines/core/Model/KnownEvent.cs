using System.Globalization;

namespace Ham4Db.Core.Model;

/// <summary>Whether a scheduled event was enabled on a primary. Replicas show every event as disabled.</summary>
/// <param name="Id">A hash of its schema, name and creation time, which are the same on every server.</param>
/// <param name="Altered">When it was last altered. The state does not apply to a later version.</param>
/// <param name="IsEnabled">Null if the server shows it as disabled for replicas.</param>
public sealed record KnownEvent(string Id, string Altered, bool? IsEnabled)
{
    /// <summary>It should be enabled, and the server still has it disabled as on a replica.</summary>
    public bool IsPaused { get; init; }

    /// <summary>Whether a version of an event is the same as another, or older.</summary>
    public static bool IsNoNewer(string version, string other) =>
        decimal.TryParse(version, CultureInfo.InvariantCulture, out var first)
        && decimal.TryParse(other, CultureInfo.InvariantCulture, out var second)
        && first <= second;

    /// <summary>Keeps the earlier state of the events that a fence has disabled since.</summary>
    public static IReadOnlyList<KnownEvent>? Merge(IReadOnlyList<KnownEvent>? earlier, IReadOnlyList<KnownEvent>? seen)
    {
        if (earlier is null || seen is null)
        {
            return seen;
        }

        var byId = earlier.ToLookup(known => known.Id);
        return [.. seen.Select(known => known.IsEnabled is null ? Recall(known) : known)];

        KnownEvent Recall(KnownEvent unknown)
        {
            var before = byId[unknown.Id].FirstOrDefault(unknown);
            return before with { IsPaused = before.IsEnabled == true && IsNoNewer(unknown.Altered, before.Altered) };
        }
    }
}
