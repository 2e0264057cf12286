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
}

internal static class Saboteur
{
    public static void Commit(this Sabotage sabotage, List<Server> servers)
    {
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
        }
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
