namespace Ham4Db.Core.Model;

/// <summary>Whether a scheduled event was enabled on a primary. Replicas show every event as disabled.</summary>
/// <param name="Id">A hash of its schema, name and creation time, which are the same on every server.</param>
/// <param name="Altered">When it was last altered. The state does not apply to a later version.</param>
/// <param name="IsEnabled">Null if the server shows it as disabled for replicas.</param>
public sealed record KnownEvent(string Id, string Altered, bool? IsEnabled)
{
    /// <summary>Keeps the earlier state of the events that a fence has disabled since.</summary>
    public static IReadOnlyList<KnownEvent>? Merge(IReadOnlyList<KnownEvent>? earlier, IReadOnlyList<KnownEvent>? seen)
    {
        if (earlier is null || seen is null)
        {
            return seen;
        }

        var byId = earlier.ToLookup(known => known.Id);
        return [.. seen.Select(known => known.IsEnabled is null ? byId[known.Id].FirstOrDefault(known) : known)];
    }
}
