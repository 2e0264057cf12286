using Ham4Db.Core.Model;
using Ham4Db.Core.Tests.Fixtures;

namespace Ham4Db.Core.Tests.Sites;

/// <summary>Builds MariaDB clusters with a placement, whose commits wait for one replica.</summary>
internal static class PlacedFleet
{
    /// <summary>Server n is in the zone of the nth letter; capital letters are at the site "dr".</summary>
    public static TestFleet Of(string zones, bool acrossZones = true)
    {
        var fleet = TestFleet.MariaDb(zones.Length - 1).SemiSync(1, active: true, wait: 1, clients: 1);
        fleet.Snapshot([1], s => s with { SemiSync = s.SemiSync with { TimeoutMilliseconds = uint.MaxValue } });
        var servers = zones.Select(
            (zone, index) =>
                new ServerPlacement(TestFleet.Key(index + 1))
                {
                    Zone = $"{zone}",
                    Site = char.IsUpper(zone) ? "dr" : Placement.FirstSite,
                }
        );
        fleet.Place(new() { AcrossZones = acrossZones, Servers = [.. servers] });
        int[] allowed = [.. fleet.Ports.Where(port => port > 1 && fleet[port].MayAcknowledge(fleet[1]))];
        return fleet.Acknowledge(allowed).Learn();
    }

    public static TestFleet Acknowledge(this TestFleet fleet, params int[] ports) =>
        fleet.Snapshot(ports, s => s with { SemiSync = new()
                {
                    IsAvailable = true,
                    ReplicaEnabled = true,
                    ReplicaActive = true,
                } });

    public static TestFleet Change(this TestFleet fleet, int port, Func<ServerPlacement, ServerPlacement> change)
    {
        var placement = fleet.Desired.Placement!;
        return fleet.Place(placement.With(change(placement.Of(TestFleet.Key(port)))));
    }

    private static TestFleet Place(this TestFleet fleet, Placement placement)
    {
        fleet.Desired = fleet.Desired with { Placement = placement };
        return fleet.Member([.. fleet.Ports], member => member with { Placement = placement });
    }
}
