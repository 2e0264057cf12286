using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Faults;

/// <summary>Harm to a MySQL cluster that no fault explains. It tests the judge, which must blame the product for it.</summary>
internal enum Sabotage
{
    None,
    SecondWriter,
    DeleteRowEverywhere,
    DeleteRowOnReplica,
    KillPrimary,
    RemoveReplica,
    RemoveAllServers,
    StopReplication,
    HoldRouter,
    WeakenReplicas,
    EraseRowLater,
}

internal static class Saboteur
{
    // Shorter than any repair.
    private static readonly TimeSpan Again = TimeSpan.FromMilliseconds(1);

    // The round's own faults are over by then.
    private static readonly TimeSpan Later = TimeSpan.FromSeconds(1.5);

    public static void Commit(this Sabotage sabotage, Site site)
    {
        var (servers, nature) = (site.World.Servers, site.World.Scheduler.Nature);
        var replica = servers[^1];
        switch (sabotage)
        {
            case Sabotage.SecondWriter:
                ((BinlogServer)replica).SetReadOnly(false);
                break;
            case Sabotage.DeleteRowEverywhere:
                servers.ForEach(DeleteFirstRow);
                break;
            case Sabotage.DeleteRowOnReplica:
                DeleteFirstRow(replica);
                break;
            case Sabotage.KillPrimary:
                servers[0].Kill();
                break;
            case Sabotage.RemoveReplica:
                Remove(replica);
                break;
            case Sabotage.RemoveAllServers:
                servers.ForEach(Remove);
                break;
            case Sabotage.StopReplication:
                StopReceivers();
                site.World.ServerChanged += (_, _) => nature.Post(StopReceivers);
                site.World.ServerStarted += () => nature.Post(StopReceivers);
                break;
            case Sabotage.HoldRouter:
                nature.Every(Again, () => site.Router!.Set(servers[0], isHeld: true));
                break;
            case Sabotage.WeakenReplicas:
                nature.Every(Again, () =>
                    servers[1..].ForEach(server => ((BinlogServer)server).TimeoutMilliseconds = 1000)
                );
                break;
            case Sabotage.EraseRowLater:
                servers[0].Process.After(Later, () => EraseFirstRow(site.World));
                break;
        }

        void StopReceivers() => servers.ForEach(server => ((BinlogServer)server).StopReceiver());
    }

    private static void EraseFirstRow(World world)
    {
        world.Servers.ForEach(DeleteFirstRow);
        world.Tell("the first row is erased");
    }

    private static void DeleteFirstRow(Server server)
    {
        var index = server.Log.FindIndex(entry => entry.Row != 0);
        server.Log[index] = server.Log[index] with { Row = 0 };
    }

    private static void Remove(Server server)
    {
        server.StartBlockers++;
        server.Kill();
    }
}
