using Ham4Db.Faults.Tests.Drawing;

namespace Ham4Db.Faults.Tests.Network;

/// <summary>The address plan. It is the same in every round, because each round has a network namespace of its own.</summary>
internal static class Addresses
{
    /// <summary>The judge, whom no cut affects.</summary>
    public const string Judge = "10.77.0.1";

    public const string Store = "10.77.0.110";

    /// <param name="cluster">0 for the main cluster, then the neighbors.</param>
    /// <param name="index">The server's index in its cluster.</param>
    public static string Server(int cluster, int index) => $"10.77.0.{(cluster * 10) + 11 + index}";

    public static string Manager(int index) => $"10.77.0.{101 + index}";

    /// <summary>The source address of a side's clients.</summary>
    public static string Client(int side) => $"10.77.0.{200 + side}";

    /// <summary>The address that a client on a side connects to in order to reach a host.</summary>
    public static string From(int side, string host) => $"10.78.{side}.{host.Split('.')[^1]}";

    /// <summary>The side of every server, manager and store, by address.</summary>
    public static Dictionary<string, int> SidesOf(Placement placement)
    {
        var sides = new Dictionary<string, int>();
        foreach (var (index, side) in placement.Servers.Index())
        {
            sides[Server(0, index)] = side;
        }
        for (var cluster = 1; cluster <= placement.Neighbors; cluster++)
        {
            sides[Server(cluster, 0)] = placement.Servers[0];
            sides[Server(cluster, 1)] = placement.Managers[0];
        }
        foreach (var (index, side) in placement.Managers.Index())
        {
            sides[Manager(index)] = side;
        }
        if (placement.Store is { } store)
        {
            sides[Store] = store;
        }
        return sides;
    }
}
