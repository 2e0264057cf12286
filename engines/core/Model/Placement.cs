namespace Ham4Db.Core.Model;

/// <summary>
/// The zones, sites and permanent rules of a cluster's servers. Only an operator changes it. It does not name the
/// active site, which is always the primary's, so a change of the primary is all that a change of the site needs.
/// </summary>
public sealed record Placement : StoredRecord
{
    /// <summary>The site of a server that has not been placed.</summary>
    public const string FirstSite = "main";

    /// <summary>Only replicas outside the primary's zone acknowledge its commits.</summary>
    public bool AcrossZones { get; init; }

    /// <summary>The servers that have been placed.</summary>
    public IReadOnlyList<ServerPlacement> Servers { get; init; } = [];

    /// <summary>The entry of a server, with the defaults if it has none.</summary>
    public ServerPlacement Of(InstanceKey key) => Servers.FirstOrDefault(server => server.Key == key) ?? new(key);

    /// <summary>Whether some replicas must not acknowledge. Ham4Db then decides for every replica whether it does.</summary>
    public bool RestrictsAcknowledgers() =>
        AcrossZones || Servers.Any(server => server.NeverAcknowledge || server.Site != FirstSite);

    /// <summary>Whether these entries alone keep a replica from acknowledging the commits of a source.</summary>
    public bool Excludes(InstanceKey replica, InstanceKey source)
    {
        var (own, other) = (Of(replica), Of(source));
        var sharesZone = own.Zone.Length > 0 && own.Zone == other.Zone;
        return own.NeverAcknowledge || own.Site != other.Site || (AcrossZones && sharesZone);
    }

    /// <summary>The placement with the entry of one server replaced.</summary>
    public Placement With(ServerPlacement server) =>
        this with
        {
            Servers = [.. Servers.Where(other => other.Key != server.Key).Append(server).OrderBy(other => other.Key)],
        };

    /// <summary>Compares the entries, and not the lists that hold them.</summary>
    public bool Equals(Placement? other) =>
        other is not null && AcrossZones == other.AcrossZones && Servers.SequenceEqual(other.Servers);

    /// <inheritdoc/>
    public override int GetHashCode() => Servers.Count;
}
