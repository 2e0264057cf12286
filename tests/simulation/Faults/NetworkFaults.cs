using Ham4Db.Simulator.Engines;
using Ham4Db.Simulator.Scenarios;

namespace Ham4Db.Simulator.Faults;

/// <summary>Partitions, and networks that delay, lose and duplicate.</summary>
internal sealed class NetworkFaults(Site site)
{
    private World World => site.World;

    public Task RunAsync(Blow blow)
    {
        var (server, manager) = (blow.Server.Host, blow.Manager.Host);
        var others = World.Servers.Select(one => one.Host).Where(host => host != server).ToList();
        var peer = others[blow.Fault.Variant % others.Count];
        return blow.Kind switch
        {
            FaultKind.IsolateServer => CutAsync(blow, $"{server} is isolated", Around(server)),
            FaultKind.DropIncoming => CutAsync(
                blow,
                $"packets to {server} are dropped",
                new(Around(server).To, [server], IsOneWay: true)
            ),
            FaultKind.DropOutgoing => CutAsync(
                blow,
                $"packets from {server} are dropped",
                Around(server) with
                {
                    IsOneWay = true,
                }
            ),
            FaultKind.IsolateFromManagers => CutAsync(
                blow,
                $"{server} is cut off from the managers",
                new([server], site.Managers.ConvertAll(one => one.Host))
            ),
            FaultKind.IsolateFromOneServer => CutAsync(blow, $"{server} is cut off from {peer}", new([server], [peer])),
            FaultKind.IsolateWithManager => CutAsync(
                blow,
                $"{server} and {manager} are isolated together",
                Around(server, manager)
            ),
            FaultKind.IsolateManager => CutAsync(blow, $"{manager} is isolated", Around(manager)),
            FaultKind.IsolateRouter => CutAsync(blow, "haproxy is isolated", Around(site.Router!.Host)),
            FaultKind.IsolateFromRouter => CutAsync(
                blow,
                $"{server} is cut off from haproxy",
                new([server], [site.Router!.Host])
            ),
            FaultKind.UnreliableServerNetwork => DisturbAsync(blow, server),
            FaultKind.UnreliableManagerNetwork => DisturbAsync(blow, manager),
            _ => throw new NotSimulatedException($"The fault {blow.Kind}"),
        };
    }

    private static Task DisturbAsync(Blow blow, Host host) =>
        blow.DuringAsync(
            $"requests to and from {host} are late, unanswered or duplicated",
            () => host.IsUnreliable = true,
            () => host.IsUnreliable = false
        );

    private Cut Around(params Host[] inside) => new(inside, [.. World.Hosts.Except(inside)]);

    private Task CutAsync(Blow blow, string what, Cut cut) =>
        blow.DuringAsync(what, () => World.Network.Cuts.Add(cut), () => World.Network.Cuts.Remove(cut));
}
