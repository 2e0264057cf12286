namespace Ham4Db.Faults.Tests.Drawing;

/// <summary>The side (rack, zone or site) of every host. Each side also has a client. Sides are numbered from 0.</summary>
/// <param name="Servers">The side of each server of the main cluster.</param>
/// <param name="Managers">The side of each manager.</param>
internal sealed record Placement(IReadOnlyList<int> Servers, IReadOnlyList<int> Managers)
{
    /// <summary>The side of the managers' shared store; null if each manager has its own store.</summary>
    public int? Store { get; init; }

    /// <summary>
    /// The number of additional clusters, each a MariaDB primary on the side of the first primary and a replica on the
    /// side of the first manager.
    /// </summary>
    public int Neighbors { get; init; }

    public int CountSides() => Servers.Concat(Managers).Append(Store ?? 0).Max() + 1;

    /// <summary>The primary on side 0, its replicas on side 1, and one manager on side 2.</summary>
    public static Placement Simple(int servers) => new([0, .. Enumerable.Repeat(1, servers - 1)], [2]);
}
