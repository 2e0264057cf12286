using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Judging;

/// <summary>Whom a server's agent hears. It may stop a working primary only if it hears no manager and no agent.</summary>
internal sealed class Hearing(Truth truth)
{
    public bool HearsManager(Server server) =>
        Runs(server) && truth.RunningManagers.Any(manager => truth.Connects(manager.Host, server.Host));

    public bool HearsAgent(Server server) =>
        Runs(server)
        && truth.Site.AgentPortBlockers == 0
        && truth.World.Servers.Exists(other =>
            other != server && Runs(other) && truth.Connects(other.Host, server.Host)
        );

    public bool IsAlone(Server server) => Runs(server) && !HearsManager(server) && !HearsAgent(server);

    private bool Runs(Server server) => truth.AgentOf(server) is { Listening.IsRunning: true };
}
